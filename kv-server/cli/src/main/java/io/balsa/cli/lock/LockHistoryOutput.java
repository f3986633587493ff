package io.balsa.cli.lock;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.cli.support.Times;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import tools.jackson.core.JsonGenerator;

/**
 * Prints responses of {@code /v1/lock-history}.
 *
 * @param history the first page
 * @param holders the entries to print. Those of a prefix name their locks
 */
record LockHistoryOutput(JsonObject history, List<JsonObject> holders) {
    void text(PrintWriter out, boolean isStale) {
        Table table = new Table(columns("NAME", "FENCE", "START", "END", "STATE", "USER", "VALUE", "REASON"));
        for (JsonObject hold : holders) {
            String state = hold.text("state");
            boolean isEndedByOther =
                    hold.has("endedBy") && !hold.text("endedBy").equals(hold.text("user"));
            table.row(columns(
                    hold.text("name"),
                    hold.text("fence"),
                    time(hold, "start"),
                    state.equals("held") ? "-" : time(hold, "end"),
                    isEndedByOther
                            ? state + " by " + hold.text("endedBy")
                            : isStale && state.equals("held") ? "last known" : state,
                    LocksCommand.orDash(hold.text("user")),
                    LocksCommand.orDash(hold.text("value")),
                    reason(hold)));
        }
        table.print(out);
        out.println("Recorded by " + ExitCodes.oneLine(history.text("server")) + "; complete since "
                + time(history, "completeSince") + ".");
    }

    /** Omits the first cell, the lock's name, from the history of a single lock. */
    private String[] columns(String... cells) {
        return Arrays.copyOfRange(cells, history.has("name") ? 1 : 0, cells.length);
    }

    private static String reason(JsonObject hold) {
        StringJoiner reason = new StringJoiner("; ").setEmptyValue("-");
        if (hold.isTrue("askedToStepDown")) {
            reason.add("asked to step down" + (hold.has("askedBy") ? " by " + hold.text("askedBy") : ""));
        }
        if (hold.has("reportedCause")) {
            String text = hold.text("reportedText");
            reason.add("holder reports " + hold.text("reportedCause") + (text.isEmpty() ? "" : ": " + text));
        }
        return ExitCodes.oneLine(reason.toString());
    }

    private static String time(JsonObject object, String field) {
        return object.has(field) ? Times.format(Instant.parse(object.text(field))) : "unknown";
    }

    void json(PrintWriter out) throws IOException {
        Json.line(out, json -> {
            copyName(history, json);
            copy(history, json, "server", "completeSince");
            json.writeArrayPropertyStart("holders");
            for (JsonObject hold : holders) {
                json.writeStartObject();
                copyName(hold, json);
                json.writeNumberProperty("fence", hold.number("fence", 0));
                copy(hold, json, "value", "user", "start", "end", "state", "endedBy");
                json.writeBooleanProperty("askedToStepDown", hold.isTrue("askedToStepDown"));
                copy(hold, json, "askedBy", "reportedCause", "reportedText");
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void copyName(JsonObject from, JsonGenerator to) {
        if (from.has("name")) {
            copy(from, to, "name");
        }
    }

    private static void copy(JsonObject from, JsonGenerator to, String... fields) {
        for (String field : fields) {
            to.writeStringProperty(field, from.textOrNull(field));
        }
    }
}
