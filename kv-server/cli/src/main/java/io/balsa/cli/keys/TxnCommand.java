package io.balsa.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.internal.JsonTxn;
import io.balsa.kv.TxnOperation;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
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
        byte[] body;
        try (BalsaClient client = options.open()) {
            body = JsonTxn.commit(
                    client, txn.text().getBytes(UTF_8), fence.options().toArray(CallOption[]::new));
        }
        JsonObject response = JsonObject.parse(body);
        boolean succeeded = response.isTrue("succeeded");
        if (options.json()) {
            out().println(new String(body, UTF_8).strip());
        } else {
            out().println((succeeded ? "then" : "else") + " at revision " + response.text("revision"));
            List<TxnOperation> operations =
                    succeeded ? txn.parsed().then() : txn.parsed().otherwise();
            List<JsonObject> results = response.objects("results");
            Table table = new Table();
            for (int i = 0; i < operations.size(); i++) {
                addRows(table, operations.get(i), results.get(i));
            }
            table.print(out());
        }
        return succeeded ? ExitCodes.OK : ExitCodes.CONDITION_FAILED;
    }

    private static void addRows(Table table, TxnOperation operation, JsonObject result) {
        switch (operation) {
            case TxnOperation.Put put ->
                table.row("put", put.key().toString(), result.number("version", 0) == 1 ? "created" : "updated");
            case TxnOperation.Append _ -> table.row("append", result.text("key"), "created");
            case TxnOperation.Unlock unlock -> table.row("unlock", unlock.name().toString(), "released");
            case TxnOperation.Delete delete ->
                table.row(
                        "delete", delete.key().toString(), result.number("deleted", 0) > 0 ? "deleted" : "no such key");
            case TxnOperation.Get get ->
                table.row("get", get.key().toString(), result.has("key") ? value(result) : "no such key");
            case TxnOperation.Increment increment ->
                table.row("incr", increment.key().toString(), result.text("value"));
            case TxnOperation.DeleteRange delete ->
                table.row(
                        "delete prefix",
                        new String(delete.range().start(), UTF_8),
                        result.text("deleted") + " deleted");
            case TxnOperation.GetRange list -> {
                table.row("list", new String(list.read().range().start(), UTF_8), result.text("count") + " found");
                for (JsonObject item : result.objects("items")) {
                    table.row("", Key.of(bytes(item, "key", "keyEncoding")).toString(), value(item));
                }
            }
            case TxnOperation.Update _, TxnOperation.Nested _ -> {}
        }
    }

    private static String value(JsonObject entry) {
        return Table.value(bytes(entry, "value", "encoding"));
    }

    private static byte[] bytes(JsonObject entry, String field, String encodingField) {
        return entry.text(encodingField).equals("base64")
                ? entry.base64(field)
                : entry.text(field).getBytes(UTF_8);
    }
}
