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

    /** Of the whole machine's processors: with more in use, whatever is measured here waits for its turn. */
    private static final double BUSY = 0.9;

    /** An operation under load that takes so many times as long as one alone has waited for others. */
    private static final int QUEUED = 3;

    private static final double RATE_KEPT = 0.98;

    final String meaning;

    Limit(String meaning) {
        this.meaning = meaning;
    }

    /**
     * @param cpu how much of this machine's processors was in use, 0 to 1; negative: unknown
     * @param keptOfRate how much of the rate was reached; 0: none was asked for
     * @param medianNanos of the operations under load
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

    /** For programs: {@code this-machine}. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
