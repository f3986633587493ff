package io.balsa.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.impl.headers.Http1xHeaders;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import io.vertx.core.http.impl.http1.VertxHttpResponseEncoder;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;

/**
 * Every use that this package makes of Vert.x' internal classes. Vert.x may change them in any release without a word.
 *
 * <p>At an upgrade of Vert.x, check that
 *
 * <ul>
 *   <li>this file compiles;
 *   <li>the pipeline of a new socket still ends with one handler of Vert.x, which takes {@code channelInactive} as the end of
 *       the connection ({@code ConnectionMigrationTest});
 *   <li>the decoder still refuses what {@code ProtocolTest} and {@code MalformedHttpTest} send;
 *   <li>{@code HttpBenchmark} is no slower. The codecs and headers are here for their speed; Netty's {@code HttpRequestDecoder},
 *       {@code HttpResponseEncoder} and {@code DefaultHttpHeaders} can replace them.
 * </ul>
 */
final class VertxInternals {
    private VertxInternals() {}

    /** Returns the handler that Vert.x has put at the end of the socket's pipeline. */
    static ChannelHandlerContext lastHandler(NetSocket socket) {
        return ((NetSocketInternal) socket).channelHandlerContext();
    }

    /** Runs {@code handler} immediately as a task of {@code context}. Must be called on that context's event loop. */
    static <T> void dispatch(Context context, T argument, Handler<T> handler) {
        ((ContextInternal) context).dispatch(argument, handler);
    }

    /** Registers a deregistered channel with the event loop of {@code context}. */
    static ChannelFuture register(Context context, Channel channel) {
        return ((ContextInternal) context).nettyEventLoop().register(channel);
    }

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

    static ByteBuf bytesOf(Buffer buffer) {
        return ((BufferInternal) buffer).getByteBuf();
    }

    static class RequestDecoder extends VertxHttpRequestDecoder {
        RequestDecoder(Http1ServerConfig config) {
            super(config);
        }
    }
}
