package io.balsa.cli.cluster;

import io.balsa.cli.cluster.Survey.Server;
import io.balsa.report.health.Finding;
import io.balsa.report.health.HealthCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Detects endpoints that belong to different clusters, and different servers that use one id. */
final class IdentityCheck {
    /** Start times that differ by less count as equal, because uptimes are reported in whole seconds. */
    private static final long START_TOLERANCE_MILLIS = 3_000;

    private IdentityCheck() {}

    static List<Finding> sharedAddresses(Map<String, List<String>> uuidsByUrl) {
        return uuidsByUrl.entrySet().stream()
                .filter(address -> address.getValue().size() > 1)
                .map(
                        address -> new Finding(
                                "two-clusters",
                                address.getKey(),
                                "this address leads to separate clusters, each with its own data and locks: "
                                        + String.join(", ", address.getValue()),
                                "Keep only the servers of one cluster in the load balancer's pool or the DNS name. Each server shows its cluster's UUID at /version."))
                .toList();
    }

    static List<Finding> conflicts(List<Server> responding) {
        List<Finding> differences = differences(responding);
        // A claim explains the difference, and needs another remedy: that server is already a member.
        List<Finding> claims = responding.stream()
                .map(server -> server.status().body())
                .filter(status -> status.has("claimedBy"))
                .map(status ->
                        HealthCheck.claimed(status.text("id"), status.text("raftAddress"), status.text("claimedBy")))
                .toList();
        return differences.isEmpty() || claims.isEmpty() ? differences : claims;
    }

    private static List<Finding> differences(List<Server> responding) {
        // A server that waits to be added belongs to no cluster yet.
        List<Server> formed = responding.stream()
                .filter(server -> !server.cluster().isOk() || !server.members().isEmpty())
                .toList();
        long ids = formed.stream().map(IdentityCheck::clusterId).distinct().count();
        if (ids > 1) {
            return List.of(new Finding(
                    "two-clusters",
                    formed.stream()
                            .map(server -> server.id() + " " + clusterId(server))
                            .distinct()
                            .collect(Collectors.joining(", ")),
                    "these servers belong to different clusters",
                    "List only the servers of one cluster in --endpoints."));
        }
        int clusters = countMemberships(formed);
        if (clusters > 1) {
            return List.of(new Finding(
                    "two-clusters",
                    formed.stream().map(Server::name).collect(Collectors.joining(", ")),
                    "these servers form " + clusters
                            + " separate clusters with the same id, each with its own data and locks",
                    "List only the servers of one cluster in --endpoints. To form a single"
                            + " cluster, choose one to keep, restart the other servers with --join and"
                            + " a new data directory, and add each with 'balsa member add ID=HOST:PORT'."));
        }
        return duplicateIds(responding);
    }

    private static String clusterId(Server server) {
        return server.status().body().text("clusterId");
    }

    /**
     * Counts the distinct clusters by their members' data directory IDs, which are random, unlike the default cluster
     * ID. Two member lists of one cluster have a directory ID in common, even if one is a few changes behind.
     * After more changes, they still share the UUID.
     */
    private static int countMemberships(List<Server> servers) {
        List<Set<String>> clusters = new ArrayList<>();
        for (Server server : servers) {
            Set<String> merged = server.members().stream()
                    .map(member -> member.text("id") + "/" + member.text("dataDirectoryId"))
                    .collect(Collectors.toCollection(HashSet::new));
            if (server.status().body().has("clusterUuid")) {
                merged.add(server.status().body().text("clusterUuid"));
            }
            List<Set<String>> overlapping = clusters.stream()
                    .filter(other -> !Collections.disjoint(other, merged))
                    .toList();
            clusters.removeAll(overlapping);
            overlapping.forEach(merged::addAll);
            if (!merged.isEmpty()) {
                clusters.add(merged);
            }
        }
        return clusters.size();
    }

    private static List<Finding> duplicateIds(List<Server> servers) {
        List<Finding> findings = new ArrayList<>();
        Map<String, Server> byId = new HashMap<>();
        for (Server server : servers) {
            Server other = byId.putIfAbsent(server.id(), server);
            if (other != null && areDifferentProcesses(server, other)) {
                findings.add(
                        new Finding(
                                "same-name",
                                server.id(),
                                "two servers have this id, at " + other.url() + " and " + server.url(),
                                "Stop the duplicate server. A new server needs a new --id, an empty data directory and --join."));
            }
        }
        return findings;
    }

    /**
     * Returns whether two responses with the same server ID come from different processes. Copies of one data directory
     * have the same directory ID, but differ in their URLs or start times.
     */
    private static boolean areDifferentProcesses(Server one, Server other) {
        return differ(one, other, "dataDirectoryId")
                || (one.isLeader() && other.isLeader() && differ(one, other, "leaderUrl"))
                || startedAfter(one.status(), other.status())
                || startedAfter(other.status(), one.status());
    }

    private static boolean differ(Server one, Server other, String field) {
        return !one.status().body().text(field).equals(other.status().body().text(field));
    }

    private static boolean startedAfter(Response one, Response other) {
        long earliest = one.sent() - 1_000 * one.body().number("uptimeSeconds", 0);
        long latest = other.received() - 1_000 * other.body().number("uptimeSeconds", 0);
        return earliest - latest > START_TOLERANCE_MILLIS;
    }
}
