package io.balsa.cli.plan;

import io.balsa.base.json.JsonLine;
import java.io.IOException;
import tools.jackson.core.JsonGenerator;

/**
 * The last line of a plan's JSON output.
 *
 * @param writer has applied the plan, or would
 */
public record PlanSummary(PlanWriter writer, long skipped) implements JsonLine.Members {
    @Override
    public void write(JsonGenerator json) throws IOException {
        json.writeStringProperty("type", "summary");
        json.writeNumberProperty("changes", writer.writes());
        json.writeNumberProperty("skipped", skipped);
        json.writeNumberProperty("transactions", writer.transactions());
        json.writeBooleanProperty("applied", writer.hasWritten());
        if (writer.hasWritten()) {
            json.writeNumberProperty("revision", writer.lastRevision());
            json.writeNumberProperty("undoRevision", writer.undoRevision());
        }
    }
}
