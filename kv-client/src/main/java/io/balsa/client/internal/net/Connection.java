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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection that carries one exchange at a time. Confined to the event loop. */
final class Connection extends ChannelInboundHandlerAdapter {
    /** Asks a follower to forward to the leader. Older servers ignore the header, whereas they would reject the parameter. */
    static final String FORWARD = "Raft-Forward";

    private static final long RECONNECT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final int LINE_BYTES_MAX = 4 << 10;
    private static final int HEADERS_BYTES_MAX = 64 << 10;
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    /** An answer is one page at most, and the servers keep pages far smaller. */
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    /** What a server says of an answer's length is believed up to here. */
    private static final int BELIEVED_BYTES_MAX = 1 << 20;

    private static final byte[] NO_BYTES = new byte[0];

    private final Channel channel;
    private final String hostHeader;
    private final ConnectionPool connections;
    private final ChannelFutureListener unlessSent = this::unlessSent;
    private final long openedAtNanos = System.nanoTime();
    private int redirects;
    private long idleSinceNanos;
    /** An exchange that has its response, but that {@link ConnectionPool} still counts as running. */
    private @Nullable NettyExchange ending;

    // Of the exchange under way.
    private @Nullable NettyExchange exchange;
    private @Nullable ChannelFuture written;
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
     * Loads most classes that an exchange needs, by one that stays in memory. The first call would otherwise do that within its
     * deadline, and take seconds for it on a busy machine.
     */
    static void loadClasses() {
        EmbeddedChannel channel = new EmbeddedChannel(codec());
        channel.writeOutbound(request(new HttpTransport.Request("PUT", "/", Map.of(), () -> NO_BYTES), "h", NO_BYTES));
        channel.writeInbound(
                Unpooled.copiedBuffer("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n1", StandardCharsets.US_ASCII));
        channel.finishAndReleaseAll();
    }

    long idleSinceNanos() {
        return idleSinceNanos;
    }

    /** False when there is nothing to send, since the exchange is over. */
    boolean carry(NettyExchange next) {
        byte[] bytes = next.bodyToSend();
        if (bytes == null) {
            idleSinceNanos = System.nanoTime();
            return false;
        }
        exchange = next;
        next.carrier = this;
        written =
                channel.writeAndFlush(request(next.request, hostHeader, bytes)).addListener(unlessSent);
        return true;
    }

    private void unlessSent(ChannelFuture sent) {
        if (!sent.isSuccess()) {
            fail(String.valueOf(sent.cause().getMessage()), sent.cause());
        }
    }

    static FullHttpRequest request(HttpTransport.Request from, String hostHeader, byte[] bytes) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(from.method()), from.target(), Unpooled.wrappedBuffer(bytes));
        from.headers().forEach(request.headers()::set);
        request.headers().set(HttpHeaderNames.HOST, hostHeader);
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
                // An answer without a request: usually a proxy that tells why it closes the connection.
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
            // 1xx comes before the answer and says nothing of it.
            head = begun.status().codeClass() == HttpStatusClass.INFORMATIONAL ? null : begun;
            long told = HttpUtil.getContentLength(begun, 0L);
            body = told <= 0 ? NO_BYTES : new byte[(int) Math.min(told, BELIEVED_BYTES_MAX)];
            length = 0;
        }
        if (message instanceof HttpContent part && head != null) {
            append(part.content());
            if (message instanceof LastHttpContent && exchange != null) {
                end(exchange, head);
            }
        }
    }

    private void append(ByteBuf part) {
        int more = part.readableBytes();
        if (length + (long) more > ANSWER_BYTES_MAX) {
            fail("the response is longer than " + ANSWER_BYTES_MAX + " bytes", null);
            return;
        }
        if (body.length - length < more) {
            body = Arrays.copyOf(body, Math.max(length + more, Math.min(2 * body.length, ANSWER_BYTES_MAX)));
        }
        part.readBytes(body, length, more);
        length += more;
    }

    private void end(NettyExchange answered, HttpResponse answer) {
        HttpTransport.Reply reply = new HttpTransport.Reply(
                answer.status().code(),
                answer.headers().get(HttpHeaderNames.LOCATION, ""),
                answer.headers().get(HttpHeaderNames.RETRY_AFTER, ""),
                number(answer.headers().get("Kv-Revision")),
                answer.headers().get("Raft-Leader-Url", ""),
                length == body.length ? body : Arrays.copyOf(body, length));
        // A server may answer before it has the whole request; the rest of the request would still follow on this
        // connection.
        boolean stays = HttpUtil.isKeepAlive(answer) && written != null && written.isSuccess();
        forget(answered);
        ending = answered;
        connections.received(answer);
        if (!stays || isDeadEnd(answered.request, answer)) {
            close();
        }
        answered.answered(reply);
    }

    /** Returns whether this server cannot reach the leader for us. Behind a load balancer, a new connection may find one that can. */
    private boolean isDeadEnd(HttpTransport.Request request, HttpResponse response) {
        int status = response.status().code();
        if (status == 307) {
            return ++redirects > 1; // The first one has not helped.
        }
        // A batch has status 200 even if all of its operations fail.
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
            return -1; // Whoever writes such a header is no Balsa server.
        }
    }

    /** Only now is it certain that no surplus bytes followed the answer, which the next exchange would take for its own. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        NettyExchange finished = ending;
        if (finished != null && channel.isActive()) {
            ending = null;
            idleSinceNanos = System.nanoTime();
            connections.isFree(this, finished);
        }
    }

    private void forget(NettyExchange ended) {
        ended.carrier = null;
        exchange = null;
        written = null;
        head = null;
        body = NO_BYTES;
    }

    /** Ends the exchange under way, if there is one, and the connection with it. */
    private void fail(String why, @Nullable Throwable cause) {
        NettyExchange failed = exchange;
        if (failed != null) {
            forget(failed);
            connections.isGone(this, failed);
            failed.fails(why, cause);
        }
        close();
    }

    void close() {
        var unused = channel.close();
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
            connections.isGone(this, ending);
            ending = null;
        }
    }
}
