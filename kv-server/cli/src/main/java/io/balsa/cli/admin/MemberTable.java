package io.balsa.cli.admin;

import io.balsa.cli.cluster.HealthOutput;
import io.balsa.cli.cluster.Survey;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.ClusterStatus;
import io.balsa.report.health.ClusterHealth;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The output of the {@code balsa member} commands.
 *
 * @param health null after a membership change, whose response does not include it
 */
record MemberTable(ClusterStatus cluster, @Nullable ClusterHealth health) {
    static MemberTable of(Survey survey, Map<String, Long> lags) {
        var cluster = survey.cluster();
        List<ClusterStatus.Member> members = survey.members().stream()
                .map(member -> new ClusterStatus.Member(
                        member.text("id"),
                        member.text("role"),
                        member.textOrNull("raftAddress"),
                        member.textOrNull("httpUrl"),
                        lags.getOrDefault(member.text("id"), -1L),
                        "unknown"))
                .toList();
        return new MemberTable(
                new ClusterStatus(
                        cluster.number("term", 0),
                        cluster.textOrNull("leader"),
                        cluster.textOrNull("leaderUrl"),
                        cluster.number("membershipRevision", 0),
                        cluster.number("failureTolerance", 0),
                        members,
                        "unknown",
                        "",
                        -1,
                        List.of()),
                survey.health());
    }

    void print(PrintWriter out) {
        Table table = new Table();
        row(table, List.of("SERVER", "ROLE", "LEADS", "LAG", "RAFT", "URL"), health == null ? null : "HEALTH");
        for (ClusterStatus.Member member : cluster.members()) {
            List<String> cells = List.of(
                    member.id(),
                    member.role(),
                    member.id().equals(cluster.leader()) ? "yes" : "",
                    member.lag() < 0 ? "-" : Long.toString(member.lag()),
                    Objects.requireNonNullElse(member.raftAddress(), "-"),
                    Objects.requireNonNullElse(member.httpUrl(), "-"));
            row(
                    table,
                    cells,
                    health == null ? null : health.stateOf(member.id()).label());
        }
        table.print(out);
        out.println("revision " + cluster.membershipRevision());
        if (health != null) {
            HealthOutput.print(out, health);
        }
    }

    private static void row(Table table, List<String> cells, @Nullable String last) {
        List<String> all = new ArrayList<>(cells);
        if (last != null) {
            all.add(last);
        }
        table.row(all.toArray(String[]::new));
    }

    void printJson(PrintWriter out) throws IOException {
        Json.line(out, json -> {
            json.writeNumberProperty("membershipRevision", cluster.membershipRevision());
            json.writeNumberProperty("failureTolerance", cluster.failureTolerance());
            json.writeStringProperty("leader", cluster.leader());
            json.writeArrayPropertyStart("members");
            for (ClusterStatus.Member member : cluster.members()) {
                json.writeStartObject();
                json.writeStringProperty("id", member.id());
                json.writeStringProperty("role", member.role());
                json.writeStringProperty("raftAddress", member.raftAddress());
                json.writeStringProperty("httpUrl", member.httpUrl());
                if (member.lag() >= 0) {
                    json.writeNumberProperty("lag", member.lag());
                }
                if (health != null) {
                    json.writeStringProperty(
                            "health", health.stateOf(member.id()).label());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            if (health != null) {
                HealthOutput.write(json, health);
            }
        });
    }
}
