package io.balsa.base.platform;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.impl.buffer.VertxByteBufAllocator;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * The uses of Vert.x's internal API that the three ports share. Vert.x may change them in any release, so each method
 * states what it assumes. Only {@code etcd.server.VertxHttp} has further ones.
 */
public final class VertxInternals {
    private VertxInternals() {}

    public static Channel channel(NetSocket socket) {
        return ((NetSocketInternal) socket).channelHandlerContext().channel();
    }

    /** Returns the channel. For HTTP/1.1, its pipeline has a decoder and an encoder that extend Netty's. */
    public static Channel channel(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    /** Adds a handler directly before Vert.x's own, which is the last one of the pipeline. */
    public static void addBeforeVertx(Channel channel, ChannelHandler handler) {
        channel.pipeline().addBefore("handler", null, handler);
    }

    /** Passes each read to {@code reader} as a {@link ByteBuf}, which it must release, instead of as a copy. */
    public static void onMessage(NetSocket socket, Handler<Object> reader) {
        ((NetSocketInternal) socket).messageHandler(reader);
    }

    /** Wraps {@code bytes} without a copy. Writing the buffer does not release them. */
    public static Buffer buffer(ByteBuf bytes) {
        return BufferInternal.buffer(bytes);
    }

    /** Returns a growable buffer that needs no release. */
    public static ByteBuf heapBuffer(int capacity) {
        return VertxByteBufAllocator.DEFAULT.heapBuffer(capacity);
    }

    /** Returns the event loop of {@code context}, which also serves the sockets that are opened there. */
    public static EventLoop eventLoop(Context context) {
        return ((ContextInternal) context).nettyEventLoop();
    }

    /** Returns all event loops that serve connections. */
    public static EventLoopGroup eventLoops(Vertx vertx) {
        return ((VertxInternal) vertx).nettyEventLoopGroup();
    }

    /** Runs {@code handler} immediately as a task of {@code context}. Must be called on that context's event loop. */
    public static <T> void dispatch(Context context, T argument, Handler<T> handler) {
        ((ContextInternal) context).dispatch(argument, handler);
    }

    /** Returns a promise that calls its listeners on {@code context}. */
    public static <T> Promise<T> promise(Context context) {
        return ((ContextInternal) context).promise();
    }
}
