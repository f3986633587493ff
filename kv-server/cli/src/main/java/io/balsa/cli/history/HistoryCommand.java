package io.balsa.cli.history;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Revision;
import io.balsa.client.BalsaClient;
import io.balsa.client.HistoryLimits;
import io.balsa.client.HistoryStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;

/** {@code balsa history}: turns the history on and off, compacts it, and shows its status. */
@Command(
        name = "history",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Turn the history of changes on or off, compact it, or show its status.",
            "History is required by --revision, 'watch --previous', 'versions', 'diff' and 'rollback'."
        },
        subcommands = {
            HistoryCommand.On.class,
            HistoryCommand.Off.class,
            HistoryCommand.Compact.class,
            HistoryCommand.Status.class
        },
        footerHeading = "%nExample:%n",
        footer = {"  balsa history on", "  balsa history on --max-mb 1024 --max-age 7d", "  balsa history status"})
public final class HistoryCommand {
    private static final long MIB = 1 << 20;
    private static final int MEBIBYTES_MAX = 4096;

    private HistoryCommand() {}

    /** Every subcommand prints the resulting status. */
    private abstract static class Subcommand extends ClientCommand {
        abstract HistoryStatus execute(BalsaClient client);

        @Override
        protected final int call(BalsaClient client) throws IOException {
            HistoryStatus status = execute(client);
            print(text(status), json -> write(json, status));
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "on",
            mixinStandardHelpOptions = true,
            description = {
                "Start recording changes, or change the limits. The oldest changes are discarded automatically.",
                "History makes writes slower."
            })
    static final class On extends Subcommand {
        @Option(
                names = "--max-mb",
                paramLabel = "N",
                description = "Maximum size of the history in MiB, from 1 to 4096. Default: unchanged, initially 256")
        private @Nullable Integer maxMebibytes;

        @Option(
                names = "--max-age",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Maximum age of a change, from 1s to 365d. Default: unchanged, initially 24h")
        private @Nullable Duration maxAge;

        @Override
        HistoryStatus execute(BalsaClient client) {
            HistoryLimits limits = HistoryLimits.unchanged();
            if (maxMebibytes != null && (maxMebibytes < 1 || maxMebibytes > MEBIBYTES_MAX)) {
                throw new IllegalArgumentException("--max-mb must be from 1 to " + MEBIBYTES_MAX);
            }
            limits = maxMebibytes == null ? limits : limits.withMaxBytes(maxMebibytes * MIB);
            limits = maxAge == null ? limits : limits.withMaxAge(maxAge);
            return client.history().enable(limits);
        }
    }

    @Command(
            name = "off",
            mixinStandardHelpOptions = true,
            description = "Stop recording changes, and discard the history. Current keys are not affected.")
    static final class Off extends Subcommand {
        @Override
        HistoryStatus execute(BalsaClient client) {
            HistoryStatus status = client.history().disable();
            report("the history was discarded; if a server has an etcd port, it turns history on again at once");
            return status;
        }
    }

    @Command(
            name = "compact",
            mixinStandardHelpOptions = true,
            description = "Discard the history before a revision. Routine compaction is not necessary.")
    static final class Compact extends Subcommand {
        @Parameters(
                paramLabel = "N|now",
                converter = Revision.Converter.class,
                description = "Oldest revision that remains readable." + Revision.TIME_HELP)
        private Revision oldest = Revision.NOW;

        @Override
        HistoryStatus execute(BalsaClient client) {
            return client.history().compact(oldest.view(client, err()).revision());
        }
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Show whether history is on, the readable revisions, and the limits.")
    static final class Status extends Subcommand {
        @Override
        HistoryStatus execute(BalsaClient client) {
            return client.history().status();
        }
    }

    private static String text(HistoryStatus status) {
        if (!status.enabled()) {
            return "history is off; turn it on with 'balsa history on'";
        }
        Duration age = status.oldestAge();
        return String.format(
                Locale.ROOT,
                "history is on%nrevisions  %d to %d%nsize       %.1f MiB of at most %d MiB%nage        %s of at most %s",
                status.oldest(),
                status.revision(),
                (double) status.bytes() / MIB,
                status.maxBytes() / MIB,
                age == null ? "unknown" : text(age),
                text(status.maxAge()));
    }

    /** Formats a duration, such as {@code 2d 3h} or {@code 1m 30s}. */
    private static String text(Duration time) {
        String all = " " + time.toDays() + "d " + time.toHoursPart() + "h " + time.toMinutesPart() + "m "
                + time.toSecondsPart() + "s";
        return time.toSeconds() == 0 ? "0s" : all.replaceAll(" 0[dhms]", "").strip();
    }

    private static void write(JsonGenerator json, HistoryStatus status) {
        json.writeBooleanProperty("enabled", status.enabled());
        if (status.enabled()) {
            json.writeNumberProperty("maxBytes", status.maxBytes());
            json.writeNumberProperty("maxAgeMillis", status.maxAge().toMillis());
            json.writeNumberProperty("bytes", status.bytes());
            json.writeNumberProperty("oldest", status.oldest());
        }
        Duration age = status.oldestAge();
        if (age != null) {
            json.writeNumberProperty("oldestAgeMillis", age.toMillis());
        }
        json.writeNumberProperty("revision", status.revision());
    }
}
