package io.balsa.benchmarks.fleet;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection with one request at a time. Confined to its event loop. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final int CONNECT_MILLIS_MAX = 1_000;

    /**
     * A response, or a chunk of a streamed one.
     *
     * @param status 0 if the connection has failed
     * @param leaderUrl the leader's URL if a follower has forwarded the request, otherwise empty
     * @param cluster the UUID of the server's cluster, or empty
     * @param revision the store's revision, or 0
     */
    record Reply(int status, String leaderUrl, String cluster, long revision, String body, boolean isLast) {
        static final Reply FAILED = new Reply(0, "", "", 0, "", true);

        Reply withStatus(int other) {
            return new Reply(other, leaderUrl, cluster, revision, body, isLast);
        }
    }

    private final ChannelFuture connected;
    private final Channel channel;
    private @Nullable Consumer<Reply> listener;
    private boolean streams;
    private int status;
    private String leaderUrl = "";
    private String cluster = "";
    private long revision;
    private String body = "";
    private boolean closes;

    HttpConnection(EventLoop loop, InetSocketAddress local, InetSocketAddress server, @Nullable SslContext tls) {
        connected = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .handler(new HttpResponseDecoder())
                .connect(server, local);
        channel = connected.channel();
        channel.pipeline().addLast(this);
        if (tls != null) {
            channel.pipeline().addFirst(tls.newHandler(channel.alloc(), "127.0.0.1", server.getPort()));
        }
    }

    /** Sends a complete request. If {@code isStream} is set, {@code then} gets each chunk of a 200 response. */
    void send(String request, boolean isStream, Consumer<Reply> then) {
        listener = then;
        streams = isStream;
        var _ = connected.addListener(done -> {
            if (channel.isActive()) {
                var unusedToo = channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), request));
            } else {
                channel.eventLoop().execute(() -> finish(Reply.FAILED));
            }
        });
    }

    boolean isOpen() {
        return channel.isActive() && !closes;
    }

    /** Closes the connection, and fails its request. */
    void close() {
        var _ = channel.close();
        finish(Reply.FAILED);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part instanceof HttpResponse head) {
            status = head.status().code();
            leaderUrl = head.headers().get("Raft-Leader-Url", "");
            cluster = head.headers().get("Raft-Cluster", "");
            revision = Long.parseLong(head.headers().get("Kv-Revision", "0"));
            closes = head.headers().contains("Connection", "close", true);
            body = "";
        }
        if (part instanceof HttpContent content) {
            body += content.content().toString(StandardCharsets.ISO_8859_1);
            if (part instanceof LastHttpContent) {
                finish(new Reply(status, leaderUrl, cluster, revision, body, true));
            } else if (streams && status == 200 && listener != null) {
                String chunk = body;
                body = "";
                listener.accept(new Reply(status, leaderUrl, cluster, revision, chunk, false));
            }
        }
    }

    private void finish(Reply reply) {
        Consumer<Reply> waiting = listener;
        listener = null;
        body = "";
        if (waiting != null) {
            waiting.accept(reply);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finish(Reply.FAILED);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close();
    }
}
