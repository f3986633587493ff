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

/**
 * Performs the TLS handshake on a new channel. A caller waits only for the connect timeout, but the handshake continues,
 * so that a later caller can use it. Confined to the event loop.
 */
final class TlsHandshake {
    /** Slightly less than the five seconds after which a server abandons a handshake. */
    private static final long STALLED_MILLIS = 4_000;

    private final Channel channel;
    private final SSLEngine engine;
    private final UnaryOperator<Throwable> explained;
    private final Promise<Channel> usable;
    private final long startNanos = System.nanoTime();
    private final long millisMax;
    private boolean isUnused;

    /** Creates a handshake that converts its failures into descriptive exceptions with {@code explained}. */
    TlsHandshake(Channel channel, SSLEngine engine, int connectMillisMax, UnaryOperator<Throwable> explained) {
        this.channel = channel;
        this.engine = engine;
        this.explained = explained;
        this.usable = channel.eventLoop().newPromise();
        this.millisMax = Math.max(connectMillisMax, STALLED_MILLIS);
    }

    Channel channel() {
        return channel;
    }

    boolean hasSucceeded() {
        return usable.isSuccess();
    }

    /** Returns the channel of a late handshake to the caller that takes it over. */
    Channel claim() {
        isUnused = false;
        return channel;
    }

    /** Returns the time since the channel began to connect. */
    long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    /** Starts the handshake on the connected channel, which is closed if it fails. */
    void begin() {
        SslHandler tls = new SslHandler(engine);
        tls.setHandshakeTimeoutMillis(Math.max(1, millisMax - ageMillis())); // 0 would disable the timeout.
        tls.handshakeFuture().addListener(end -> {
            if (end.isSuccess() && !hasStalled()) {
                usable.setSuccess(channel);
            } else {
                var _ = channel.close();
                usable.setFailure(end.isSuccess() ? timedOut() : explained.apply(end.cause()));
            }
        });
        channel.pipeline().addFirst(tls, new Failures());
    }

    /** Completes {@code result} with the outcome. If that takes too long, runs {@code onLate} and fails the result. */
    void await(Promise<Channel> result, long waitMillis, Runnable onLate) {
        Future<?> timeout = channel.eventLoop()
                .schedule(
                        () -> {
                            isUnused = true;
                            onLate.run();
                            var _ = result.tryFailure(timedOut());
                        },
                        waitMillis,
                        TimeUnit.MILLISECONDS);
        usable.addListener(end -> {
            timeout.cancel(false);
            var _ = end.isSuccess() ? result.trySuccess(channel) : result.tryFailure(end.cause());
        });
    }

    private static IOException timedOut() {
        return new IOException("the TLS handshake timed out");
    }

    /**
     * Returns whether the server may have abandoned the handshake. The timeout cannot fire while the event loop is busy,
     * as in a new JVM on a loaded machine. TLS 1.3 then reports success, and a write would get an unknown outcome.
     */
    private boolean hasStalled() {
        return ageMillis() > millisMax;
    }

    /**
     * Adds descriptions to TLS errors after the handshake. Drops the handshake's own error, which its future already
     * reports and which Netty would otherwise log, and the errors of a channel that nobody uses.
     */
    private final class Failures extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!hasSucceeded()) {
                return;
            }
            if (isUnused) {
                var _ = channel.close();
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
