package io.balsa.client.internal.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;

/** Performs the TLS handshake on a new channel, within the connect timeout. Confined to the event loop. */
final class TlsHandshake {
    private final Channel channel;
    private final SSLEngine engine;
    private final UnaryOperator<Throwable> explained;
    private final long endNanos;
    private boolean hasFailed;

    /** @param explained gives failures their words */
    TlsHandshake(Channel channel, SSLEngine engine, int connectMillisMax, UnaryOperator<Throwable> explained) {
        this.channel = channel;
        this.engine = engine;
        this.explained = explained;
        this.endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(connectMillisMax);
    }

    /** Begins when {@code connected} has succeeded; what it returns says what came of both. The channel is closed after a failure. */
    Future<Channel> after(Future<?> connected) {
        Promise<Channel> usable = channel.eventLoop().newPromise();
        connected.addListener(end -> {
            if (end.isSuccess()) {
                begin(usable);
            } else {
                usable.setFailure(end.cause());
            }
        });
        return usable;
    }

    private void begin(Promise<Channel> usable) {
        SslHandler tls = new SslHandler(engine);
        long left = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
        tls.setHandshakeTimeoutMillis(Math.max(1, left)); // 0 would be for ever.
        tls.handshakeFuture().addListener(end -> {
            if (end.isSuccess()) {
                usable.setSuccess(channel);
            } else {
                hasFailed = true;
                var unused = channel.close();
                usable.setFailure(explained.apply(end.cause()));
            }
        });
        channel.pipeline().addFirst(tls, new Failures());
    }

    /** Passes failures on in words. That of the handshake itself is told by its future, and Netty would log it here. */
    private final class Failures extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (hasFailed) {
                return;
            }
            Throwable why = explained.apply(cause);
            // A request may be on its way by now. With TLS 1.3 a server says only now that it refuses the client's
            // certificate; nothing else
            // proves that nobody has read the request.
            boolean isUnread = why instanceof TlsException refused && refused.isAboutOwnCertificate();
            context.fireExceptionCaught(isUnread ? why : new IOException(why.getMessage(), cause));
        }
    }
}
