package io.balsa.cli.cluster;

import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.Finding;
import java.io.PrintWriter;
import java.util.List;
import tools.jackson.core.JsonGenerator;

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
    public static void write(JsonGenerator json, ClusterHealth health) {
        writeVerdict(json, health);
        writeFindings(json, health.findings());
    }

    public static void writeVerdict(JsonGenerator json, ClusterHealth health) {
        json.writeStringProperty("health", health.verdict().label());
        json.writeNumberProperty("currentFailureTolerance", health.currentFailureTolerance());
        json.writeStringProperty("healthSummary", health.summary());
    }

    public static void writeFindings(JsonGenerator json, List<Finding> findings) {
        json.writeArrayPropertyStart("findings");
        for (Finding finding : findings) {
            json.writeStartObject();
            json.writeStringProperty("name", finding.name());
            json.writeStringProperty("where", finding.where());
            json.writeStringProperty("what", finding.what());
            json.writeStringProperty("mend", finding.mend());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
