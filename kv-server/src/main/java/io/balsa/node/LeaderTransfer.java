package io.balsa.node;

import io.balsa.raft.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Transfers leadership to another server on an operator's request. Thread-safe; never blocks. */
@FunctionalInterface
public interface LeaderTransfer {
    /**
     * Transfers leadership, and calls {@code reply} once, on any thread.
     *
     * @param target the new leader, or null for the most up-to-date server
     */
    void transfer(@Nullable NodeId target, long timeoutMillis, Consumer<Result> reply);

    /** The outcome of a transfer. */
    sealed interface Result {
        /** The transfer succeeded. */
        record Done(NodeId leader, long term) implements Result {}

        /** The transfer was not attempted. */
        record Refused(Refusal reason, @Nullable NodeId leader, long term) implements Result {}

        /** The transfer was not attempted, because the target is unknown or no server is eligible. */
        record NoTarget(String reason) implements Result {}

        /** The transfer was attempted, but no new leader was seen in time. */
        record TimedOut(@Nullable NodeId leader, long term) implements Result {}
    }
}
