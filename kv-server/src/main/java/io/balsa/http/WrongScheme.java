package io.balsa.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;

/** A client that begins with {@code http://} where {@code https://} is spoken, or the other way round. */
final class WrongScheme extends Exception {
    /** The type of a TLS record that begins a handshake (RFC 8446, 5.1): no request of HTTP begins with it. */
    static final int HANDSHAKE = 22;

    private static final long serialVersionUID = 1L;

    private final String told;

    private WrongScheme(String message, String told) {
        super(message, null, false, false);
        this.told = told;
    }

    private static WrongScheme plain() {
        return new WrongScheme(
                "this port speaks HTTPS: use https:// instead of http://",
                " sent plain HTTP to an HTTPS port; the client must use https://");
    }

    /** What stands for the TLS handshake of a client: its answer is plain text, which TLS libraries know how to name. */
    static HttpRequest request() {
        HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        request.setDecoderResult(DecoderResult.failure(new WrongScheme(
                "this port uses plain HTTP: use http:// instead of https://",
                " attempted TLS on a plain HTTP port; use http:// in the client, or "
                        + "start this server with --tls-cert and --tls-key")));
        return request;
    }

    /** For the log, behind the client's host. */
    String told() {
        return told;
    }

    /** Has all requests of a connection refused. */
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
