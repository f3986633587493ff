package io.balsa.port.http.batch;

import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.support.Write;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link Batch} and its result. The Raft thread sets the result, and the event loop reads it after
 * the batch has completed.
 */
final class BatchOperation {
    /** Null for a read or a rejected operation. */
    final @Nullable Write write;
    /** The encoded command of a write, with its fencing token, idempotency key and write ID. */
    final @Nullable ByteBuffer command;
    /** The key of a read. */
    final @Nullable Key key;
    /** The {@code ifMatch} condition of a read. The status is 412 if it fails. */
    final Precondition condition;
    /** The {@code ifNoneMatch} condition of a read. The status is 304 if it matches. */
    final @Nullable Precondition ifNoneMatch;

    /** The error of an operation that has no result from the node. */
    @Nullable
    Problem problem;

    @Nullable
    WriteResult writeResult;

    @Nullable
    ReadResult readResult;

    private BatchOperation(
            @Nullable Write write,
            @Nullable ByteBuffer command,
            @Nullable Key key,
            Precondition condition,
            @Nullable Precondition ifNoneMatch) {
        this.write = write;
        this.command = command;
        this.key = key;
        this.condition = condition;
        this.ifNoneMatch = ifNoneMatch;
    }

    static BatchOperation write(Write write, ByteBuffer command) {
        return new BatchOperation(write, command, null, Precondition.NONE, null);
    }

    static BatchOperation read(Key key, Precondition condition, @Nullable Precondition ifNoneMatch) {
        return new BatchOperation(null, null, key, condition, ifNoneMatch);
    }

    /** Creates an invalid operation, which is not submitted to the node. */
    static BatchOperation refused(Problem problem) {
        BatchOperation refused = new BatchOperation(null, null, null, Precondition.NONE, null);
        refused.problem = problem;
        return refused;
    }

    boolean isRenewal() {
        return write != null && write.isRenewal();
    }

    boolean isWrite() {
        return write != null;
    }

    boolean hasIdempotencyKey() {
        return command != null && CommandCodec.idempotencyKey(command) != null;
    }

    /** Returns whether a retry cannot apply this write twice. */
    boolean isRepeatable() {
        return write != null
                && (write.isIdempotent()
                        || hasIdempotencyKey()
                        || CommandCodec.hasWriteId(Objects.requireNonNull(command)));
    }
}
