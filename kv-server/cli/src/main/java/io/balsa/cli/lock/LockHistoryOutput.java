package io.balsa.cli.lock;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.cli.support.Times;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.StringJoiner;
import tools.jackson.core.JsonGenerator;

/** Prints a response of {@code /v1/lock-history}. */
final class LockHistoryOutput {
    private LockHistoryOutput() {}

    static void text(PrintWriter out, JsonObject history, boolean isStale) {
        Table table = new Table("FENCE", "START", "END", "STATE", "USER", "VALUE", "REASON");
        for (JsonObject hold : history.objects("holders")) {
            String state = hold.text("state");
            boolean isEndedByOther =
                    hold.has("endedBy") && !hold.text("endedBy").equals(hold.text("user"));
            table.row(
                    hold.text("fence"),
                    time(hold, "start"),
                    state.equals("held") ? "-" : time(hold, "end"),
                    isEndedByOther
                            ? state + " by " + hold.text("endedBy")
                            : isStale && state.equals("held") ? "last known" : state,
                    LocksCommand.orDash(hold.text("user")),
                    LocksCommand.orDash(hold.text("value")),
                    reason(hold));
        }
        table.print(out);
        out.println("Recorded by " + ExitCodes.oneLine(history.text("server")) + "; complete since "
                + time(history, "completeSince") + ".");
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

    static void json(PrintWriter out, JsonObject history) throws IOException {
        Json.line(out, json -> {
            copy(history, json, "name", "server", "completeSince");
            json.writeArrayPropertyStart("holders");
            for (JsonObject hold : history.objects("holders")) {
                json.writeStartObject();
                json.writeNumberProperty("fence", hold.number("fence", 0));
                copy(hold, json, "value", "user", "start", "end", "state", "endedBy");
                json.writeBooleanProperty("askedToStepDown", hold.isTrue("askedToStepDown"));
                copy(hold, json, "askedBy", "reportedCause", "reportedText");
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void copy(JsonObject from, JsonGenerator to, String... fields) {
        for (String field : fields) {
            to.writeStringProperty(field, from.textOrNull(field));
        }
    }
}
