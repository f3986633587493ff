package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.load.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The command-line settings of one comparison.
 *
 * @param rates the rates of additional open-loop runs, which use the largest client count
 * @param ratesOnly whether to skip the closed-loop runs, which would warm up the servers
 * @param everyCount whether workloads other than {@code put} run with every client count, or only the largest
 * @param settle additional warm-up before a cluster's first workload, for JIT compilation
 * @param work the directory for cluster data, on the disk to be measured
 * @param deadlineNanos the {@link System#nanoTime} after which no new run starts
 */
record Settings(
        List<MeasuredSystem> systems,
        List<Workload> workloads,
        List<Integer> clients,
        List<Double> rates,
        boolean ratesOnly,
        boolean everyCount,
        int valueBytes,
        long keys,
        List<Integer> nodes,
        Duration settle,
        Duration warmUp,
        Duration measured,
        int rounds,
        Path work,
        long deadlineNanos) {
    /** An operation that takes longer than this counts as failed. */
    static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(10);

    int mostClients() {
        return clients.stream().mapToInt(Integer::intValue).max().orElseThrow();
    }

    List<Integer> clientsFor(Workload workload) {
        if (ratesOnly) {
            return List.of();
        }
        return workload.name().equals("put") || workload.usesThreads() || everyCount ? clients : List.of(mostClients());
    }

    boolean outOfTime() {
        return System.nanoTime() - deadlineNanos > 0;
    }
}
