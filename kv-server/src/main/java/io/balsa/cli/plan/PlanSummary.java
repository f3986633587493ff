package io.balsa.cli.plan;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.support.Json;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The last line of a plan's JSON output.
 *
 * @param writer null if nothing was written
 */
public record PlanSummary(
        WritePlan plan, long skipped, @Nullable PlanWriter writer) implements Json.Members {
    @Override
    public void write(JsonGenerator json) throws IOException {
        json.writeStringField("type", "summary");
        json.writeNumberField("changes", plan.writes());
        json.writeNumberField("skipped", skipped);
        json.writeNumberField("transactions", plan.transactions());
        json.writeBooleanField("applied", writer != null);
        if (writer != null) {
            json.writeNumberField("revision", writer.lastRevision());
            json.writeNumberField("undoRevision", writer.undoRevision());
        }
    }
}
