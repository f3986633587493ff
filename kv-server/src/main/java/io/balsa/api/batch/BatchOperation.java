package io.balsa.api.batch;

import io.balsa.http.Problem;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link Batch} and its result. The results are put in by the Raft thread, and read by the event
 * loop once the batch has come back to it.
 */
final class BatchOperation {
    /** The key has a lease of its own, which is called like the revision that writes it. */
    static final long OWN_LEASE = -1;

    /** What a write does; null for a read, and for what was refused. */
    final @Nullable ByteBuffer command;
    /** Null when the operation was refused, or is about a lease. */
    final @Nullable Key key;
    /** What the key of a read must be, else 412. */
    final Precondition condition;
    /** The caller of a read has what this holds for: 304. */
    final @Nullable Precondition known;
    /** A second attempt at the write cannot apply it twice. */
    final boolean repeatable;
    /** Of the key that it writes; 0: none. */
    final long lease;

    /** Why the operation has no result from the node. */
    @Nullable
    Problem problem;

    @Nullable
    WriteResult writeResult;

    @Nullable
    ReadResult readResult;

    private BatchOperation(
            @Nullable ByteBuffer command,
            @Nullable Key key,
            Precondition condition,
            @Nullable Precondition known,
            boolean repeatable,
            long lease,
            @Nullable Problem problem) {
        this.command = command;
        this.key = key;
        this.condition = condition;
        this.known = known;
        this.repeatable = repeatable;
        this.lease = lease;
        this.problem = problem;
    }

    /** A write, as {@code CommandCodec} encodes it. */
    static BatchOperation write(@Nullable Key key, ByteBuffer command, boolean repeatable, long lease) {
        return new BatchOperation(command, key, Precondition.NONE, null, repeatable, lease, null);
    }

    static BatchOperation read(Key key, Precondition condition, @Nullable Precondition known) {
        return new BatchOperation(null, key, condition, known, false, 0, null);
    }

    /** One that the node never sees. */
    static BatchOperation refused(Problem problem) {
        return new BatchOperation(null, null, Precondition.NONE, null, false, 0, problem);
    }

    boolean isRenewal() {
        return isWrite() && key == null;
    }

    boolean isWrite() {
        return command != null;
    }
}
