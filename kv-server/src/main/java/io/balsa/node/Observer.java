package io.balsa.node;

import io.balsa.raft.Divergence;
import io.balsa.raft.EntryId;
import io.balsa.raft.Membership;
import io.balsa.raft.Transition;
import io.balsa.raft.Vote;

/** Observes the Raft loop for metrics and logging. Methods are called on the Raft thread and must not block. */
public interface Observer {
    Observer NONE = new Observer() {};

    /** Called after each iteration of the Raft loop, with its duration and the number of inputs that it processed. */
    default void turn(long nanos, int inputs) {}

    /** Called at the start of each iteration of the Raft loop, with the current monotonic time. */
    default void turnBegins(long nowNanos) {}

    /** Called when a write is applied, with the time since this server proposed it. */
    default void applied(long nanos) {}

    default void writeRefused(Refusal reason) {}

    default void writeUncertain(Uncertainty reason) {}

    /** Called when a read is served, with the time that it waited on this server. */
    default void readServed(Consistency consistency, long nanos) {}

    default void readRefused(Refusal reason) {}

    /** Called when a snapshot has replaced the state and the log, with the time that this blocked the Raft thread. */
    default void snapshotInstalled(EntryId lastIncluded, long nanos) {}

    default void transition(Transition transition) {}

    default void vote(Vote vote) {}

    /** Called when an AppendEntries message arrives from the current leader, at most once per loop iteration. */
    default void heardFromLeader(long term) {}

    /** Called after a durable write to the log, with its duration. */
    default void committed(long nanos) {}

    /** Called on the leader when it finds that servers have different state hashes at the same log index. */
    default void statesDiffer(Divergence found) {}

    /** Called when the initial membership or a changed one takes effect on this server. */
    default void membership(Membership membership) {}

    /** Called when the log is compacted for lack of space, although a follower still needs the entries. */
    default void neededEntriesCompacted(long logBytes) {}
}
