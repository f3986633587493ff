package io.balsa.cli.keys;

import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.Json;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa del}. */
@Command(
        name = "del",
        mixinStandardHelpOptions = true,
        description = "Delete a key, or every key with a prefix.",
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa del greeting",
            "  balsa del greeting --if-revision 57",
            "  balsa del --prefix sessions/ --dry-run",
            "  balsa del --prefix sessions/"
        })
public final class DelCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "Key to delete.")
    private @Nullable String key;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Delete all keys with this prefix.")
    private @Nullable String prefix;

    @Option(names = "--if-revision", paramLabel = "N", description = "Delete only if the key's modRevision is N.")
    private @Nullable Long revision;

    @Option(
            names = "--exactly-once",
            description = "Send a random Idempotency-Key, and retry safely if the outcome is unknown.")
    private boolean exactlyOnce;

    @Option(names = "--dry-run", description = "List the keys that would be deleted, without deleting them.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        if ((key == null) == (prefix == null)) {
            throw new IllegalArgumentException("specify either a key or --prefix");
        }
        if (prefix != null && revision != null) {
            throw new IllegalArgumentException("--if-revision cannot be combined with --prefix");
        }
        if (revision != null && revision < 1) {
            throw new IllegalArgumentException("--if-revision must be at least 1");
        }
        long deleted;
        try (BalsaClient client = options.open()) {
            if (dryRun) {
                DeletePreview preview = new DeletePreview(client, line.getOut(), line.getErr(), options.json());
                return prefix != null
                        ? preview.prefix(Key.of(prefix))
                        : preview.key(Key.of(Objects.requireNonNull(key)), revision);
            }
            deleted = delete(client);
        }
        if (options.json()) {
            Json.line(line.getOut(), json -> json.writeNumberField("deleted", deleted));
        } else if (prefix != null || deleted > 0) {
            line.getOut().println("deleted " + deleted);
        } else {
            line.getErr().println("balsa: no such key: " + ExitCodes.oneLine(key));
        }
        return deleted == 0 && prefix == null ? ExitCodes.NOT_FOUND : ExitCodes.OK;
    }

    private long delete(BalsaClient client) {
        List<CallOption> chosen = new ArrayList<>(fence.options());
        if (exactlyOnce) {
            chosen.add(CallOption.exactlyOnce());
        }
        CallOption[] call = chosen.toArray(CallOption[]::new);
        if (prefix != null) {
            return client.deletePrefix(prefix, call);
        }
        Key one = Key.of(Objects.requireNonNull(key));
        if (revision != null) {
            client.deleteIf(one, revision, call);
            return 1;
        }
        return client.delete(one, call) ? 1 : 0;
    }
}
