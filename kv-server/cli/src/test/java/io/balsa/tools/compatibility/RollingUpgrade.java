package io.balsa.tools.compatibility;

import io.balsa.kv.CommandVersions;
import io.balsa.testkit.Directories;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClusterExchanges;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.HistoryCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
    private final Path work;
    private final Build released;
    private final Build current;
    private final ProcessCluster cluster;
    private final List<ServerProcess> servers;
    private final ServerProcess n1;
    private final Set<String> clusterUuids = new TreeSet<>();

    RollingUpgrade(Build released, Build current, Path work) throws IOException {
        this.work = work;
        this.released = released;
        this.current = current;
        cluster = released.cluster(work)
                .options("--compact-entries", "100", "--compact-tail", "20")
                .build();
        servers = cluster.servers();
        n1 = cluster.server("n1");
    }

    private record Step(String id, Build build, boolean isWiped) {}

    /** Runs the upgrade, and returns the violations. */
    List<String> run(boolean isPlain) throws IOException, InterruptedException {
        cluster.startAll();
        servers.forEach(this::awaitCaughtUp);
        List<String> violations = new ArrayList<>();
        HeldLock held = isPlain ? null : new HeldLock(servers);
        Build.compactLogs(servers);
        LargeHistory history = isPlain ? null : new LargeHistory(n1);
        violations.addAll(writeAndReplay(history));
        try (Load load = Load.start(servers)) {
            for (ServerProcess server : servers) {
                replace(server.id(), released, false, load);
            }
            replace("n1", current, true, load);
            Wait.until("n1 leads", () -> ClusterExchanges.transferLeadership(n1, servers));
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
            violations.addAll(HistoryCheck.run(servers));
            Wait.until("history raises the version", () -> commandVersion() == CommandVersions.UNRECORDED_VALUES);
            violations.addAll(writeAndReplay(history));
            if (history != null) {
                // History now omits large values. One server gets such changes in a snapshot, and must replay them.
                violations.addAll(writeAndReplay(history));
                replace("n2", current, true, load);
                violations.addAll(writeAndReplay(history));
            }
            load.stop();
            Wait.until("the cluster has a UUID", () -> {
                noteClusterUuids();
                return !clusterUuids.isEmpty();
            });
            if (held != null) {
                held.release();
                System.out.println("a lease and a lock were held throughout, and the lock then passed to its waiter");
            }
            for (ServerProcess server : servers) {
                awaitCaughtUp(server);
                load.check(server);
                Map<String, String> status = cluster.status(server);
                if (!"0".equals(status.get("setAsideStores")) || "0".equals(status.get("comparedIndex"))) {
                    violations.add(server.id() + " diverged, or its state was never compared: " + status);
                }
            }
            violations.addAll(load.violations());
            if (clusterUuids.size() != 1) {
                violations.add("the cluster must have one UUID, but had " + clusterUuids);
            }
            System.out.println(load.acknowledged() + " writes were acknowledged");
        }
        released.restore(HistoryCheck.backup(n1, current, work), work, "--long-revisions");
        return violations;
    }

    List<String> endpoints() {
        return cluster.urls();
    }

    private int commandVersion() {
        return Integer.parseInt(cluster.status(n1).getOrDefault("commandVersion", "0"));
    }

    private List<String> writeAndReplay(@Nullable LargeHistory history) throws IOException, InterruptedException {
        return history == null ? List.of() : history.writeAndReplay(servers);
    }

    /** Restarts a server with the given build, waits until writes resume, and prints the longest gap between them. */
    private void replace(String id, Build build, boolean isWiped, Load load) throws IOException, InterruptedException {
        load.takeGapMillis();
        ServerProcess server = cluster.server(id);
        boolean wasLeader = "leader".equals(cluster.status(server).get("role"));
        long membership = membershipRevision(server);
        int exit = server.terminate();
        if (isWiped) {
            Directories.delete(cluster.dataOf(id));
        }
        server.useJava(build.java());
        cluster.start(List.of(server));
        if (isWiped) {
            // A wiped server becomes a learner first. Until it knows that, it still lists itself as a voter.
            Wait.until(id + " sees its demotion", () -> membershipRevision(server) > membership);
        }
        awaitCaughtUp(server);
        long acknowledged = load.acknowledged();
        Wait.until("writes resume", () -> load.acknowledged() > acknowledged);
        long gap = load.takeGapMillis();
        noteClusterUuids();
        System.out.println(id + (wasLeader ? ", the leader," : "") + " exited with " + exit + " and is " + build.name()
                + " now" + (isWiped ? ", resynced from entry " + firstIndex(server) : "") + "; no write for " + gap
                + " ms at most");
    }

    private void noteClusterUuids() {
        servers.stream()
                .map(server -> String.valueOf(cluster.status(server).get("clusterUuid")))
                .filter(uuid -> !uuid.equals("null"))
                .forEach(clusterUuids::add);
    }

    private static long membershipRevision(ServerProcess server) throws IOException, InterruptedException {
        Exchange health = Exchange.of("GET /v1/cluster", "").sendTo(server);
        return Long.parseLong(health.field("membershipRevision"));
    }

    /** Returns the first log index, which is above 1 after a snapshot. */
    private String firstIndex(ServerProcess server) {
        return cluster.status(server).getOrDefault("firstLogIndex", "?");
    }

    /** Waits until the cluster tolerates a failure again, as an operator must before restarting the next server. */
    private void awaitCaughtUp(ServerProcess server) {
        cluster.awaitReady(server);
        List<Exchange> request = List.of(Exchange.of("GET /v1/cluster", ""));
        Wait.until("all are voters", () -> {
            String health = Exchange.replay(request, server).getFirst().responseBody();
            return health.contains("\"failureTolerance\":1") && !health.contains("\"learner\"");
        });
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
