package io.balsa.client.internal.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection that carries one exchange at a time. Confined to the event loop. */
final class Connection extends ChannelInboundHandlerAdapter {
    /** The header that makes a follower forward a request to the leader. */
    static final String FORWARD = "Raft-Forward";

    /** The header that asks for the leader and the members, and that returns them. */
    static final String TOPOLOGY = "Raft-Topology";

    private static final long RECONNECT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final int LINE_BYTES_MAX = 4 << 10;
    private static final int HEADERS_BYTES_MAX = 64 << 10;
    static final int CHUNK_BYTES_MAX = 64 << 10;

    /** The size limit of a response. The largest response is one page, which the servers keep far smaller. */
    private static final int RESPONSE_BYTES_MAX = 64 << 20;
    /** The largest buffer that is allocated in advance from a {@code Content-Length} header. */
    private static final int PREALLOCATED_BYTES_MAX = 1 << 20;

    private static final byte[] NO_BYTES = new byte[0];

    private final Channel channel;
    private final String hostHeader;
    private final ConnectionPool connections;
    private final ChannelFutureListener failUnlessSent = this::failUnlessSent;
    private final long openedAtNanos = System.nanoTime();
    private int redirects;
    private long idleSinceNanos;
    /**
     * The exchange whose response has just completed. It is kept until this connection returns to the
     * {@link ConnectionPool}, and is null otherwise.
     */
    private @Nullable NettyExchange ending;

    // State of the current exchange.
    private @Nullable NettyExchange exchange;
    private @Nullable ChannelFuture written;
    private @Nullable Future<?> drainTimeout;
    private @Nullable HttpResponse head;
    private byte[] body = NO_BYTES;
    private int length;

    Connection(Channel channel, String hostHeader, ConnectionPool connections) {
        this.channel = channel;
        this.hostHeader = hostHeader;
        this.connections = connections;
        channel.pipeline().addLast(codec(), this);
    }

    static HttpClientCodec codec() {
        return new HttpClientCodec(LINE_BYTES_MAX, HEADERS_BYTES_MAX, CHUNK_BYTES_MAX);
    }

    /**
     * Loads most classes that an exchange needs, by running one in memory. Otherwise, class loading would count toward
     * the first call's deadline and can take seconds on a busy machine.
     */
    static void loadClasses() {
        EmbeddedChannel channel = new EmbeddedChannel(codec());
        channel.writeOutbound(request(new HttpTransport.Request("PUT", "/", Map.of(), () -> NO_BYTES), "h", NO_BYTES));
        channel.writeInbound(
                Unpooled.copiedBuffer("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n1", StandardCharsets.US_ASCII));
        channel.finishAndReleaseAll();
    }

    Channel channel() {
        return channel;
    }

    long idleSinceNanos() {
        return idleSinceNanos;
    }

    /**
     * Sends the exchange's request. Returns false, and sends nothing, if the exchange has been aborted or has failed.
     */
    boolean send(NettyExchange next) {
        byte[] bytes = next.bodyToSend();
        if (bytes == null) {
            idleSinceNanos = System.nanoTime();
            return false;
        }
        exchange = next;
        next.carrier = this;
        FullHttpRequest request = request(next.request, hostHeader, bytes);
        if (connections.wantsTopology()) {
            request.headers().set(TOPOLOGY, "true");
        }
        written = (bytes.length <= CHUNK_BYTES_MAX ? channel.writeAndFlush(request) : writeInParts(request, next))
                .addListener(failUnlessSent);
        return true;
    }

    boolean isReceiving() {
        return head != null;
    }

    /** Keeps reading the response to an aborted request, and then cancels {@code timeout}. */
    void drain(Future<?> timeout) {
        drainTimeout = timeout;
    }

    /** Writes a large request in parts, whose completion distinguishes a slow link from a hung server. */
    private ChannelFuture writeInParts(FullHttpRequest request, NettyExchange sending) {
        var _ = channel.write(
                new DefaultHttpRequest(request.protocolVersion(), request.method(), request.uri(), request.headers()));
        ByteBuf rest = request.content();
        while (rest.readableBytes() > CHUNK_BYTES_MAX) {
            channel.write(new DefaultHttpContent(rest.readRetainedSlice(CHUNK_BYTES_MAX)))
                    .addListener(part -> sending.advanced());
        }
        return channel.writeAndFlush(new DefaultLastHttpContent(rest));
    }

    private void failUnlessSent(ChannelFuture sent) {
        if (!sent.isSuccess()) {
            fail(String.valueOf(sent.cause().getMessage()), sent.cause());
        }
    }

    static FullHttpRequest request(HttpTransport.Request from, String hostHeader, byte[] bytes) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(from.method()),
                from.finalTarget(),
                Unpooled.wrappedBuffer(bytes));
        from.headers().forEach(request.headers()::set);
        request.headers().set(HttpHeaderNames.HOST, hostHeader);
        // Proxies change these hop-by-hop headers, so a full server can tell that this client would fail over to
        // another one.
        request.headers().set(HttpHeaderNames.CONNECTION, "keep-alive, balsa-java");
        request.headers().set("Keep-Alive", "client=balsa-java");
        String uuid = from.cluster() == null ? "" : from.cluster().uuid();
        if (!uuid.isEmpty()) {
            request.headers().set(ExpectedCluster.HEADER, uuid);
        }
        if (!from.method().equals("GET")) {
            request.headers().set(FORWARD, "true");
        }
        if (bytes.length > 0 || from.method().equals("PUT") || from.method().equals("POST")) {
            request.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        }
        return request;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (exchange == null) {
                // An unsolicited response, usually from a proxy that is about to close the connection.
                close();
            } else if (((HttpObject) message).decoderResult().isFailure()) {
                Throwable cause = ((HttpObject) message).decoderResult().cause();
                fail("the response is not HTTP: " + cause.getMessage(), cause);
            } else {
                read(message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(Object message) {
        if (message instanceof HttpResponse begun) {
            // Skip an interim 1xx response.
            head = begun.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : begun;
            long contentLength = HttpUtil.getContentLength(begun, 0L);
            body = contentLength <= 0 ? NO_BYTES : new byte[(int) Math.min(contentLength, PREALLOCATED_BYTES_MAX)];
            length = 0;
        }
        if (message instanceof HttpContent part && head != null) {
            append(part.content());
            if (message instanceof LastHttpContent && exchange != null) {
                end(exchange, head);
            } else if (exchange != null) {
                exchange.advanced();
            }
        }
    }

    private void append(ByteBuf part) {
        int more = part.readableBytes();
        if (length + (long) more > RESPONSE_BYTES_MAX) {
            fail("the response is longer than " + RESPONSE_BYTES_MAX + " bytes", null);
            return;
        }
        if (body.length - length < more) {
            body = Arrays.copyOf(body, Math.max(length + more, Math.min(2 * body.length, RESPONSE_BYTES_MAX)));
        }
        part.readBytes(body, length, more);
        length += more;
    }

    private void end(NettyExchange finished, HttpResponse response) {
        HttpTransport.Reply reply = new HttpTransport.Reply(
                response.status().code(),
                response.headers().get(HttpHeaderNames.LOCATION, ""),
                response.headers().get(HttpHeaderNames.RETRY_AFTER, ""),
                number(response.headers().get("Kv-Revision")),
                number(response.headers().get("Kv-Write-Since")),
                response.headers().get("Raft-Leader-Url", ""),
                response.headers().get(HttpHeaderNames.DATE, ""),
                length == body.length ? body : Arrays.copyOf(body, length),
                false);
        // Do not reuse the connection if the server responded before the whole request was written.
        boolean isReusable = HttpUtil.isKeepAlive(response)
                && written != null
                && written.isSuccess()
                // A server that was asked to close the connection need not announce that it will.
                && !"close".equals(finished.request.headers().get("Connection"));
        long abortedNanos = drainTimeout == null ? 0 : finished.nanosSinceSent();
        forget(finished);
        ending = finished;
        TransportException otherCluster = connections.received(channel, finished.request, response, abortedNanos);
        if (otherCluster != null) {
            close(); // Behind a load balancer, a new connection may reach another server.
            finished.fail(otherCluster);
            return;
        }
        if (!isReusable || isDeadEnd(finished.request, response)) {
            close();
        }
        finished.complete(reply);
    }

    /**
     * Returns whether to drop this connection because its server cannot forward requests to the leader. Behind a load
     * balancer, a new connection may reach a server that can.
     */
    private boolean isDeadEnd(HttpTransport.Request request, HttpResponse response) {
        int status = response.status().code();
        if (status == 307) {
            return ++redirects > 1; // A second redirect shows that following the first did not help.
        }
        // A POST may be a batch, which has status 200 even if all of its operations fail.
        boolean mayHaveFailed = status >= 500 || request.method().equals("POST");
        return mayHaveFailed
                && !response.headers().contains("Raft-Leader")
                && response.headers().contains("Raft-Term")
                && System.nanoTime() - openedAtNanos > RECONNECT_NANOS_MIN;
    }

    static long number(@Nullable String header) {
        try {
            return header == null ? -1 : Long.parseLong(header);
        } catch (NumberFormatException another) {
            return -1; // A Balsa server never sends a malformed number.
        }
    }

    /**
     * Returns the connection to the pool. Only now is it certain that no extra bytes followed the response, which the
     * next exchange would misread as its own response.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        NettyExchange finished = ending;
        if (finished != null && channel.isActive()) {
            ending = null;
            idleSinceNanos = System.nanoTime();
            connections.release(this, finished);
        }
    }

    private void forget(NettyExchange ended) {
        if (drainTimeout != null) {
            drainTimeout.cancel(false);
            drainTimeout = null;
        }
        ended.carrier = null;
        exchange = null;
        written = null;
        head = null;
        body = NO_BYTES;
    }

    /** Fails the current exchange, if any, and closes the connection. */
    private void fail(String why, @Nullable Throwable cause) {
        NettyExchange failed = exchange;
        if (failed != null) {
            forget(failed);
            connections.discard(this, failed);
            failed.fail(why, cause);
        }
        close();
    }

    void close() {
        var _ = channel.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(String.valueOf(cause.getMessage()), cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (exchange != null) {
            fail("the connection was closed", null);
        } else {
            connections.discard(this, ending);
            ending = null;
        }
    }
}
