package io.balsa.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Distinguishes TLS from plaintext by a connection's first byte, then replaces itself with the matching handlers. */
final class TlsDetector extends ChannelDuplexHandler {
    /** The type of a TLS record that begins a handshake (RFC 8446, 5.1). */
    static final int HANDSHAKE = 22;

    private final TlsPort port;
    private final List<String> protocols;
    private final IntConsumer rejectPlaintext;
    private long sinceNanos = System.nanoTime();
    private @Nullable Future<?> handshakeTimeout;

    TlsDetector(TlsPort port, List<String> protocols, IntConsumer rejectPlaintext) {
        this.protocols = protocols;
        this.port = port;
        this.rejectPlaintext = rejectPlaintext;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            startTimeout(context);
        }
    }

    /** The time for which the server has left a connection unread is not the client's delay. */
    @Override
    public void read(ChannelHandlerContext context) {
        startTimeout(context);
        context.read();
    }

    /** Starts the handshake timeout if TLS is required. Otherwise only the port's own idle limits apply. */
    private void startTimeout(ChannelHandlerContext context) {
        if (!port.isOptional() && handshakeTimeout == null) {
            sinceNanos = System.nanoTime();
            handshakeTimeout = context.executor()
                    .schedule(
                            () -> {
                                var _ = context.close();
                            },
                            TlsPort.HANDSHAKE_MILLIS_MAX,
                            TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (handshakeTimeout != null) {
            handshakeTimeout.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        byte first = bytes.getByte(bytes.readerIndex());
        if (first == HANDSHAKE) {
            long waitedMillis = port.isOptional() ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
            context.pipeline()
                    .replace(this, TlsPort.HANDLER, port.serverHandler(context.channel(), protocols, waitedMillis));
        } else {
            context.pipeline().remove(this);
            port.countPlaintext();
            if (!port.isOptional()) {
                rejectPlaintext.accept(first);
            }
        }
        context.fireChannelRead(message);
    }
}
