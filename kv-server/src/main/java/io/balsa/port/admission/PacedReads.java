package io.balsa.port.admission;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/**
 * Makes the expensive reads of a connection wait for a time slice of the {@link LoopPacer}: the first, which sets up
 * the protocol, and each one after a large read. The waiting bytes stay in the socket, not in the heap. It works below
 * the HTTP codec, so it also covers the bodies of rejected requests. Owned by the connection's event loop.
 */
public final class PacedReads extends ChannelDuplexHandler {
    private final LoopPacer pacer;
    private int readBytes;

    /** The task that waits in the pacer's queue. */
    private @Nullable Runnable resume;

    public PacedReads(LoopPacer pacer) {
        this.pacer = pacer;
    }

    /** Returns whether the connection is waiting for a time slice. */
    public boolean isPaused() {
        return resume != null;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        pauseIfBusy(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
            readBytes += bytes.readableBytes();
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (readBytes >= LoopPacer.SMALL_BODY_BYTES && resume == null) {
            pauseIfBusy(context);
        }
        readBytes = 0;
        context.fireChannelReadComplete();
    }

    private void pauseIfBusy(ChannelHandlerContext context) {
        Runnable task = () -> {
            resume = null;
            context.channel().config().setAutoRead(true);
        };
        if (pacer.pauses(task)) {
            resume = task;
            context.channel().config().setAutoRead(false);
        }
    }

    /** Drops the request while paused. HTTP/2's codec asks for more input after every read. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (resume == null) {
            context.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (resume != null) {
            pacer.cancel(resume);
        }
        context.fireChannelInactive();
    }
}
