package io.balsa.tools.faults;

import io.balsa.process.Ports;
import io.balsa.process.SlowDisk;
import io.balsa.testkit.FailureMonitor;
import io.balsa.testkit.History;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.KvHttp.Item;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** Three servers, each on its own {@link LoopDisk}, and the {@link History} of the writes sent to them. */
final class Cluster implements AutoCloseable {
    private static final long AWAIT_NANOS_MAX = 90_000_000_000L;

    private final Map<ServerProcess, LoopDisk> disks = new LinkedHashMap<>();
    private final Map<ServerProcess, Path> logs = new LinkedHashMap<>();
    private final Map<ServerProcess, FailureMonitor> monitors = new LinkedHashMap<>();
    private final Map<ServerProcess, List<String>> expectedFailures = new LinkedHashMap<>();
    private final List<ServerProcess> damaged = new ArrayList<>();
    private final KvHttp kv = new KvHttp();
    private final History history = new History();

    /**
     * Starts a cluster and waits for a leader.
     *
     * @param work the directory for the disk images
     * @param logs the directory for the servers' output
     * @param java the command that runs {@code balsa}
     */
    static Cluster start(Path work, Path logs, List<String> java, List<Cluster> opened)
            throws IOException, InterruptedException {
        Cluster cluster = new Cluster();
        opened.add(cluster); // Register first, so that a partial start is cleaned up too.
        Map<String, Integer> ports = new TreeMap<>();
        for (String id : List.of("n1", "n2", "n3")) {
            ports.put(id, Ports.free());
        }
        String peers = ports.entrySet().stream()
                .map(peer -> peer.getKey() + "=127.0.0.1:" + peer.getValue())
                .collect(Collectors.joining(","));
        Files.createDirectories(logs);
        for (String id : ports.keySet()) {
            cluster.add(id, LoopDisk.create(work, id), ports.get(id), peers, java, logs.resolve(id + ".log"));
        }
        cluster.startAll();
        cluster.awaitLeader(cluster.servers());
        return cluster;
    }

    private void add(String id, LoopDisk disk, int raftPort, String peers, List<String> java, Path log)
            throws IOException {
        int httpPort = Ports.free();
        List<String> arguments = List.of(
                "--id",
                id,
                "--data-dir",
                disk.data().toString(),
                "--http",
                "127.0.0.1:" + httpPort,
                "--raft",
                "127.0.0.1:" + raftPort,
                "--peers",
                peers,
                "--cluster-id",
                "faults",
                "--log-map-gb",
                "2",
                "--state-map-gb",
                "2");
        Files.deleteIfExists(log);
        ServerProcess server = new ServerProcess(id, httpPort, java, arguments, log);
        disks.put(server, disk);
        logs.put(server, log);
        monitors.put(server, new FailureMonitor(server));
    }

    /** Waits for a condition, and throws {@link AssertionError} on timeout. */
    static void await(String what, Callable<Boolean> condition) throws InterruptedException {
        if (!becomesTrue(AWAIT_NANOS_MAX, condition)) {
            throw new AssertionError("timed out waiting for: " + what);
        }
    }

    static boolean becomesTrue(long nanosMax, Callable<Boolean> condition) throws InterruptedException {
        long end = System.nanoTime() + nanosMax;
        try {
            while (!condition.call()) {
                if (System.nanoTime() - end > 0) {
                    return false;
                }
                Thread.sleep(5);
            }
            return true;
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }

    KvHttp kv() {
        return kv;
    }

    History history() {
        return history;
    }

    List<ServerProcess> servers() {
        return List.copyOf(disks.keySet());
    }

    List<ServerProcess> othersThan(ServerProcess server) {
        return servers().stream().filter(other -> other != server).toList();
    }

    LoopDisk disk(ServerProcess server) {
        return Objects.requireNonNull(disks.get(server));
    }

    /** Returns a handle that can delay the server's flushes. Its control file is not on the server's disk. */
    SlowDisk slowDisk(ServerProcess server) {
        return new SlowDisk(Objects.requireNonNull(logs.get(server)).resolveSibling(server.id() + ".delay"));
    }

    /** Returns the server's output across all of its restarts. */
    String log(ServerProcess server) throws IOException {
        return Files.readString(Objects.requireNonNull(logs.get(server)));
    }

    /** Accepts the failures of this server that contain one of the texts, until the end of the scenario. */
    void expectFailures(ServerProcess server, List<String> texts) {
        expectedFailures.put(server, texts);
    }

    /** Accepts this server's reports of corruption from now on, because it may detect damage in a later scenario. */
    void expectCorruption(ServerProcess server) {
        damaged.add(server);
    }

    /** Records each unexpected exit or logged error since the last check as a violation. */
    private void checkFailures() throws IOException {
        for (ServerProcess server : servers()) {
            List<String> expected = new ArrayList<>(expectedFailures.getOrDefault(server, List.of()));
            expected.add(FailureMonitor.LOW_SPACE); // Quarantined stores can also fill these small disks.
            if (damaged.contains(server)) {
                expected.addAll(FailureMonitor.CORRUPTION);
            }
            for (String failure : monitor(server).poll(expected)) {
                history.violation(server + " failed: " + failure);
            }
        }
    }

    /** Checks for failures, and cancels {@link #expectFailures}. */
    void endScenario() throws IOException {
        checkFailures();
        expectedFailures.clear();
    }

    /** Cuts the power of the servers' disks, and sends them SIGKILL. */
    void cutPower(List<ServerProcess> targets) throws IOException, InterruptedException {
        checkFailures();
        LoopDisk.cutPower(targets.stream().map(this::disk).toList());
        targets.forEach(ServerProcess::killAsync);
    }

    /** Waits for the servers to exit after {@link #cutPower}, and mounts their disks again. */
    void restorePower(List<ServerProcess> targets) throws IOException, InterruptedException {
        for (ServerProcess server : targets) {
            server.awaitExit();
            monitor(server).skip(); // Unlike in a real power cut, it has briefly outlived its disk.
            disk(server).restorePower();
        }
    }

    private FailureMonitor monitor(ServerProcess server) {
        return Objects.requireNonNull(monitors.get(server));
    }

    /** Starts all stopped servers, and waits until every server is ready. */
    void startAll() throws IOException, InterruptedException {
        start(servers());
    }

    /** Starts the given servers if they are stopped, and waits until they are ready. */
    void start(List<ServerProcess> targets) throws IOException, InterruptedException {
        for (ServerProcess server : targets) {
            if (!server.isAlive()) {
                server.start();
            }
        }
        for (ServerProcess server : targets) {
            await(server + " is ready", () -> {
                if (!server.isAlive()) {
                    throw new AssertionError(server + " exited with code " + server.awaitExit());
                }
                return kv.isReady(server.http());
            });
        }
    }

    /** Waits until one of the given servers reports the leader role, and returns it. */
    ServerProcess awaitLeader(List<ServerProcess> among) throws InterruptedException {
        List<ServerProcess> found = new ArrayList<>();
        await("a leader among " + among, () -> {
            for (ServerProcess server : among) {
                if (server.isAlive() && "leader".equals(kv.status(server.http()).get("role"))) {
                    found.add(server);
                    return true;
                }
            }
            return false;
        });
        return found.get(0);
    }

    ServerProcess awaitLeader() throws InterruptedException {
        return awaitLeader(servers());
    }

    /** Returns the server's last log index, or -1 if it does not respond. */
    long lastLogIndex(ServerProcess server) {
        return Long.parseLong(kv.status(server.http()).getOrDefault("lastLogIndex", "-1"));
    }

    /** Checks each server's data against the history and against the other servers. The load must be stopped. */
    void verify(List<ServerProcess> targets) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 5; attempt++) {
            String before = awaitConvergence(targets);
            Map<ServerProcess, Map<String, Item>> contents = new LinkedHashMap<>();
            for (ServerProcess server : targets) {
                contents.put(server, kv.listAll(server.http(), History.PREFIX, "stale"));
            }
            // A write that timed out may still commit while the servers are being read.
            if (before.equals(awaitConvergence(targets))) {
                contents.forEach((server, content) -> history.check(server.id(), content));
                Map<String, Item> first = contents.values().iterator().next();
                contents.forEach((server, content) -> {
                    if (!content.equals(first)) {
                        history.violation(server.id() + " has different data from "
                                + targets.get(0).id());
                    }
                });
                return;
            }
        }
        throw new AssertionError("the log keeps growing although the load has stopped");
    }

    /** Waits until the servers have applied the same complete log, and returns their applied index and revision. */
    private String awaitConvergence(List<ServerProcess> targets) throws InterruptedException {
        List<String> last = new ArrayList<>();
        await("the same log applied by " + targets, () -> {
            last.clear();
            for (ServerProcess server : targets) {
                if (!server.isAlive()) {
                    throw new AssertionError(server + " exited with code " + server.awaitExit());
                }
                Map<String, String> status = kv.status(server.http());
                String applied = status.get("lastApplied");
                if (applied == null || !applied.equals(status.get("lastLogIndex"))) {
                    return false;
                }
                last.add(applied + " " + status.get("revision"));
            }
            return last.stream().distinct().count() == 1;
        });
        return last.get(0);
    }

    /** Kills all servers and removes their disks. Continues after a failure, and throws the last one. */
    @Override
    public synchronized void close() throws IOException {
        IOException failure = null;
        for (Map.Entry<ServerProcess, LoopDisk> each : disks.entrySet()) {
            try {
                each.getValue().thaw(); // A process that waits for a frozen disk cannot be killed.
            } catch (IOException failed) {
                failure = failed;
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
            if (each.getKey().isAlive()) {
                each.getKey().killAsync();
            }
        }
        for (Map.Entry<ServerProcess, LoopDisk> each : disks.entrySet()) {
            try {
                if (each.getKey().isAlive()) {
                    each.getKey().awaitExit();
                }
                each.getValue().close();
            } catch (IOException failed) {
                failure = failed;
            }
        }
        disks.clear();
        if (failure != null) {
            throw failure;
        }
    }
}
