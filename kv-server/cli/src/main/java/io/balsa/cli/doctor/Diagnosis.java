package io.balsa.cli.doctor;

import io.balsa.cli.cluster.HealthOutput;
import io.balsa.cli.plan.Values;
import io.balsa.cli.support.Table;
import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.Finding;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Collects the facts and problems that {@code balsa doctor} reports. Not thread-safe. */
final class Diagnosis {
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final List<Finding> findings = new ArrayList<>();
    private @Nullable ClusterHealth health;

    /** Records an observation for the report, whether or not it is a problem. */
    void fact(String about, String text) {
        facts.put(about, text);
    }

    void finding(String name, String where, String what, String fix) {
        findings.add(new Finding(name, where, what, fix));
    }

    void finding(Finding finding) {
        findings.add(finding);
    }

    void health(ClusterHealth cluster) {
        health = cluster;
        fact("health", HealthOutput.headline(cluster));
        findings.addAll(cluster.findings());
    }

    List<Finding> findings() {
        return findings;
    }

    void print(PrintWriter out) {
        Table table = new Table();
        facts.forEach(table::row);
        table.print(out);
        HealthOutput.printFindings(out, findings);
        out.println();
        out.println(findings.isEmpty() ? "Nothing is wrong." : Values.count(findings.size(), "finding"));
    }

    /** Writes the report as fields of the current JSON object. */
    void write(JsonGenerator json) {
        HealthOutput.writeFindings(json, findings);
        if (health != null) {
            HealthOutput.writeVerdict(json, health);
        }
        json.writeObjectPropertyStart("seen");
        for (Map.Entry<String, String> fact : facts.entrySet()) {
            json.writeStringProperty(fact.getKey(), fact.getValue());
        }
        json.writeEndObject();
    }
}
