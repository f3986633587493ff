package io.balsa.cli.admin;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.cluster.HealthOutput;
import io.balsa.cli.cluster.Response;
import io.balsa.cli.cluster.Survey;
import io.balsa.cli.cluster.Surveyor;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.ClusterHealth.MemberState;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import tools.jackson.core.JsonGenerator;

/** {@code balsa status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = {
            "Show the role and replication progress of each server, and the health of the cluster.",
            "Exits with 4 if no leader is found, or if the endpoints do not form one cluster."
        },
        footerHeading = "%nExample:%n",
        footer = {"  balsa status", "  balsa status --output json"})
public final class StatusCommand extends ClusterCommand {
    /** Matches unencrypted URLs other than loopback ones. */
    private static final Pattern REMOTE_PLAINTEXT_URL =
            Pattern.compile("(?i)http://(?!localhost[:/]|localhost$|127\\.|\\[::1]).*");

    /** One row of the output: a member, or an endpoint that is not a member. The id is empty if it is unknown. */
    private record Row(
            String id,
            Survey.Server server,
            MemberState state,
            @Nullable JsonObject relayed) {
        JsonObject status() {
            return server.status().isOk() || relayed == null ? server.status().body() : relayed;
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Survey survey;
        Map<String, JsonObject> relayed;
        try (Surveyor surveyor = Surveyor.ofAllMembers(options)) {
            survey = surveyor.survey();
            relayed = surveyor.relayedStatuses(survey);
        }
        ClusterHealth health = survey.health();
        List<Row> rows = new ArrayList<>();
        for (JsonObject member : survey.members()) {
            String id = member.text("id");
            rows.add(new Row(id, survey.serverOf(member), health.stateOf(id), relayed.get(id)));
        }
        survey.outsiders().forEach(server -> rows.add(new Row(server.id(), server, MemberState.UNKNOWN, null)));
        if (options.json()) {
            for (Row row : rows) {
                Json.line(out(), json -> write(json, row, health));
            }
        } else {
            Table table = new Table(
                    "SERVER", "ROLE", "TERM", "LEADER", "COMMITTED", "APPLIED", "REVISION", "VERSION", "URL", "HEALTH");
            rows.forEach(row -> table.row(cells(row)));
            table.print(out());
            printClusters(out(), rows);
            HealthOutput.print(out(), health);
            warn(out(), rows.stream().map(row -> row.server().url()).toList());
        }
        boolean hasLeader = survey.servers().stream().anyMatch(server -> server.isLeader() && !server.isStuck())
                || health.stateOf(survey.cluster().text("leader")).isServing();
        return hasLeader && !survey.hasConflicts() ? ExitCodes.OK : ExitCodes.NOT_APPLIED;
    }

    private static void printClusters(PrintWriter out, List<Row> rows) {
        rows.stream()
                .map(Row::status)
                .filter(status -> status.has("clusterUuid"))
                .collect(Collectors.groupingBy(
                        status -> "cluster " + status.text("clusterId") + ", UUID " + status.text("clusterUuid"),
                        LinkedHashMap::new,
                        Collectors.mapping(status -> status.text("id"), Collectors.joining(", "))))
                .forEach((cluster, servers) -> out.printf("%n%s: %s%n", cluster, servers));
    }

    /** Warns about servers that are reached over the network without TLS. */
    private static void warn(PrintWriter out, Collection<String> urls) {
        List<String> plain = urls.stream()
                .filter(url -> REMOTE_PLAINTEXT_URL.matcher(url).matches())
                .toList();
        if (!plain.isEmpty()) {
            out.println();
            out.println("Not encrypted: anyone on the network can read the"
                    + " traffic to these endpoints (see docs/operating/security.md): " + String.join(", ", plain));
        }
    }

    private static String[] cells(Row row) {
        Response response = row.server().status();
        JsonObject status = row.status();
        return Stream.of(
                        row.id(),
                        status.has("role") ? status.text("role") : "unreachable",
                        status.text("term"),
                        status.text("leader"),
                        status.text("commitIndex"),
                        status.text("lastApplied"),
                        status.text("revision"),
                        status.text("version"),
                        row.server().url(),
                        row.state().label() + (response.isOk() ? "" : " (" + response.failure() + ")"))
                .map(cell -> cell.isEmpty() ? "-" : cell)
                .toArray(String[]::new);
    }

    /** Writes one server as JSON. Scripts expect one line per server, so each line repeats the cluster's health. */
    private static void write(JsonGenerator json, Row row, ClusterHealth health) {
        Response response = row.server().status();
        JsonObject status = row.status();
        json.writeStringProperty("url", row.server().url());
        json.writeBooleanProperty("reachable", response.isOk());
        if (!row.id().isEmpty()) {
            json.writeStringProperty("id", row.id());
        }
        if (status.has("role")) {
            json.writeStringProperty("role", status.text("role"));
            json.writeNumberProperty("term", status.number("term", 0));
            json.writeStringProperty("leader", status.textOrNull("leader"));
            for (String name : List.of("commitIndex", "lastApplied", "revision")) {
                json.writeNumberProperty(name, status.number(name, 0));
            }
            json.writeStringProperty("version", status.text("version"));
            json.writeStringProperty("clusterUuid", status.textOrNull("clusterUuid"));
        }
        if (!response.isOk()) {
            json.writeStringProperty("error", response.failure());
        }
        json.writeStringProperty("health", row.state().label());
        json.writeObjectPropertyStart("cluster");
        HealthOutput.write(json, health);
        json.writeEndObject();
    }
}
