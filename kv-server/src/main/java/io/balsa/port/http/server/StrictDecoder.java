package io.balsa.port.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.Http1ServerConfig;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Extends the Vert.x request decoder. It rejects folded header lines (RFC 9112, 5.2), which allow request smuggling
 * past a proxy, and TLS handshakes, in which the decoder might wait forever for a line end. It also reduces an absolute
 * URL to its path, and reports a request's progress to {@link ConnectionTimeouts}. Owned by the connection's event
 * loop.
 */
final class StrictDecoder extends VertxCodec.RequestDecoder {
    private static final byte LF = '\n';

    private final ConnectionTimeouts times;
    private final LongSupplier clockMillis;
    private final BooleanSupplier admitsLongLines;

    private boolean inBody;
    /** Whether the current request has a folded header line. */
    private boolean folded;
    /** Whether the last header byte so far ended a line. */
    private boolean atLineStart;

    /** @param admitsLongLines whether there is memory for a line that is longer than any header; if not, the connection is closed */
    StrictDecoder(
            Http1ServerConfig config,
            ConnectionTimeouts times,
            LongSupplier clockMillis,
            BooleanSupplier admitsLongLines) {
        super(config);
        this.times = times;
        this.clockMillis = clockMillis;
        this.admitsLongLines = admitsLongLines;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf buffer, List<Object> out) throws Exception {
        int before = out.size();
        int start = buffer.readerIndex();
        boolean header = !inBody;
        if (header && buffer.getByte(start) == WrongScheme.HANDSHAKE) {
            buffer.skipBytes(buffer.readableBytes());
            out.add(WrongScheme.request());
            times.arrived(clockMillis.getAsLong());
            return;
        }
        if (header && startsWithLongLine(buffer) && !admitsLongLines.getAsBoolean()) {
            buffer.skipBytes(buffer.readableBytes());
            var unused = context.close();
            return;
        }
        super.decode(context, buffer, out);
        if (header) {
            scan(buffer, start, buffer.readerIndex());
        }
        boolean ended = false;
        for (int i = before; i < out.size(); i++) {
            ended |= observe(out.get(i));
        }
        if (ended) {
            times.arrived(clockMillis.getAsLong());
        } else {
            times.arriving(inBody, clockMillis.getAsLong());
        }
    }

    private static boolean startsWithLongLine(ByteBuf buffer) {
        return buffer.readableBytes() > Limits.HEADER_BYTES_MAX && buffer.bytesBefore(Limits.HEADER_BYTES_MAX, LF) < 0;
    }

    /** Validates and normalizes a decoded part of a request, and returns whether it was the last part. */
    private boolean observe(Object decoded) {
        if (decoded instanceof HttpMessage message) {
            inBody = true;
            if (folded && message.decoderResult().isSuccess()) {
                message.setDecoderResult(DecoderResult.failure(new IllegalArgumentException(
                        "folded header lines are not supported; put each header on one line")));
            }
            folded = false;
            atLineStart = false;
            if (message instanceof HttpRequest request) {
                request.setUri(RequestTarget.pathOf(request.uri()));
                MethodOverride.apply(request);
            }
        }
        if (decoded instanceof LastHttpContent) {
            inBody = false;
            return true;
        }
        return false;
    }

    /** Looks for a line that starts with a space or tab. The decoder consumes headers in complete lines. */
    private void scan(ByteBuf buffer, int start, int end) {
        int lineStart = start;
        if (atLineStart && lineStart < end) {
            folded |= isBlank(buffer.getByte(lineStart));
        }
        while (lineStart < end) {
            int feed = buffer.indexOf(lineStart, end, LF);
            if (feed < 0) {
                atLineStart = false;
                return;
            }
            lineStart = feed + 1;
            if (lineStart < end) {
                folded |= isBlank(buffer.getByte(lineStart));
            }
        }
        atLineStart = end > start || atLineStart;
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }
}
