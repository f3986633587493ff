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
    /** Slightly less than the five seconds after which a server abandons a handshake. */
    private static final long STALLED_MILLIS = 4_000;

    private final Channel channel;
    private final SSLEngine engine;
    private final UnaryOperator<Throwable> explained;
    private final long endNanos;
    private final long stalledAtNanos;
    private boolean hasFailed;

    /** Creates a handshake that converts its failures into descriptive exceptions with {@code explained}. */
    TlsHandshake(Channel channel, SSLEngine engine, int connectMillisMax, UnaryOperator<Throwable> explained) {
        this.channel = channel;
        this.engine = engine;
        this.explained = explained;
        this.endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(connectMillisMax);
        this.stalledAtNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.max(connectMillisMax, STALLED_MILLIS));
    }

    /**
     * Starts the handshake once {@code connected} succeeds. The result fails, and the channel is closed, if either step
     * fails.
     */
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
        tls.setHandshakeTimeoutMillis(Math.max(1, left)); // 0 would disable the timeout.
        tls.handshakeFuture().addListener(end -> {
            if (end.isSuccess() && !hasStalled()) {
                usable.setSuccess(channel);
            } else {
                hasFailed = true;
                var _ = channel.close();
                usable.setFailure(explained.apply(
                        end.isSuccess() ? new IOException("the TLS handshake timed out") : end.cause()));
            }
        });
        channel.pipeline().addFirst(tls, new Failures());
    }

    /**
     * Returns whether the server may have abandoned the handshake. The timeout cannot fire while the event loop is busy,
     * as in a new JVM on a loaded machine. TLS 1.3 then reports success, and a write would get an unknown outcome.
     */
    private boolean hasStalled() {
        return System.nanoTime() - stalledAtNanos > 0;
    }

    /**
     * Adds descriptions to TLS errors after the handshake. Drops the handshake's own error, which its future already
     * reports and which Netty would otherwise log.
     */
    private final class Failures extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (hasFailed) {
                return;
            }
            Throwable why = explained.apply(cause);
            // After the handshake, a failure normally means that the server may have read the request. A rejected
            // client certificate is different: TLS 1.3 reports it after the handshake, but the server has not read the
            // request.
            boolean isUnread = why instanceof TlsException refused && refused.isAboutOwnCertificate();
            context.fireExceptionCaught(isUnread ? why : new IOException(why.getMessage(), cause));
        }
    }
}
