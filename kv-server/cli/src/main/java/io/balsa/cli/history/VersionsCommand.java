package io.balsa.cli.history;

import io.balsa.cli.plan.Values;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.support.Table;
import io.balsa.cli.support.Times;
import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.KeyVersion;
import io.balsa.client.TimedVersion;
import io.balsa.client.TimedVersionPage;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import tools.jackson.core.JsonGenerator;

/** {@code balsa versions}. */
@Command(
        name = "versions",
        mixinStandardHelpOptions = true,
        description = {
            "List the writes and deletions of a key, newest first. Requires 'balsa history on'.",
            "With --output json, prints one JSON object per line, with the complete value."
        },
        footerHeading = "%nExample:%n",
        footer = {"  balsa versions config/db", "  balsa get config/db --revision 57"})
public final class VersionsCommand extends ClientCommand {
    private static final int PAGE_SIZE = 500;
    private static final int VALUE_CHARS_MAX = 80;

    @Parameters(paramLabel = "KEY", description = "Key whose versions are listed.")
    private String key = "";

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of versions to list. Default: no limit")
    private long limit = Long.MAX_VALUE;

    /** The format of all rows. Its column widths come from the first row, whose revision has the most digits. */
    private @Nullable String rowFormat;

    private @Nullable Instant previousTime;
    private boolean hasSharedTimes;

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Option(names = "--times", description = "Show the time of each version. This is the default on a terminal.")
    private boolean times;

    @Override
    protected int call(BalsaClient client) throws IOException {
        if (limit < 1) {
            throw new IllegalArgumentException("--limit must be at least 1");
        }
        times |= Objects.requireNonNull(streams).isTerminal();
        long left = limit;
        KeyVersion last = null;
        TimedVersionPage page = null;
        do {
            page = client.history()
                    .timedVersionsPage(
                            Key.of(key), (int) Math.min(left, PAGE_SIZE), page == null ? null : page.cursor());
            for (TimedVersion item : page.items()) {
                print(item.version(), item.time());
                last = item.version();
                left--;
            }
        } while (page.more() && left > 0 && !out().checkError());
        if (last == null) {
            report("no such key since revision " + page.oldest() + ": " + key);
            return ExitCodes.NOT_FOUND;
        }
        if (times && hasSharedTimes) {
            report("a version marked 'same' has the time of the one above; select it by its revision");
        }
        if (!page.more() && !options.json()) {
            explainStart(last, page.oldest());
        }
        return ExitCodes.OK;
    }

    private void explainStart(KeyVersion last, long oldest) {
        KeyValue entry = last.entry();
        if (entry != null && last.revision() < oldest) {
            out().println("The history starts at revision " + oldest + ". To read the last version listed, use"
                    + " --revision " + oldest + ".");
        } else if (entry == null || entry.version() > 1) {
            out().println("The history starts at revision " + oldest + ". Older versions are not available.");
        }
    }

    private void print(KeyVersion version, @Nullable Instant time) throws IOException {
        if (options.json()) {
            Json.line(out(), json -> write(json, version, time));
            return;
        }
        if (rowFormat == null) {
            rowFormat = "%-"
                    + Math.max(
                            "REVISION".length(),
                            Long.toString(version.revision()).length()) + "s  %-7s  %-7s  %s";
            out().println(timeCell("TIME") + rowFormat.formatted("REVISION", "CHANGE", "VERSION", "VALUE"));
        }
        out().print(timeCell(nextTime(time)));
        KeyValue entry = version.entry();
        if (entry == null) {
            out().println(rowFormat
                    .formatted(version.revision(), version.expired() ? "expired" : "delete", "", "")
                    .stripTrailing());
        } else {
            String text = Values.text(entry);
            String value = text == null ? Table.binary(entry.valueBytes()) : Table.cell(text, VALUE_CHARS_MAX);
            String lease = entry.lease() == 0 ? "" : "  (lease " + entry.lease() + ")";
            out().println(rowFormat.formatted(version.revision(), "put", entry.version(), value + lease));
        }
    }

    /** Formats the next row's time. A time selects the newest version that has it, so only that row shows it. */
    private String nextTime(@Nullable Instant time) {
        if (time == null) {
            return "unknown";
        }
        boolean isShared = time.equals(previousTime);
        previousTime = time;
        hasSharedTimes |= isShared;
        return isShared ? "same" : Times.format(time);
    }

    private String timeCell(String text) {
        return times ? "%-29s  ".formatted(text) : "";
    }

    private void write(JsonGenerator json, KeyVersion version, @Nullable Instant time) {
        KeyValue entry = version.entry();
        json.writeStringProperty("type", entry == null ? "delete" : "put");
        json.writeNumberProperty("revision", version.revision());
        if (entry == null) {
            json.writeStringProperty("key", key);
        } else {
            Json.keyValue(json, entry, true);
        }
        if (version.expired()) {
            json.writeBooleanProperty("expired", true);
        }
        if (time != null) {
            json.writeStringProperty("time", time.toString());
        }
    }
}
