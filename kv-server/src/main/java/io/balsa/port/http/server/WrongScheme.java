package io.balsa.port.http.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;

/** Signals that a client sent plain HTTP to an HTTPS port, or the reverse. */
final class WrongScheme extends Exception {
    /** The first byte of a TLS handshake record (RFC 8446, 5.1). No HTTP request starts with it. */
    static final int HANDSHAKE = 22;

    private static final long serialVersionUID = 1L;

    private final String logMessage;

    private WrongScheme(String message, String logMessage) {
        super(message, null, false, false);
        this.logMessage = logMessage;
    }

    private static WrongScheme plain() {
        return new WrongScheme(
                "this port speaks HTTPS: use https:// instead of http://",
                " sent plain HTTP to an HTTPS port; the client must use https://");
    }

    /**
     * Returns an invalid request that stands for a TLS handshake on a plain HTTP port. It gets a plaintext error
     * response, from which TLS libraries recognize the mistake.
     */
    static HttpRequest request() {
        HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        request.setDecoderResult(DecoderResult.failure(new WrongScheme(
                "this port uses plain HTTP: use http:// instead of https://",
                " attempted TLS on a plain HTTP port; use http:// in the client, or "
                        + "start this server with --tls-cert and --tls-key")));
        return request;
    }

    /** Returns the text to log after the client's host name. */
    String logMessage() {
        return logMessage;
    }

    /** Marks all requests of a plain HTTP connection to an HTTPS port as invalid. */
    static final class Marker extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request) {
                request.setDecoderResult(DecoderResult.failure(plain()));
            }
            context.fireChannelRead(message);
        }
    }
}
