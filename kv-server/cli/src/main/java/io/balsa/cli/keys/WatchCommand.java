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
            "If a server fails, the watch resumes without duplicates. If the servers no longer have the changes that it"
                    + " has missed, it prints the net changes, including deletions, or else fails.",
            "With --output json, each line is an object whose 'type' is put, delete, progress or reset. The last two"
                    + " need --initial: a progress event marks the end of the existing keys, and a reset event means"
                    + " that changes after 'revision' were lost, and that all keys are printed again.",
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
        Printer printer = initial && options.json() ? new ResettingPrinter() : new Printer();
        try (BalsaClient client = options.builder().followReplacement(true).build()) {
            client.watch(watched, printer);
            printer.finished.await();
        } catch (NotAppliedException notStarted) {
            throw withRemedy(notStarted, "add --initial to keep trying, and to print the existing keys first");
        }
        NotAppliedException rejection = printer.rejection;
        if (rejection != null) {
            throw rejection.code().equals("changes_missed")
                    ? withRemedy(rejection, "start again with --initial; with --output json, that survives every gap")
                    : rejection;
        }
        return ExitCodes.OK;
    }

    /** Replaces the advice after the last semicolon of the client's message, which is meant for Java programs. */
    private static NotAppliedException withRemedy(NotAppliedException failure, String remedy) {
        return new NotAppliedException(
                failure.code(), String.valueOf(failure.getMessage()).replaceFirst(";[^;]*$", "") + "; " + remedy);
    }

    private class Printer implements WatchListener {
        final CountDownLatch finished = new CountDownLatch(1);
        /** Whether the existing keys are still being printed. */
        boolean isListing = initial;
        /** The rejection that ended the watch, or null if it ended because standard output was closed. */
        volatile @Nullable NotAppliedException rejection;

        @Override
        public void changed(Changes changes) {
            int remaining = changes.changes().size();
            for (Change change : changes.changes()) {
                remaining--;
                boolean more = changes.revision() == 0 || remaining > 0;
                if (options.json()) {
                    Json.line(out(), json -> {
                        json.writeStringProperty("type", change.now().isPresent() ? "put" : "delete");
                        json.writeNumberProperty("revision", change.revision());
                        if (change.now().isPresent()) {
                            Json.keyValue(json, change.now().get(), true);
                        } else {
                            Json.key(json, change.key().bytes());
                        }
                        if (change.expired()) {
                            json.writeBooleanProperty("expired", true);
                        }
                        if (change.previous().isPresent()) {
                            Json.keyValueField(
                                    json, "previous", change.previous().get(), true);
                        }
                        if (more) {
                            json.writeBooleanProperty("more", true);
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
        public void progress(long revision) {
            if (isListing && options.json()) {
                Json.line(out(), json -> {
                    json.writeStringProperty("type", "progress");
                    json.writeNumberProperty("revision", revision);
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

        void endIfReaderIsGone() {
            if (out().checkError()) {
                finished.countDown();
            }
        }
    }

    /** Reports a gap to a program that keeps a copy of the keys, which then works for any number of them. */
    private final class ResettingPrinter extends Printer {
        @Override
        public void reset(long revision) {
            isListing = true;
            Json.line(out(), json -> {
                json.writeStringProperty("type", "reset");
                json.writeNumberProperty("revision", revision);
            });
            endIfReaderIsGone();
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
