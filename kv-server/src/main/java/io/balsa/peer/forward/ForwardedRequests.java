package io.balsa.peer.forward;

import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Node;
import io.balsa.node.WriteRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The leader's end of one follower's connection. Requests enter the node exactly like local ones, and are never forwarded again. The
 * follower's {@link Lane lanes} bound the memory that they and their results take here.
 */
public final class ForwardedRequests implements Consumer<ByteBuffer> {
    private final Node node;
    private final Executor thread;

    // Guarded by this.
    private final FrameBuilder results;
    private boolean flushScheduled;

    /** Sends result frames to {@code follower}, which must copy them. */
    public ForwardedRequests(Node node, Executor thread, Consumer<ByteBuffer> follower) {
        this.node = node;
        this.thread = thread;
        this.results = new FrameBuilder(follower);
    }

    /** Starts the requests of a frame. Throws IllegalArgumentException or BufferUnderflowException if it is malformed. */
    @Override
    public void accept(ByteBuffer frame) {
        while (frame.hasRemaining()) {
            start(frame.getLong(), frame.get(), frame.getLong(), frame.getInt(), FrameBuilder.readBody(frame));
        }
    }

    private void start(long id, byte kind, long argument, int millis, byte[] body) {
        switch (kind) {
            case Call.WRITE ->
                node.write(
                        new WriteRequest(command(body), argument, millis),
                        result -> reply(id, WriteResultCodec.encode(result)));
            case Call.LOCK_WAIT ->
                node.awaitLock(
                        argument,
                        Fields.decode(body, LockWaitCall::readKind),
                        millis,
                        result -> reply(id, LockWaitCall.encode(result)));
            case Call.CHANGE ->
                node.change(
                        Fields.decode(body, ChangeCall::readChange),
                        argument,
                        millis,
                        result -> reply(id, ChangeCall.encode(result)));
            case Call.TRANSFER ->
                TransferCall.run(node, Fields.nodeId((int) argument), result -> reply(id, TransferCall.encode(result)));
            default -> throw new IllegalArgumentException("unknown forwarded request type " + kind);
        }
    }

    private static ByteBuffer command(byte[] body) {
        if (body.length == 0 || body.length > CommandCodec.COMMAND_BYTES_MAX) {
            throw new IllegalArgumentException("invalid forwarded command size: " + body.length + " bytes");
        }
        return ByteBuffer.wrap(body).asReadOnlyBuffer();
    }

    private synchronized void reply(long id, byte[] result) {
        results.reserve(FrameBuilder.RESULT_HEAD_BYTES + result.length)
                .putLong(id)
                .putInt(result.length)
                .put(result);
        if (!flushScheduled) {
            flushScheduled = true;
            thread.execute(this::flush);
        }
    }

    private synchronized void flush() {
        flushScheduled = false;
        results.flush();
    }
}
