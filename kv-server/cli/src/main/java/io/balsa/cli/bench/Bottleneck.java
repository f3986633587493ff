package io.balsa.cli.bench;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The bottleneck that limited throughput. */
enum Bottleneck {
    RATE("none. The cluster sustained the requested rate"),
    THIS_MACHINE("the CPU of this machine, which was saturated by the benchmark or by other processes"),
    LEADER("the leader, where operations are queuing. More clients would not increase throughput"),
    FLUSH("disk flushes. More clients would share each flush and increase throughput"),
    NETWORK("network latency. More clients would increase throughput"),
    UNKNOWN("could not be determined");

    /** The CPU load of this machine above which the measured latencies include waiting for a processor. */
    private static final double CPU_SATURATED = 0.9;

    /** Operations count as queued if their latency under load exceeds the idle latency by this factor. */
    private static final int QUEUED_FACTOR = 3;

    private static final double RATE_SUSTAINED = 0.98;

    final String description;

    Bottleneck(String description) {
        this.description = description;
    }

    /**
     * Determines the bottleneck.
     *
     * @param cpu the CPU load of this machine from 0 to 1, or negative if unknown
     * @param achievedRateFraction the achieved fraction of the requested rate, or 0 if no rate was requested
     * @param medianNanos the median latency under load
     */
    static Bottleneck of(
            Workload workload,
            @Nullable IdleLatencies idleLatencies,
            double cpu,
            double achievedRateFraction,
            long medianNanos) {
        if (achievedRateFraction >= RATE_SUSTAINED) {
            return RATE;
        }
        if (cpu >= CPU_SATURATED) {
            return THIS_MACHINE;
        }
        if (idleLatencies == null) {
            return UNKNOWN;
        }
        boolean writes = workload != Workload.GETS;
        if (medianNanos > QUEUED_FACTOR * (writes ? idleLatencies.put() : idleLatencies.get())) {
            return LEADER;
        }
        return writes && idleLatencies.flush() > idleLatencies.toLeader() + idleLatencies.betweenServers()
                ? FLUSH
                : NETWORK;
    }

    /** Returns the name used in JSON output, such as {@code this-machine}. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
