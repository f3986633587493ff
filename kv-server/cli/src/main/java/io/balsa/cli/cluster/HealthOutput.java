package io.balsa.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.Finding;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** Prints a cluster's health verdict and its findings in the same way for every command. */
public final class HealthOutput {
    private HealthOutput() {}

    public static String headline(ClusterHealth health) {
        return health.verdict().label() + ": " + health.summary();
    }

    public static void print(PrintWriter out, ClusterHealth health) {
        out.println();
        out.println(headline(health));
        printFindings(out, health.findings());
    }

    public static void printFindings(PrintWriter out, List<Finding> findings) {
        for (Finding finding : findings) {
            out.println();
            out.println(finding.name() + ": " + finding.where() + ": " + finding.what());
            out.println("  → " + finding.mend());
        }
    }

    /** Writes the fields under the names that {@code /v1/cluster} uses. */
    public static void write(JsonGenerator json, ClusterHealth health) throws IOException {
        writeVerdict(json, health);
        writeFindings(json, health.findings());
    }

    public static void writeVerdict(JsonGenerator json, ClusterHealth health) throws IOException {
        json.writeStringField("health", health.verdict().label());
        json.writeNumberField("currentFailureTolerance", health.currentFailureTolerance());
        json.writeStringField("healthSummary", health.summary());
    }

    public static void writeFindings(JsonGenerator json, List<Finding> findings) throws IOException {
        json.writeArrayFieldStart("findings");
        for (Finding finding : findings) {
            json.writeStartObject();
            json.writeStringField("name", finding.name());
            json.writeStringField("where", finding.where());
            json.writeStringField("what", finding.what());
            json.writeStringField("mend", finding.mend());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
