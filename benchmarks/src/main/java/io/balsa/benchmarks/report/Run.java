package io.balsa.benchmarks.report;

import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.load.LoadResult;

/**
 * One measured run.
 *
 * @param round the round's number, counted from 1
 * @param keys the number of keys that the workload used
 * @param offeredPerSecond the rate of an open loop, or 0 for a closed loop
 * @param servers the total resource usage of all servers during the run
 * @param generator the resource usage of the load generator during the run
 * @param generatorCompilerSeconds the part of its CPU time that went to JIT compilation
 */
public record Run(
        String system,
        int round,
        String workload,
        int clients,
        int nodes,
        long keys,
        int valueBytes,
        double offeredPerSecond,
        LoadResult result,
        Usage servers,
        Usage generator,
        double generatorCompilerSeconds) {
    private static final double OPERATIONS = 10_000;

    /** Returns the parameters of this run, without its round. */
    public Case of() {
        return new Case(system, workload, clients, nodes, keys, valueBytes, offeredPerSecond);
    }

    /** Returns the CPU seconds of all servers per 10,000 completed operations, or NaN if there were none. */
    public double serverCpuPer10k() {
        return per(OPERATIONS, servers.cpuSeconds());
    }

    public double generatorCpuPer10k() {
        return per(OPERATIONS, generator.cpuSeconds());
    }

    public double generatorCompilerCpuPer10k() {
        return per(OPERATIONS, generatorCompilerSeconds);
    }

    /** Returns the bytes that all servers wrote to disk per completed operation. */
    public double writtenBytesPerOperation() {
        return per(1, (double) servers.writtenBytes());
    }

    private double per(double operations, double amount) {
        return result.answered() == 0 ? Double.NaN : amount / result.answered() * operations;
    }

    /** A combination of parameters that is measured once in every round. */
    public record Case(
            String system,
            String workload,
            int clients,
            int nodes,
            long keys,
            int valueBytes,
            double offeredPerSecond) {}
}
