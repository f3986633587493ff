package io.balsa.peer.forward;

import io.balsa.node.Node;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A forwarded {@link Node#transferLeadership}. Its numeric {@code argument()} is the ID of the new leader, or 0 if the
 * current leader is to choose one.
 */
final class TransferCall extends Call<TransferResult> {
    private final @Nullable NodeId target;

    TransferCall(@Nullable NodeId target, long timeoutMillis, Consumer<TransferResult> reply) {
        super(TRANSFER, timeoutMillis, reply);
        this.target = target;
    }

    static void run(Node node, @Nullable NodeId target, Consumer<TransferResult> reply) {
        node.transferLeadership(
                target,
                begun -> reply.accept(
                        new TransferResult(begun, begun || node.status().isLeader() ? null : Refusal.NOT_LEADER)));
    }

    @Override
    long argument() {
        return target == null ? 0 : target.value();
    }

    @Override
    ByteBuffer body() {
        return ByteBuffer.allocate(0);
    }

    @Override
    void runOn(Node node, long timeoutMillis, Consumer<TransferResult> then) {
        run(node, target, then);
    }

    static byte[] encode(TransferResult result) {
        return Fields.encode(out -> {
            out.writeBoolean(result.mayHaveStarted());
            out.writeBoolean(result.refusal() != null);
        });
    }

    @Override
    TransferResult decode(byte[] result) {
        return Fields.decode(
                result, in -> new TransferResult(in.readBoolean(), in.readBoolean() ? Refusal.NOT_LEADER : null));
    }

    @Override
    @Nullable
    Refusal refusal(TransferResult result) {
        return result.refusal();
    }

    @Override
    public TransferResult notApplied(Refusal reason, @Nullable NodeId leader, long term) {
        return new TransferResult(false, reason);
    }

    @Override
    public TransferResult unknown(Uncertainty reason, @Nullable NodeId leader, long term) {
        return new TransferResult(true, null);
    }
}
