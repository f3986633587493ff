package io.balsa.cli.lease;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.cli.support.Times;
import io.balsa.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;

/** Prints a response of {@code /v1/lock-history}. */
final class LockHistoryOutput {
    private LockHistoryOutput() {}

    static void text(PrintWriter out, JsonObject history) {
        Table table = new Table("FENCE", "START", "END", "STATE", "USER", "VALUE");
        for (JsonObject hold : history.objects("holders")) {
            String state = hold.text("state");
            boolean isEndedByOther =
                    hold.has("endedBy") && !hold.text("endedBy").equals(hold.text("user"));
            table.row(
                    hold.text("fence"),
                    time(hold, "start"),
                    state.equals("held") ? "-" : time(hold, "end"),
                    isEndedByOther ? state + " by " + hold.text("endedBy") : state,
                    LocksCommand.orDash(hold.text("user")),
                    LocksCommand.orDash(hold.text("value")));
        }
        table.print(out);
        out.println("Recorded by " + ExitCodes.oneLine(history.text("server")) + "; complete since "
                + time(history, "completeSince") + ".");
    }

    private static String time(JsonObject object, String field) {
        return object.has(field) ? Times.format(Instant.parse(object.text(field))) : "unknown";
    }

    static void json(PrintWriter out, JsonObject history) throws IOException {
        Json.line(out, json -> {
            copy(history, json, "name", "server", "completeSince");
            json.writeArrayFieldStart("holders");
            for (JsonObject hold : history.objects("holders")) {
                json.writeStartObject();
                json.writeNumberField("fence", hold.number("fence", 0));
                copy(hold, json, "value", "user", "start", "end", "state", "endedBy");
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private static void copy(JsonObject from, JsonGenerator to, String... fields) throws IOException {
        for (String field : fields) {
            to.writeStringField(field, from.textOrNull(field));
        }
    }
}
