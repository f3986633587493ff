package io.balsa.peer.forward;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.raft.NodeId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A forwarded {@link Node#awaitLock}. Its numeric {@code argument()} is the lease ID, and its body is one byte for
 * the {@link LockWait}.
 */
final class LockWaitCall extends Call<ReadResult> {
    private static final int REFUSED = 1;
    private static final int SERVED = 2;

    private final long lease;
    private final LockWait wait;

    LockWaitCall(long lease, LockWait wait, long timeoutMillis, Consumer<ReadResult> reply) {
        super(LOCK_WAIT, timeoutMillis, reply);
        this.lease = lease;
        this.wait = wait;
    }

    @Override
    long argument() {
        return lease;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // The enum documents that its ordinals are sent.
    ByteBuffer body() {
        return ByteBuffer.wrap(new byte[] {(byte) wait.ordinal()});
    }

    @SuppressWarnings("EnumOrdinal") // As above.
    static LockWait readKind(DataInputStream in) throws IOException {
        int ordinal = in.readUnsignedByte();
        if (ordinal >= LockWait.values().length) {
            throw new IOException("unknown kind of lock wait: " + ordinal);
        }
        return LockWait.values()[ordinal];
    }

    /**
     * Reserves no memory for the result. A lock wait would hold its reservation for a long time, and so could block the
     * forwarding of lease renewals. The memory is bounded by {@link Node#LOCK_WAITS_MAX} instead.
     */
    @Override
    Cost cost() {
        return new Cost(Traffic.URGENT, 0);
    }

    @Override
    void runOn(Node node, long timeoutMillis, Consumer<ReadResult> then) {
        node.awaitLock(lease, wait, timeoutMillis, then);
    }

    static byte[] encode(ReadResult result) {
        return Fields.encode(out -> {
            if (result instanceof ReadResult.Refused refused) {
                Fields.writeHead(out, REFUSED, refused.leader(), refused.term());
                out.writeUTF(refused.reason().name());
            } else if (result instanceof ReadResult.Served served) {
                Fields.writeHead(out, SERVED, served.leader(), served.term());
                write(out, (QueryResult.QueueEntry) served.result());
            }
        });
    }

    private static void write(DataOutputStream out, QueryResult.QueueEntry queueEntry) throws IOException {
        out.writeLong(queueEntry.revision());
        out.writeLong(queueEntry.ttlMillis());
        out.writeLong(queueEntry.remainingMillis());
        Holder holder = queueEntry.holder();
        out.writeBoolean(holder != null);
        if (holder != null) {
            Fields.writeBytes(out, ByteBuffer.wrap(holder.name().toBytes()));
            out.writeLong(holder.fence());
            Fields.writeBytes(out, holder.value());
            out.writeLong(holder.ttlMillis());
            out.writeLong(holder.remainingMillis());
        }
    }

    @Override
    ReadResult decode(byte[] result) {
        return Fields.decode(result, in -> {
            int form = in.readByte();
            NodeId leader = Fields.nodeId(in.readInt());
            long term = in.readLong();
            if (form == REFUSED) {
                return new ReadResult.Refused(Refusal.valueOf(in.readUTF()), leader, term);
            }
            QueryResult queueEntry = new QueryResult.QueueEntry(
                    in.readLong(), lease, in.readLong(), in.readLong(), in.readBoolean() ? readHolder(in) : null);
            return new ReadResult.Served(queueEntry, Consistency.LINEARIZABLE, leader, term);
        });
    }

    private static Holder readHolder(DataInputStream in) throws IOException {
        return new Holder(
                Key.of(Fields.readBytes(in)),
                in.readLong(),
                ByteBuffer.wrap(Fields.readBytes(in)).asReadOnlyBuffer(),
                in.readLong(),
                in.readLong(),
                List.of(),
                null);
    }

    @Override
    @Nullable
    Refusal refusal(ReadResult result) {
        return result instanceof ReadResult.Refused refused ? refused.reason() : null;
    }

    @Override
    public ReadResult notApplied(Refusal reason, @Nullable NodeId leader, long term) {
        return new ReadResult.Refused(reason, leader, term);
    }
}
