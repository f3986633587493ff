package io.balsa.cli.bench;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The bottleneck that limited throughput. */
enum Limit {
    RATE("none. The cluster sustained the requested rate"),
    THIS_MACHINE("the CPU of this machine, which was saturated by the benchmark or by other processes"),
    LEADER("the leader, where operations are queuing. More clients would not increase throughput"),
    FLUSH("disk flushes. More clients would share each flush and increase throughput"),
    NETWORK("network latency. More clients would increase throughput"),
    UNKNOWN("could not be determined");

    /** The CPU load of this machine above which the measured latencies include waiting for a processor. */
    private static final double BUSY = 0.9;

    /** Operations count as queued if their latency under load exceeds the idle latency by this factor. */
    private static final int QUEUED = 3;

    private static final double RATE_KEPT = 0.98;

    final String meaning;

    Limit(String meaning) {
        this.meaning = meaning;
    }

    /**
     * Determines the bottleneck.
     *
     * @param cpu the CPU load of this machine from 0 to 1, or negative if unknown
     * @param keptOfRate the achieved fraction of the requested rate, or 0 if no rate was requested
     * @param medianNanos the median latency under load
     */
    static Limit of(Workload workload, @Nullable Steps alone, double cpu, double keptOfRate, long medianNanos) {
        if (keptOfRate >= RATE_KEPT) {
            return RATE;
        }
        if (cpu >= BUSY) {
            return THIS_MACHINE;
        }
        if (alone == null) {
            return UNKNOWN;
        }
        boolean writes = workload != Workload.GETS;
        if (medianNanos > QUEUED * (writes ? alone.put() : alone.get())) {
            return LEADER;
        }
        return writes && alone.flush() > alone.toLeader() + alone.betweenServers() ? FLUSH : NETWORK;
    }

    /** Returns the name used in JSON output, such as {@code this-machine}. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
