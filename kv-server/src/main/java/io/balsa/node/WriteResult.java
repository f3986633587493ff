package io.balsa.node;

import io.balsa.kv.Outcome;
import io.balsa.raft.NodeId;
import org.jspecify.annotations.Nullable;

/** The result of a write: applied, definitely not applied, or unknown. */
public sealed interface WriteResult {
    /**
     * The write was committed and applied at {@code index} in {@code term}, although the state machine may have
     * rejected it. For a retry that returns the outcome of an earlier attempt, {@code index} is 0. A lease renewal may
     * complete before it is applied, with an earlier revision in its outcome.
     */
    record Applied(Outcome outcome, long index, long term) implements WriteResult {}

    /** The write was not applied and never will be. */
    record NotApplied(Refusal reason, @Nullable NodeId leader, long term) implements WriteResult {}

    /** The write may have been applied, or may still be. */
    record Unknown(Uncertainty reason, @Nullable NodeId leader, long term) implements WriteResult {}
}
