package io.balsa.node;

import java.util.function.LongSupplier;

/**
 * Limits the client work in one iteration of the Raft loop, so that heartbeats stay on time. The rest is deferred.
 *
 * @param work the separate limit for each of proposing, applying, point reads and scans, in the unit of
 *     {@link io.balsa.kv.machine.KvStateMachine#work}
 * @param queuedResultBytes supplies the size of the results that are still waiting to be encoded. Slow clients do not
 *     affect it, because the server's own threads drain them
 * @param queuedResultBytesMax the size of queued results at which applying pauses. Reads pause at half of it, so that
 *     they cannot block writes
 */
public record TurnBudget(long work, LongSupplier queuedResultBytes, long queuedResultBytesMax) {
    /** The default work limit per iteration of the Raft loop, which corresponds to a few milliseconds. */
    public static final long WORK_DEFAULT = 4 << 20;

    public static final TurnBudget DEFAULT = of(WORK_DEFAULT);

    /** Returns a budget with no limit on queued results, for callers that consume each result immediately. */
    public static TurnBudget of(long work) {
        return new TurnBudget(work, () -> 0, Long.MAX_VALUE);
    }

    public boolean allowsReads() {
        return queuedResultBytes.getAsLong() < queuedResultBytesMax / 2;
    }

    public boolean allowsApplying() {
        return queuedResultBytes.getAsLong() < queuedResultBytesMax;
    }
}
