package io.balsa.port.http.batch;

import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Problem;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link Batch} and its result. The Raft thread sets the result, and the event loop reads it after
 * the batch has completed.
 */
final class BatchOperation {
    /** A value of the lease field: the key gets a dedicated lease, whose ID is the revision of the write. */
    static final long OWN_LEASE = -1;

    /** The encoded command of a write; null for a read or a rejected operation. */
    final @Nullable ByteBuffer command;
    /** The key; null for a lease renewal or a rejected operation. */
    final @Nullable Key key;
    /** The {@code ifMatch} condition of a read. The status is 412 if it fails. */
    final Precondition condition;
    /** The {@code ifNoneMatch} condition of a read. The status is 304 if it matches. */
    final @Nullable Precondition ifNoneMatch;
    /** Whether a retry cannot apply the write twice. */
    final boolean idempotent;
    /** The lease of the written key, {@link #OWN_LEASE}, or 0 for none. */
    final long lease;

    /** The error of an operation that has no result from the node. */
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
            @Nullable Precondition ifNoneMatch,
            boolean idempotent,
            long lease,
            @Nullable Problem problem) {
        this.command = command;
        this.key = key;
        this.condition = condition;
        this.ifNoneMatch = ifNoneMatch;
        this.idempotent = idempotent;
        this.lease = lease;
        this.problem = problem;
    }

    static BatchOperation write(@Nullable Key key, ByteBuffer command, boolean idempotent, long lease) {
        return new BatchOperation(command, key, Precondition.NONE, null, idempotent, lease, null);
    }

    static BatchOperation read(Key key, Precondition condition, @Nullable Precondition ifNoneMatch) {
        return new BatchOperation(null, key, condition, ifNoneMatch, false, 0, null);
    }

    /** Creates an invalid operation, which is not submitted to the node. */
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
