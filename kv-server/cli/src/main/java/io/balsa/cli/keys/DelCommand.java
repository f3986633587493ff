package io.balsa.cli.keys;

import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.CommandText;
import io.balsa.cli.support.Confirmation;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Progress;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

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
            "  balsa del --prefix sessions/",
            "  balsa del --prefix events/ --non-atomic"
        })
public final class DelCommand extends ClusterCommand {
    /** The servers' {@code keyBytes} limit. A longer prefix is also rejected as too large. */
    static final int KEY_BYTES_MAX = 4_096;

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "Key to delete.")
    private @Nullable String key;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Delete all keys with this prefix atomically, if there are at most 10,000."
                    + " With history on, they can have at most 16 MiB. On a terminal, asks for confirmation.")
    private @Nullable String prefix;

    @Option(
            names = "--non-atomic",
            description = "If the prefix is too large for one request, delete its keys in several transactions,"
                    + " and show the progress. Keys that are written meanwhile may remain. Needs the read permission.")
    private boolean nonAtomic;

    @Option(names = "--if-revision", paramLabel = "N", description = "Delete only if the key's modRevision is N.")
    private @Nullable Long revision;

    @Option(
            names = "--exactly-once",
            description =
                    "Retries are safe by default. This option adds a random Idempotency-Key if no write session can be started.")
    private boolean exactlyOnce;

    @Option(names = "--dry-run", description = "List the keys that would be deleted, without deleting them.")
    private boolean dryRun;

    @Option(
            names = "--yes",
            description = "Do not ask for confirmation. Without a terminal, required for an ambiguous prefix, such as"
                    + " config/web if there is a key in config/webhooks/.")
    private boolean yes;

    @Override
    public Integer call() throws IOException {
        if ((key == null) == (prefix == null)) {
            throw new IllegalArgumentException("specify either a key or --prefix");
        }
        if (prefix != null && revision != null) {
            throw new IllegalArgumentException("--if-revision cannot be combined with --prefix");
        }
        if (revision != null && revision < 1) {
            throw new IllegalArgumentException("--if-revision must be at least 1");
        }
        if (nonAtomic && prefix == null) {
            throw new IllegalArgumentException("--non-atomic requires --prefix");
        }
        try (BalsaClient client = options.open()) {
            if (prefix != null && !yes && !dryRun && !confirm(new PrefixScope(client, prefix))) {
                return ExitCodes.NOT_APPLIED;
            }
            if (dryRun) {
                DeletePreview preview = new DeletePreview(client, out(), err(), options.json());
                return prefix != null
                        ? preview.prefix(Key.of(prefix), nonAtomic)
                        : preview.key(Key.of(Objects.requireNonNull(key)), revision);
            }
            try {
                return printCount(delete(client));
            } catch (NotAppliedException rejected) {
                if (prefix == null
                        || !rejected.code().equals("too_large")
                        || Key.of(prefix).bytes().length > KEY_BYTES_MAX) {
                    throw rejected;
                }
                if (nonAtomic) {
                    return deleteInBatches(client, Key.of(prefix));
                }
                report(rejected.getMessage() + DeletePreview.ADVICE);
                return ExitCodes.NOT_APPLIED;
            }
        }
    }

    /** Asks on a terminal, and otherwise rejects an ambiguous prefix. Returns whether to delete the keys. */
    private boolean confirm(PrefixScope scope) throws IOException {
        if (Objects.requireNonNull(streams).isTerminal()) {
            Optional<String> question = scope.question();
            if (question.isPresent() && !Confirmation.ask(question.get(), streams, err())) {
                report("cancelled; nothing was deleted");
                return false;
            }
            return true;
        }
        Optional<String> ambiguity = scope.ambiguity();
        ambiguity.ifPresent(reason -> report("the prefix is ambiguous: " + reason
                + "; nothing was deleted; add --yes to delete those too, or, to delete only the directory, run: "
                + CommandText.of(line()).without("--prefix").with("--prefix", scope.prefix() + "/")));
        return ambiguity.isEmpty();
    }

    private int deleteInBatches(BalsaClient client, Key large) throws IOException {
        BatchedDelete batches = new BatchedDelete(client, fence.options(), err());
        try {
            batches.run(large);
        } catch (BalsaException failure) {
            if (batches.deleted() == 0) {
                throw failure;
            }
            report("the delete is incomplete: " + failure.getMessage() + "; deleted "
                    + (failure instanceof UnknownOutcomeException ? "at least " : "")
                    + Progress.keys(batches.deleted())
                    + "; run the command again to delete the rest");
            return ExitCodes.of(failure);
        }
        return printCount(batches.deleted());
    }

    private int printCount(long deleted) throws IOException {
        if (options.json()) {
            Json.line(out(), json -> json.writeNumberProperty("deleted", deleted));
        } else if (prefix != null || deleted > 0) {
            out().println("deleted " + deleted);
        } else {
            report("no such key: " + key);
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
