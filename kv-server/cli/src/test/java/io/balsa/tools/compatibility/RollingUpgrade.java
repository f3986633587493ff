package io.balsa.tools.compatibility;

import io.balsa.kv.CommandVersions;
import io.balsa.process.Ports;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClusterExchanges;
import io.balsa.testkit.compatibility.Directories;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.HistoryCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades three servers from a release to the current build under load. A rolling restart without an upgrade first
 * measures the baseline write gap. Two servers temporarily return to the release, and one server of each build is wiped, so that
 * it needs a snapshot in the mixed cluster.
 *
 * <p>A plain run uses only puts, and turns history on after the upgrade. The other run holds a lease and a lock
 * throughout, and has a full history from the start.
 */
final class RollingUpgrade implements AutoCloseable {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final KvHttp http = new KvHttp();
    private final Path work;
    private final Build released;
    private final Build current;
    private final Map<Build, Map<String, ServerProcess>> servers;
    private final Map<String, ServerProcess> running = new TreeMap<>();
    private final Set<String> clusterUuids = new TreeSet<>();

    RollingUpgrade(Build released, Build current, Path work) throws IOException {
        this.work = work;
        this.released = released;
        this.current = current;
        Map<String, Integer> raftPorts = new TreeMap<>();
        Map<String, Integer> httpPorts = new TreeMap<>();
        for (String id : IDS) {
            raftPorts.put(id, Ports.free());
            httpPorts.put(id, Ports.free());
        }
        String peers =
                IDS.stream().map(id -> id + "=127.0.0.1:" + raftPorts.get(id)).collect(Collectors.joining(","));
        servers = Map.of(released, new TreeMap<>(), current, new TreeMap<>());
        servers.forEach((build, byId) -> {
            for (String id : IDS) {
                int httpPort = httpPorts.getOrDefault(id, 0);
                int raftPort = raftPorts.getOrDefault(id, 0);
                Path log = work.resolve(id + ".log");
                byId.put(
                        id,
                        build.server(
                                id,
                                work.resolve(id),
                                log,
                                httpPort,
                                raftPort,
                                "--peers",
                                peers,
                                "--compact-entries",
                                "100",
                                "--compact-tail",
                                "20"));
            }
        });
    }

    private record Step(String id, Build build, boolean isWiped) {}

    /** Runs the upgrade, and returns the violations. */
    List<String> run(boolean isPlain) throws IOException, InterruptedException {
        for (String id : IDS) {
            server(released, id).start();
            running.put(id, server(released, id));
        }
        for (String id : IDS) {
            awaitCaughtUp(id);
        }
        List<String> violations = new ArrayList<>();
        HeldLock held = isPlain ? null : new HeldLock(List.copyOf(running.values()));
        Build.compactLogs(List.copyOf(running.values()));
        LargeHistory history = isPlain ? null : new LargeHistory(server(released, "n1"));
        violations.addAll(writeAndReplay(history));
        try (Load load = Load.start(List.copyOf(running.values()))) {
            for (String id : IDS) {
                replace(id, released, false, load);
            }
            replace("n1", current, true, load);
            List<ServerProcess> mixed = List.copyOf(running.values());
            Build.await("n1 leads", () -> ClusterExchanges.transferLeadership(server(current, "n1"), mixed));
            if (commandVersion() >= CommandVersions.UNRECORDED_VALUES) {
                violations.add("the command version has risen beyond the released servers");
            }
            List<Step> steps = List.of(
                    new Step("n2", current, false),
                    new Step("n2", released, true),
                    new Step("n2", current, false),
                    new Step("n1", released, false),
                    new Step("n1", current, false),
                    // With history on, upgrading the last server raises the command version.
                    new Step("n3", current, false));
            for (Step step : steps) {
                replace(step.id(), step.build(), step.isWiped(), load);
                if (held != null) {
                    held.verify();
                }
                violations.addAll(writeAndReplay(history));
            }
            violations.addAll(HistoryCheck.run(List.copyOf(running.values())));
            Build.await("history raises the version", () -> commandVersion() == CommandVersions.UNRECORDED_VALUES);
            violations.addAll(writeAndReplay(history));
            if (history != null) {
                // History now omits large values. One server gets such changes in a snapshot, and must replay them.
                violations.addAll(writeAndReplay(history));
                replace("n2", current, true, load);
                violations.addAll(writeAndReplay(history));
            }
            load.stop();
            Build.await("the cluster has a UUID", () -> {
                noteClusterUuids();
                return !clusterUuids.isEmpty();
            });
            if (held != null) {
                held.release();
                System.out.println("a lease and a lock were held throughout, and the lock then passed to its waiter");
            }
            for (String id : IDS) {
                awaitCaughtUp(id);
                load.check(server(current, id));
                Map<String, String> status = http.status(server(current, id).http());
                if (!"0".equals(status.get("setAsideStores")) || "0".equals(status.get("comparedIndex"))) {
                    violations.add(id + " diverged, or its state was never compared: " + status);
                }
            }
            violations.addAll(load.violations());
            if (clusterUuids.size() != 1) {
                violations.add("the cluster must have one UUID, but had " + clusterUuids);
            }
            System.out.println(load.acknowledged() + " writes were acknowledged");
        }
        released.restore(HistoryCheck.backup(server(current, "n1"), current, work), work, "--long-revisions");
        return violations;
    }

    List<String> endpoints() {
        return running.values().stream().map(server -> server.http().toString()).toList();
    }

    private int commandVersion() {
        return Integer.parseInt(http.status(server(current, "n1").http()).getOrDefault("commandVersion", "0"));
    }

    private List<String> writeAndReplay(@Nullable LargeHistory history) throws IOException, InterruptedException {
        return history == null ? List.of() : history.writeAndReplay(List.copyOf(running.values()));
    }

    private ServerProcess server(Build build, String id) {
        Map<String, ServerProcess> byId = servers.getOrDefault(build, Map.of());
        ServerProcess server = byId.get(id);
        if (server == null) {
            throw new IllegalArgumentException(id + " of " + build);
        }
        return server;
    }

    /** Restarts a server with the given build, waits until writes resume, and prints the longest gap between them. */
    private void replace(String id, Build build, boolean isWiped, Load load) throws IOException, InterruptedException {
        load.takeGapMillis();
        ServerProcess before = running.getOrDefault(id, server(build, id));
        boolean wasLeader = "leader".equals(http.status(before.http()).get("role"));
        long membership = membershipRevision(before);
        int exit = before.terminate();
        if (isWiped) {
            Directories.delete(work.resolve(id));
        }
        ServerProcess after = server(build, id);
        running.put(id, after);
        Build.start(after);
        if (isWiped) {
            // A wiped server becomes a learner first. Until it knows that, it still lists itself as a voter.
            Build.await(id + " sees its demotion", () -> membershipRevision(after) > membership);
        }
        awaitCaughtUp(id);
        long acknowledged = load.acknowledged();
        Build.await("writes resume", () -> load.acknowledged() > acknowledged);
        long gap = load.takeGapMillis();
        noteClusterUuids();
        System.out.println(id + (wasLeader ? ", the leader," : "") + " exited with " + exit + " and is " + build.name()
                + " now" + (isWiped ? ", resynced from entry " + firstIndex(after) : "") + "; no write for " + gap
                + " ms at most");
    }

    private void noteClusterUuids() {
        running.values().stream()
                .map(server -> String.valueOf(http.status(server.http()).get("clusterUuid")))
                .filter(uuid -> !uuid.equals("null"))
                .forEach(clusterUuids::add);
    }

    private static long membershipRevision(ServerProcess server) throws IOException, InterruptedException {
        Exchange cluster = Exchange.of("GET /v1/cluster", "").sendTo(server);
        return Long.parseLong(cluster.field("membershipRevision"));
    }

    /** Returns the first log index, which is above 1 after a snapshot. */
    private String firstIndex(ServerProcess server) {
        return http.status(server.http()).getOrDefault("firstLogIndex", "?");
    }

    /** Waits until the cluster tolerates a failure again, as an operator must before restarting the next server. */
    private void awaitCaughtUp(String id) throws IOException, InterruptedException {
        ServerProcess server = running.getOrDefault(id, server(released, id));
        Build.await(server + " is ready", () -> {
            if (!server.isAlive()) {
                throw new AssertionError(server + " exited with code " + server.awaitExit());
            }
            return http.isReady(server.http());
        });
        List<Exchange> request = List.of(Exchange.of("GET /v1/cluster", ""));
        Build.await("all are voters", () -> {
            String cluster = Exchange.replay(request, server).get(0).responseBody();
            return cluster.contains("\"failureTolerance\":1") && !cluster.contains("\"learner\"");
        });
    }

    @Override
    public void close() {
        for (ServerProcess server : running.values()) {
            if (server.isAlive()) {
                server.kill();
            }
        }
    }
}
