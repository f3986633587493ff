package io.balsa.cli.keys;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.KeyValue;
import io.balsa.client.PutResult;
import io.balsa.client.TxnResult;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa txn}. */
@Command(
        name = "txn",
        mixinStandardHelpOptions = true,
        description = {
            "Run a transaction. If all conditions are met, the 'then'"
                    + " operations are applied; otherwise, the 'else' operations.",
            "Exits with 0 if the conditions were met, and with 3 if they were not."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa txn move.json",
            "  echo '{\"if\":[{\"key\":\"a\",\"modRevision\":57},{\"key\":\"b\",\"exists\":false}],",
            "    \"then\":[{\"put\":{\"key\":\"a\",\"value\":\"x\"}},{\"incr\":{\"key\":\"n\",\"by\":1}}],",
            "    \"else\":[{\"get\":{\"key\":\"a\"}}]}' | balsa txn"
        })
public final class TxnCommand extends ClusterCommand {

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "JSON file in the request format of POST /v1/txn. If omitted"
                    + " or -, the transaction is read from standard input.")
    private @Nullable String file;

    @Override
    public Integer call() throws IOException {
        boolean isFile = file != null && !file.equals("-");
        String name = isFile ? Objects.requireNonNull(file) : Input.STANDARD;
        byte[] bytes =
                isFile ? Input.file(name) : Input.standard(Objects.requireNonNull(streams), err(), "transaction");
        TxnFile txn = TxnFile.read(bytes, name);
        TxnResult result;
        try (BalsaClient client = options.open()) {
            result = client.commit(txn.toTxn(), fence.options().toArray(CallOption[]::new));
        }
        List<TxnFile.Step> steps = txn.steps(result.succeeded());
        if (options.json()) {
            Json.line(out(), json -> write(json, result, steps));
        } else {
            out().println((result.succeeded() ? "then" : "else") + " at revision " + result.revision());
            Table table = new Table();
            for (int i = 0; i < steps.size(); i++) {
                TxnFile.Step step = steps.get(i);
                table.row(
                        step.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        step.key().toString(),
                        text(result, i, step));
                if (step.kind() == TxnFile.Kind.LIST) {
                    for (KeyValue item : result.list(i).items()) {
                        table.row("", item.key().toString(), Table.value(item));
                    }
                }
            }
            table.print(out());
        }
        return result.succeeded() ? ExitCodes.OK : ExitCodes.CONDITION_FAILED;
    }

    private static String text(TxnResult result, int index, TxnFile.Step step) {
        return switch (step.kind()) {
            case PUT -> result.put(index).created() ? "created" : "updated";
            case DELETE -> result.deleted(index) ? "deleted" : "no such key";
            case GET -> result.get(index).map(found -> Table.value(found)).orElse("no such key");
            case INCR -> Long.toString(result.number(index));
            case LIST -> result.list(index).count() + " found";
            case DELETE_PREFIX -> result.deletedKeys(index) + " deleted";
        };
    }

    /** Writes the result in the format of the HTTP API. */
    private static void write(JsonGenerator json, TxnResult result, List<TxnFile.Step> steps) throws IOException {
        json.writeBooleanField("succeeded", result.succeeded());
        json.writeNumberField("revision", result.revision());
        json.writeArrayFieldStart("results");
        for (int i = 0; i < steps.size(); i++) {
            TxnFile.Step step = steps.get(i);
            Optional<KeyValue> found = step.kind() == TxnFile.Kind.GET ? result.get(i) : Optional.empty();
            if (step.kind() == TxnFile.Kind.GET && found.isEmpty()) {
                json.writeNull();
                continue;
            }
            json.writeStartObject();
            switch (step.kind()) {
                case PUT -> {
                    PutResult put = result.put(i);
                    Json.key(json, step.key().bytes());
                    json.writeNumberField("version", put.version());
                    json.writeNumberField("createRevision", put.createRevision());
                    json.writeNumberField("modRevision", put.modRevision());
                }
                case DELETE -> json.writeNumberField("deleted", result.deleted(i) ? 1 : 0);
                case GET -> Json.keyValue(json, found.orElseThrow(), true);
                case INCR -> json.writeNumberField("value", result.number(i));
                case DELETE_PREFIX -> json.writeNumberField("deleted", result.deletedKeys(i));
                case LIST -> {
                    json.writeArrayFieldStart("items");
                    for (KeyValue item : result.list(i).items()) {
                        json.writeStartObject();
                        Json.keyValue(json, item, true);
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                    json.writeNumberField("count", result.list(i).count());
                }
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
