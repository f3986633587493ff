package io.balsa.port.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.MultiMap;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.impl.headers.Http1xHeaders;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import io.vertx.core.http.impl.http1.VertxHttpResponseEncoder;

/**
 * Vert.x's internal HTTP/1.1 codec and headers, which are used for their speed. Netty's {@code HttpRequestDecoder},
 * {@code HttpResponseEncoder} and {@code DefaultHttpHeaders} can replace them.
 */
final class VertxCodec {
    private VertxCodec() {}

    static ChannelHandler responseEncoder() {
        return new VertxHttpResponseEncoder();
    }

    static MultiMap headers() {
        return Http1xHeaders.httpHeaders();
    }

    /** Builds a complete response. {@code headers} must come from {@link #headers}. */
    static FullHttpResponse response(HttpVersion version, int status, MultiMap headers, ByteBuf content) {
        return new DefaultFullHttpResponse(
                version, HttpResponseStatus.valueOf(status), content, (HttpHeaders) headers, EmptyHttpHeaders.INSTANCE);
    }

    static HttpResponse responseHead(HttpVersion version, int status, MultiMap headers) {
        return new DefaultHttpResponse(version, HttpResponseStatus.valueOf(status), (HttpHeaders) headers);
    }

    static class RequestDecoder extends VertxHttpRequestDecoder {
        RequestDecoder(Http1ServerConfig config) {
            super(config);
        }
    }
}
