package io.balsa.port.http.server;

import io.balsa.base.platform.VertxInternals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ByteProcessor;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Surrounds Vert.x's decoder, to see what its API does not reveal: a request's progress, the length of its lines, folded
 * header lines (RFC 9112, 5.2), which allow request smuggling past a proxy, and a TLS handshake on a plain port. A
 * request with such a defect reaches Vert.x as an invalid one. Owned by the connection's event loop.
 */
final class RequestFilter extends ChannelInboundHandlerAdapter {
    /** The first byte of a TLS handshake record (RFC 8446, 5.1). No HTTP request starts with it. */
    private static final byte HANDSHAKE = 22;

    /** Replaces a handshake, in which the decoder might wait forever for the end of a line. */
    private static final byte[] ANY_REQUEST = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private static final int BLANK_LINE_BYTES = 2;

    private final Connection connection;

    private boolean isFirstRead = true;
    private boolean inBody;
    /** The rest of the body or of its current chunk, which needs no scanning. */
    private long bodyBytesLeft;
    /** Reads the sizes in a chunked body; null elsewhere, and after the last chunk. */
    private @Nullable ChunkSize chunkSize;

    private boolean hasRequestLine;
    /** The bytes of the current line that have arrived. */
    private int lineBytes;

    private @Nullable Refused defect;
    private boolean isWrongScheme;

    RequestFilter(Connection connection) {
        this.connection = connection;
    }

    void addTo(Channel channel) {
        String decoder = channel.pipeline().context(HttpRequestDecoder.class).name();
        channel.pipeline().addBefore(decoder, null, this);
        VertxInternals.addBeforeVertx(channel, new Decoded());
    }

    /** Returns whether the headers of a request have arrived, but not all of its body. */
    boolean isInBody() {
        return inBody;
    }

    /** Rejects the first request, because the client has not used TLS. */
    void rejectPlaintext() {
        rejectScheme(
                "this port speaks HTTPS: use https:// instead of http://",
                " sent plain HTTP to an HTTPS port; the client must use https://");
    }

    private void rejectScheme(String detail, String logged) {
        connection.warn(logged);
        isWrongScheme = true;
        defect = new Refused(Problem.badRequest(detail));
    }

    /** Passes the bytes on in parts that never span the start or the end of a head, so that it scans only heads. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (isFirstRead && bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
            // From a response in plain text, TLS libraries recognize the mistake.
            rejectScheme(
                    "this port uses plain HTTP: use http:// instead of https://",
                    " attempted TLS on a plain HTTP port; use http:// in the client, or start this server with"
                            + " --tls-cert and --tls-key");
            bytes.clear().writeBytes(ANY_REQUEST);
        }
        isFirstRead = false;
        try {
            while (bytes.isReadable()) {
                int part = nextPart(bytes);
                if (part < 0) {
                    connection.abort();
                    return;
                }
                connection.timeouts.receiving();
                context.fireChannelRead(bytes.readRetainedSlice(part));
            }
        } finally {
            bytes.release();
        }
    }

    private int nextPart(ByteBuf bytes) {
        if (bodyBytesLeft > 0) {
            int part = (int) Math.min(bodyBytesLeft, bytes.readableBytes());
            bodyBytesLeft -= part;
            return part;
        }
        if (chunkSize == null) {
            return scan(bytes);
        }
        int lineFeed = bytes.forEachByte(chunkSize);
        if (lineFeed < 0) {
            return bytes.readableBytes();
        }
        bodyBytesLeft = chunkSize.bytes == 0 ? 0 : chunkSize.bytes + BLANK_LINE_BYTES;
        chunkSize = chunkSize.bytes == 0 ? null : new ChunkSize();
        return lineFeed + 1 - bytes.readerIndex();
    }

    /**
     * Returns the number of bytes up to the next blank line, which ends both a head and a chunked body. Returns -1 for a
     * line that is longer than any header, if the server has no memory for it.
     */
    private int scan(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            if (hasRequestLine && lineBytes == 0 && (bytes.getByte(at) == ' ' || bytes.getByte(at) == '\t')) {
                defect = new Refused(
                        Problem.malformed("folded header lines are not supported; put each header on one line"));
            }
            int lineFeed = bytes.indexOf(at, bytes.writerIndex(), (byte) '\n');
            int end = lineFeed < 0 ? bytes.writerIndex() : lineFeed + 1;
            int length = lineBytes + end - at;
            if (!inBody && length > Limits.HEADER_BYTES_MAX && !connection.budget.tryEnlarge()) {
                return -1;
            }
            lineBytes = lineFeed < 0 ? length : 0;
            at = end;
            if (length <= BLANK_LINE_BYTES) {
                break;
            }
            hasRequestLine |= !inBody && lineFeed >= 0;
        }
        return at - bytes.readerIndex();
    }

    /** Reads the line before a chunk, up to its line feed. The decoder rejects an invalid one. */
    private static final class ChunkSize implements ByteProcessor {
        long bytes;
        private boolean hasDigit;
        private boolean isComplete;

        @Override
        public boolean process(byte next) {
            if (!isComplete && HexFormat.isHexDigit(next)) {
                bytes = Math.min(Integer.MAX_VALUE, 16 * bytes + HexFormat.fromHexDigit(next));
                hasDigit = true;
            } else {
                isComplete = hasDigit;
            }
            return next != '\n';
        }
    }

    /** Receives the decoder's messages while {@link RequestFilter#channelRead} passes it a part. */
    private final class Decoded extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request) {
                beginRequest(request);
            } else if (message instanceof LastHttpContent) {
                inBody = false;
                bodyBytesLeft = 0;
                chunkSize = null;
                connection.timeouts.requestReceived();
            }
            context.fireChannelRead(message);
            connection.limitReading();
        }

        private void beginRequest(HttpRequest request) {
            inBody = true;
            hasRequestLine = false;
            connection.timeouts.headReceived();
            connection.requestDecoded();
            HttpVersion version = request.protocolVersion();
            if (!isWrongScheme
                    && (version.majorVersion() != 1 || !version.protocolName().equals("HTTP"))) {
                defect = new Refused(Problem.of(
                        Problem.VERSION_NOT_SUPPORTED, "this server supports HTTP/1.1 and HTTP/1.0, not " + version));
            }
            // Vert.x serves only these two objects. Later minor versions are treated as 1.1 (RFC 9110, 2.5).
            request.setProtocolVersion(
                    version.equals(HttpVersion.HTTP_1_0) ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1);
            boolean isDecoded = request.decoderResult().isSuccess();
            if (isDecoded && HttpUtil.isTransferEncodingChunked(request)) {
                chunkSize = new ChunkSize();
            } else if (isDecoded) {
                bodyBytesLeft = HttpUtil.getContentLength(request, 0L);
            }
            if (defect != null && (isDecoded || isWrongScheme)) {
                request.setDecoderResult(DecoderResult.failure(defect));
            }
            // Vert.x does not find these options in a list, such as "TE, close".
            if (!HttpUtil.isKeepAlive(request)) {
                request.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            } else if (version.equals(HttpVersion.HTTP_1_0)) {
                request.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                connection.inputEnded();
            }
            context.fireUserEventTriggered(event);
        }
    }
}
