package io.balsa.cli.plan;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.base.json.JsonLine;
import java.io.IOException;

/**
 * The last line of a plan's JSON output.
 *
 * @param writer has applied the plan, or would
 */
public record PlanSummary(PlanWriter writer, long skipped) implements JsonLine.Members {
    @Override
    public void write(JsonGenerator json) throws IOException {
        json.writeStringField("type", "summary");
        json.writeNumberField("changes", writer.writes());
        json.writeNumberField("skipped", skipped);
        json.writeNumberField("transactions", writer.transactions());
        json.writeBooleanField("applied", writer.hasWritten());
        if (writer.hasWritten()) {
            json.writeNumberField("revision", writer.lastRevision());
            json.writeNumberField("undoRevision", writer.undoRevision());
        }
    }
}
