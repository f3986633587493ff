package io.balsa.port.http.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;

/**
 * Lets the chunks that a stream writes in one pass of the event loop share a flush. Netty's
 * {@code FlushConsolidationHandler} also flushes during a write, which would call the stream's source reentrantly, and
 * let a fast client occupy the loop.
 */
final class DeferredFlush extends ChannelOutboundHandlerAdapter {
    private boolean isScheduled;

    @Override
    public void flush(ChannelHandlerContext context) {
        if (!isScheduled) {
            isScheduled = true;
            context.executor().execute(() -> {
                isScheduled = false;
                context.flush();
            });
        }
    }
}
