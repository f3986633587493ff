package io.balsa.node;

import java.util.function.LongSupplier;

/**
 * Limits what one turn does for clients, so that the next turn sends its heartbeats on time. The rest waits for later turns.
 *
 * @param work for each of proposing, applying, point reads and scans, as {@link io.balsa.kv.machine.KvStateMachine#work} counts it
 * @param queuedResultBytes the size of the results that were handed out and still wait to be encoded. They drain at the speed of
 *     the server's own threads, whatever clients do
 * @param queuedResultBytesMax at which applying pauses; reads pause at half of it, so that they do not hold back writes
 */
public record TurnBudget(long work, LongSupplier queuedResultBytes, long queuedResultBytesMax) {
    /** A few milliseconds. */
    public static final long WORK_DEFAULT = 4 << 20;

    public static final TurnBudget DEFAULT = of(WORK_DEFAULT);

    /** Returns a budget for callers that consume each result immediately. */
    public static TurnBudget of(long work) {
        return new TurnBudget(work, () -> 0, Long.MAX_VALUE);
    }

    boolean allowsReads() {
        return queuedResultBytes.getAsLong() < queuedResultBytesMax / 2;
    }

    boolean allowsApplying() {
        return queuedResultBytes.getAsLong() < queuedResultBytesMax;
    }
}
