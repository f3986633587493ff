package io.balsa.port.http.server;

import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.admission.SharedBodies;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;

/**
 * Writes encoded responses in slices, only as fast as the socket accepts them. Otherwise TLS would encrypt a large body
 * all at once, and a body that many responses share would be copied in full for each slow client. Queued responses that
 * are not shared count against the {@link ResponseMemory}.
 *
 * <p>This handler is added to a connection at its first large response, or when its client falls behind. Owned by the
 * connection's event loop.
 */
final class PacedWrites extends ChannelDuplexHandler {
    private static final int SLICE_BYTES = 64 << 10;

    /** The estimated cost of each buffer's objects and unused capacity. */
    private static final int BUFFER_OVERHEAD_BYTES = 512;

    private record Pending(ByteBuf bytes, ChannelPromise promise, int countedBytes) {}

    private final ResponseMemory memory;

    private final ArrayDeque<Pending> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long progressNanos = System.nanoTime();
    private long bytesAfterSharedBody;
    private long countedBytes;
    private boolean draining;

    PacedWrites(ResponseMemory memory) {
        this.memory = memory;
    }

    long queuedBytes() {
        return queuedBytes;
    }

    /** Returns whether the queued responses, not counting shared bodies, exceed one write slice. */
    boolean hasBacklog() {
        return countedBytes > SLICE_BYTES;
    }

    /**
     * Returns whether part of a {@link SharedBodies shared body} is still unsent, either in this queue or in the
     * channel's outbound buffer.
     */
    boolean holdsSharedBody(Channel channel) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent != null && queuedBytes + unsent.totalPendingWriteBytes() > bytesAfterSharedBody;
    }

    /** Returns the time since the socket last accepted data. */
    long stalledMillis() {
        return (System.nanoTime() - progressNanos) / 1_000_000;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        int counted = SharedBodies.isShared(bytes) ? 0 : bytes.readableBytes() + BUFFER_OVERHEAD_BYTES;
        queue.add(new Pending(bytes, promise, counted));
        count(counted);
        queuedBytes += bytes.readableBytes();
        bytesAfterSharedBody = SharedBodies.isShared(bytes) ? 0 : bytesAfterSharedBody + bytes.readableBytes();
        drain(context);
    }

    /** Disconnects a client that leaves small responses unread while the memory is exhausted. */
    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        if (hasBacklog() && !context.channel().isWritable() && memory.isExhausted()) {
            var _ = context.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable() && !queue.isEmpty()) {
            drain(context);
            // This event may come from within a flush, which is not reentrant.
            context.executor().execute(context::flush);
        }
        context.fireChannelWritabilityChanged();
    }

    private void drain(ChannelHandlerContext context) {
        if (draining) {
            return;
        }
        draining = true;
        while (!queue.isEmpty() && context.channel().isWritable()) {
            progressNanos = System.nanoTime();
            ByteBuf first = queue.getFirst().bytes();
            queuedBytes -= Math.min(first.readableBytes(), SLICE_BYTES);
            if (first.readableBytes() > SLICE_BYTES) {
                var _ = context.write(first.readRetainedSlice(SLICE_BYTES), context.voidPromise());
            } else {
                count(-queue.getFirst().countedBytes());
                var _ = context.write(first, queue.removeFirst().promise());
            }
        }
        draining = false;
    }

    /** Frees the queued responses. Netty calls this when the connection has closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        for (Pending pending = queue.poll(); pending != null; pending = queue.poll()) {
            pending.bytes().release();
            if (!pending.promise().isVoid()) {
                pending.promise().tryFailure(new ClosedChannelException());
            }
        }
        queuedBytes = 0;
        count(-countedBytes);
    }

    private void count(long bytes) {
        countedBytes += bytes;
        memory.addUnsent(bytes);
    }
}
