package io.balsa.node;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which clients and operators access a server's Raft loop. It is thread-safe and never blocks.
 *
 * <p>Each {@code reply} callback is invoked exactly once and must not block. It runs on the Raft thread, on the
 * calling thread if the request is rejected immediately, or on that of the {@link StallGuard}.
 */
public interface Node {
    /** The maximum number of requests that may wait for locks. Further requests are rejected as busy. */
    int LOCK_WAITS_MAX = 10_000;

    /** How long after its end a lock wait fails if the Raft thread, which alone knows the result, is blocked. */
    long LOCK_WAIT_GRACE_MILLIS = 1_500;

    /** Replicates a command and applies it. */
    void write(WriteRequest request, Consumer<WriteResult> reply);

    /**
     * Submits a command as a {@link WriteRequest} without a {@code since} revision. Implementations override only the
     * overload that takes the request.
     */
    default void write(ByteBuffer command, long timeoutMillis, Consumer<WriteResult> reply) {
        write(new WriteRequest(command, WriteRequest.NO_SINCE, timeoutMillis), reply);
    }

    /** Serves a read on the leader or a follower. Fails with {@link Refusal#TIMEOUT} after {@code timeoutMillis}. */
    void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply);

    /**
     * Waits until the lock queue entry with the given lease acquires its lock or is removed. The result is a
     * {@code QueryResult.QueueEntry}, which shows the entry as still waiting if {@code timeoutMillis} passed first. The
     * request is rejected if this server is not the leader or loses leadership.
     */
    void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply);

    /**
     * Transfers leadership to {@code target} or, if that is null, to the most up-to-date follower.
     *
     * @param reply receives whether the transfer has started, which requires that this server is the leader and has an
     *     eligible target. The transfer then completes within an election timeout or is abandoned
     */
    void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply);

    /**
     * Changes the cluster membership. Only the leader accepts this request.
     *
     * @param expectedRevision the revision that the current membership must have, or
     *     {@link MembershipChange#ANY_REVISION}
     * @param timeoutMillis the time after which the result is {@link ChangeResult.Unknown}
     */
    void change(MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply);

    /**
     * Runs {@code submissions}, and passes their requests to the Raft loop as one input, so that they share a turn. They
     * must not wait for a result.
     */
    default void submitTogether(Runnable submissions) {
        submissions.run();
    }

    /** Returns the server's status as of the last tick. */
    NodeStatus status();

    /** Returns the users and permissions as of the last entry that this server has applied. */
    Access access();

    /** Returns whether this node forwards requests to the leader while it is a follower. */
    default boolean forwards() {
        return false;
    }
}
