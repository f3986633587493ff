package io.balsa.cli.keys;

import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa watch}. */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = {
            "Print changes to keys with a prefix, one per line, until interrupted with Ctrl-C.",
            "If a server fails, the watch resumes without duplicates and reports any changes"
                    + " that are no longer available as lost. With --output json, each line is an"
                    + " object whose 'type' is put, delete, progress or reset. A progress event marks"
                    + " the end of the --initial keys. A reset event means that changes after"
                    + " 'revision' were lost; with --initial, all keys are then printed again.",
            "In JSON, a change has 'more' unless it is the last one of its transaction. All --initial keys have it.",
            "If a key's lease expired, its delete has 'expired' in JSON, and is marked on a terminal."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa watch config/",
            "  balsa watch config/ --initial -o json | while read -r change; do …; done",
            "  balsa watch config/ --from 58"
        })
public final class WatchCommand extends ClusterCommand {

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Key prefix to watch. Default: all keys")
    private String prefix = "";

    @Option(names = "--initial", description = "Print the existing keys first.")
    private boolean initial;

    @Option(
            names = "--from",
            paramLabel = "N",
            description = "Start at revision N, inclusive. Default: only new changes")
    private @Nullable Long from;

    @Option(
            names = "--previous",
            description = "Also print the value that each change replaced. Requires 'balsa history on'.")
    private boolean previous;

    @Override
    public Integer call() throws InterruptedException {
        Watched watched = Watched.prefix(prefix);
        watched = initial ? watched.initial() : watched;
        watched = from == null ? watched : watched.from(from);
        watched = previous ? watched.withPrevious() : watched;
        Printer printer = new Printer();
        try (BalsaClient client = options.builder().followReplacement(true).build()) {
            client.watch(watched, printer);
            printer.finished.await();
        }
        NotAppliedException rejection = printer.rejection;
        if (rejection != null) {
            throw rejection;
        }
        return ExitCodes.OK;
    }

    private final class Printer implements WatchListener {
        private final CountDownLatch finished = new CountDownLatch(1);
        /** Whether the existing keys are still being printed. */
        private boolean isListing = initial;
        /** The rejection that ended the watch, or null if it ended because standard output was closed. */
        private volatile @Nullable NotAppliedException rejection;

        @Override
        public void changed(Changes changes) {
            int remaining = changes.changes().size();
            for (Change change : changes.changes()) {
                remaining--;
                boolean more = changes.revision() == 0 || remaining > 0;
                if (options.json()) {
                    Json.line(out(), json -> {
                        json.writeStringField("type", change.now().isPresent() ? "put" : "delete");
                        json.writeNumberField("revision", change.revision());
                        if (change.now().isPresent()) {
                            Json.keyValue(json, change.now().get(), true);
                        } else {
                            Json.key(json, change.key().bytes());
                        }
                        if (change.expired()) {
                            json.writeBooleanField("expired", true);
                        }
                        if (change.previous().isPresent()) {
                            Json.keyValueField(
                                    json, "previous", change.previous().get(), true);
                        }
                        if (more) {
                            json.writeBooleanField("more", true);
                        }
                    });
                } else {
                    // A script may take the rest of the line as the key.
                    boolean isMarked = change.expired() && streams != null && streams.isTerminal();
                    out().println(text(change) + (isMarked ? "  (expired)" : ""));
                }
            }
            endIfReaderIsGone();
        }

        @Override
        public void reset(long revision) {
            isListing = initial;
            if (options.json()) {
                Json.line(out(), json -> {
                    json.writeStringField("type", "reset");
                    json.writeNumberField("revision", revision);
                });
            } else {
                err().println((revision == 0
                                ? "balsa: earlier changes may have been missed"
                                : "balsa: changes after revision " + revision + " were lost")
                        + (initial ? "; printing all keys again" : ""));
            }
            endIfReaderIsGone();
        }

        @Override
        public void progress(long revision) {
            if (isListing && options.json()) {
                Json.line(out(), json -> {
                    json.writeStringField("type", "progress");
                    json.writeNumberField("revision", revision);
                });
            }
            isListing = false;
            endIfReaderIsGone();
        }

        @Override
        public void disconnected(String reason) {
            report("the watch is disconnected, retrying: " + reason);
        }

        @Override
        public void refused(NotAppliedException reason) {
            rejection = reason;
            finished.countDown();
        }

        private void endIfReaderIsGone() {
            if (out().checkError()) {
                finished.countDown();
            }
        }
    }

    private static String text(Change change) {
        String key = Table.cell(change.key().toString(), Integer.MAX_VALUE);
        KeyValue now = change.now().orElse(null);
        return change.revision()
                + (now == null ? "  delete  " + key : "  put     " + key + "  " + Table.value(now))
                + change.previous()
                        .map(old -> "  (was: " + Table.value(old) + ")")
                        .orElse("");
    }
}
