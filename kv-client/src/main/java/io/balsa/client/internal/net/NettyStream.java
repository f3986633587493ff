package io.balsa.client.internal.net;

import io.balsa.client.internal.support.Scheduler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A streaming response on a dedicated connection. The socket is read only on demand, so unread data fills the socket
 * buffers and applies backpressure to the server. Its state is confined to the event loop.
 */
final class NettyStream extends ChannelInboundHandlerAdapter implements HttpTransport.Stream, Connector.Caller {
    private final HttpTransport.Request request;
    private final EventLoop loop;
    private final ConnectionPool connections;

    private @Nullable Channel channel;
    private @Nullable CompletableFuture<HttpTransport.Part> pendingRead;
    private Runnable cancelTimeout = () -> {};
    private @Nullable HttpResponse head;
    /** The bytes that have been received but not yet returned by a read. */
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private boolean isComplete;
    private @Nullable TransportException failure;

    NettyStream(HttpTransport.Request request, EventLoop loop, ConnectionPool connections) {
        this.connections = connections;
        this.request = request;
        this.loop = loop;
    }

    void start() {
        try {
            connections.connect(this);
        } catch (RejectedExecutionException closed) {
            // The event loop has shut down, so the first read will fail.
        }
    }

    @Override
    public CompletableFuture<HttpTransport.Part> read(Duration timeout, Scheduler clock) {
        CompletableFuture<HttpTransport.Part> next = new CompletableFuture<>();
        try {
            loop.execute(() -> startRead(next, timeout, clock));
        } catch (RejectedExecutionException closed) {
            next.completeExceptionally(new TransportException("closed", true, closed));
        }
        return next;
    }

    private void startRead(CompletableFuture<HttpTransport.Part> next, Duration timeout, Scheduler clock) {
        pendingRead = next;
        if (failure != null) {
            fail(failure);
            return;
        }
        cancelTimeout = clock.arm(
                timeout,
                () -> onLoop(() -> {
                    if (!next.isDone()) {
                        timedOut(timeout);
                    }
                }));
        continueRead();
    }

    @Override
    public void timeOut(Duration silence) {
        onLoop(() -> timedOut(silence));
    }

    private void timedOut(Duration timeout) {
        if (channel != null) {
            connections.unresponsive(channel);
        }
        fail(new TransportException("no data received for " + timeout.toSeconds() + " s", true, null));
    }

    /** Completes the pending read with the buffered bytes, or requests more from the socket. */
    private void continueRead() {
        CompletableFuture<HttpTransport.Part> next = pendingRead;
        if (next == null) {
            return;
        }
        if (head != null && (bytes.size() > 0 || isComplete)) {
            String location = head.headers().get(HttpHeaderNames.LOCATION, "");
            HttpTransport.Part part =
                    new HttpTransport.Part(head.status().code(), location, bytes.toByteArray(), isComplete);
            bytes.reset();
            clearPendingRead();
            next.complete(part);
        } else if (channel != null) {
            channel.read();
        }
    }

    private void clearPendingRead() {
        pendingRead = null;
        cancelTimeout.run();
    }

    @Override
    public boolean isCancelled() {
        return failure != null;
    }

    @Override
    public void connected(Channel opened, String hostHeader) {
        opened.config().setAutoRead(false);
        opened.pipeline().addLast(Connection.codec(), this);
        if (isCancelled()) {
            close(opened);
            return;
        }
        channel = opened;
        opened.writeAndFlush(
                        Connection.request(request, hostHeader, request.body().get()))
                .addListener(sent -> {
                    if (!sent.isSuccess()) {
                        notConnected(String.valueOf(sent.cause().getMessage()), sent.cause());
                    }
                });
        continueRead();
    }

    @Override
    public void notConnected(String why, @Nullable Throwable cause) {
        fail(new TransportException(why, true, cause));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        try {
            if (((HttpObject) message).decoderResult().isFailure()) {
                throw new IOException("the response is not HTTP");
            }
            if (message instanceof HttpResponse begun) {
                TransportException otherCluster = connections.received(context.channel(), request, begun, 0);
                if (otherCluster != null) {
                    fail(otherCluster);
                    return;
                }
                // Skip an interim 1xx response.
                head = begun.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : begun;
            }
            if (message instanceof HttpContent part && head != null) {
                part.content().readBytes(bytes, part.content().readableBytes());
                isComplete |= message instanceof LastHttpContent;
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        continueRead();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        notConnected(String.valueOf(cause.getMessage()), cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        notConnected("the connection was closed", null);
    }

    /** Closes the stream and fails the pending read. Only the first failure is kept. */
    private void fail(TransportException why) {
        TransportException first = failure == null ? why : failure;
        failure = first;
        CompletableFuture<HttpTransport.Part> next = pendingRead;
        clearPendingRead();
        if (channel != null) {
            close(channel);
        }
        if (next != null) {
            next.completeExceptionally(first);
        }
    }

    private static void close(Channel ended) {
        var _ = ended.close();
    }

    @Override
    public void close() {
        onLoop(() -> fail(new TransportException("closed", true, null)));
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            // The event loop has shut down and closed all connections.
        }
    }
}
