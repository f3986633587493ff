package io.balsa.tools.faults;

import io.balsa.process.SlowDisk;
import io.balsa.testkit.FailureMonitor;
import io.balsa.testkit.History;
import io.balsa.testkit.KvHttp.Item;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ProcessCluster.Applied;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/** The cluster of the scenarios, with a {@link LoopDisk} for each server, the {@link History} of its writes, and their checks. */
final class Testbed implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofSeconds(90);

    private final Path work;
    private final ProcessCluster cluster;
    private final Map<String, LoopDisk> disks = new LinkedHashMap<>();
    private final Map<ServerProcess, FailureMonitor> monitors = new LinkedHashMap<>();
    private final Map<ServerProcess, List<String>> expectedFailures = new LinkedHashMap<>();
    private final List<ServerProcess> damaged = new ArrayList<>();
    private final History history = new History();

    /**
     * Configures the cluster without starting it.
     *
     * @param work the directory for the disk images
     * @param java the command that runs {@code balsa}
     */
    Testbed(String name, Path work, List<String> java) throws IOException {
        this.work = work;
        cluster = ProcessCluster.builder(name)
                .withTestOptions()
                .java(java)
                .data(id -> LoopDisk.data(work, id))
                .waitAtMost(WAIT_MAX)
                .build();
    }

    /** Mounts the disks, starts the servers, and waits for a leader. */
    void start() throws IOException, InterruptedException {
        for (ServerProcess server : cluster.servers()) {
            disks.put(server.id(), LoopDisk.create(work, server.id()));
            monitors.put(server, new FailureMonitor(server));
        }
        cluster.startAll();
        cluster.awaitLeader();
    }

    /** Waits for a condition, and throws {@link AssertionError} on timeout. */
    static void await(String what, Callable<Boolean> condition) {
        Wait.until(what, WAIT_MAX, condition);
    }

    ProcessCluster cluster() {
        return cluster;
    }

    History history() {
        return history;
    }

    LoopDisk disk(ServerProcess server) {
        return Objects.requireNonNull(disks.get(server.id()));
    }

    /** Returns a handle that can delay the server's flushes. Its control file is not on the server's disk. */
    SlowDisk slowDisk(ServerProcess server) {
        return new SlowDisk(work.resolve(server.id() + ".delay"));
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
        for (ServerProcess server : cluster.servers()) {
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

    /** Returns the server's last log index, or -1 if it does not respond. */
    long lastLogIndex(ServerProcess server) {
        return Long.parseLong(cluster.kv().status(server.http()).getOrDefault("lastLogIndex", "-1"));
    }

    /** Checks each server's data against the history and against the other servers. The load must be stopped. */
    void verify(List<ServerProcess> targets) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 5; attempt++) {
            Applied before = cluster.awaitConvergence(targets);
            Map<ServerProcess, Map<String, Item>> contents = new LinkedHashMap<>();
            for (ServerProcess server : targets) {
                contents.put(server, cluster.kv().listAll(server.http(), History.PREFIX, "stale"));
            }
            // A write that timed out may still commit while the servers are being read.
            if (before.equals(cluster.awaitConvergence(targets))) {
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

    /** Kills all servers and removes their disks. Continues after a failure, and throws the last one. */
    @Override
    public synchronized void close() throws IOException {
        IOException failure = null;
        for (LoopDisk disk : disks.values()) {
            try {
                disk.thaw(); // A process that waits for a frozen disk cannot be killed.
            } catch (IOException failed) {
                failure = failed;
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        cluster.close();
        for (LoopDisk disk : disks.values()) {
            try {
                disk.close();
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
