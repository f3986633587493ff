package io.balsa.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of one inbound handshake on other threads, and holds back the end of the client's input meanwhile.
 * {@link SslHandler} would discard a request that arrived with the handshake's last message. It would also wait for a
 * client that has left until the handshake times out. Thread-safe, because a connection may move to another event loop.
 */
final class HandshakeTasks extends ChannelInboundHandlerAdapter implements Executor {
    private final Channel channel;
    private final Executor threads;
    private int running;
    /** This handler's context, while it holds back the end of the input. */
    private @Nullable ChannelHandlerContext ended;

    HandshakeTasks(Channel channel, Executor threads) {
        this.channel = channel;
        this.threads = threads;
    }

    @Override
    public synchronized void execute(Runnable task) {
        running++;
        threads.execute(() -> {
            try {
                task.run();
            } finally {
                channel.eventLoop().execute(this::finished); // Follows the continuation that the task has queued.
            }
        });
    }

    private synchronized void finished() {
        running--;
        passOnEnd();
    }

    @Override
    public synchronized void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            ended = context;
            passOnEnd();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void passOnEnd() {
        ChannelHandlerContext context = ended;
        if (context == null || running > 0) {
            return;
        }
        ended = null;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null && tls.handshakeFuture().isSuccess()) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            var _ = context.close();
        }
    }
}
