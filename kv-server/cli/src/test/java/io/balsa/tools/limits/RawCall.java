package io.balsa.tools.limits;

import io.balsa.port.etcd.rpc.Method;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One call to the etcd port on its own connection. Unlike a client library, it sends any bytes, and can refuse to read. */
final class RawCall {
    static final String OK = "ok";
    static final String OPEN = "open";
    static final String DISCONNECTED = "disconnected";

    /**
     * What to send.
     *
     * @param method the method
     * @param isGrpc whether to use gRPC or the JSON gateway
     * @param token the credential, or an empty string
     * @param body is not changed or released
     * @param complete whether to send all of the body, or only its first half
     * @param reads whether to read the responses
     */
    record Request(Method<?, ?> method, boolean isGrpc, String token, ByteBuf body, boolean complete, boolean reads) {
        ByteBuf sent() {
            return body.retainedSlice(0, complete ? body.readableBytes() : body.readableBytes() / 2);
        }
    }

    /** Completes when the request has been written, or cannot be. */
    final CompletableFuture<Boolean> written = new CompletableFuture<>();

    /** Completes with {@link #OK} or an error at the end of the call, or with {@link #OPEN} at a stream's first response. */
    final CompletableFuture<String> outcome = new CompletableFuture<>();

    /** Completes when the call has ended. */
    final CompletableFuture<String> end = new CompletableFuture<>();

    /** The bytes of the responses so far. */
    final AtomicLong received = new AtomicLong();

    private final Request request;
    private final Channel channel;

    RawCall(EventLoopGroup loops, int port, Request request) {
        this.request = request;
        channel = new Bootstrap()
                .group(loops)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.AUTO_READ, request.reads || request.isGrpc)
                .option(ChannelOption.AUTO_CLOSE, false) // An early rejection is still read.
                // Otherwise the kernel would copy gigabytes of requests at once, on the cores that the servers use.
                .option(ChannelOption.SO_SNDBUF, 64 << 10)
                .option(ChannelOption.SO_RCVBUF, request.reads ? 1 << 18 : 4_096)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel created) {
                        if (request.isGrpc) {
                            Http2Settings settings =
                                    Http2Settings.defaultSettings().initialWindowSize(request.reads ? 1 << 20 : 0);
                            created.pipeline()
                                    .addLast(
                                            Http2FrameCodecBuilder.forClient()
                                                    .initialSettings(settings)
                                                    .gracefulShutdownTimeoutMillis(0)
                                                    .build(),
                                            new Grpc());
                        } else {
                            created.pipeline().addLast(new HttpResponseDecoder(), new Gateway());
                        }
                    }
                })
                .connect(InetAddress.getLoopbackAddress(), port)
                .channel();
        var _ = channel.closeFuture().addListener(closed -> ended(DISCONNECTED));
    }

    private void ended(String result) {
        written.complete(true);
        outcome.complete(result);
        end.complete(result);
    }

    private void responded(int bytes) {
        received.addAndGet(bytes);
        if (request.method.kind().streamsResponses()) {
            outcome.complete(OPEN);
        }
    }

    /** Closes the socket without sending GOAWAY. */
    void close() {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    private final class Grpc extends Http2ChannelDuplexHandler {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            Http2FrameStream stream = newStream();
            Http2Headers headers = new DefaultHttp2Headers()
                    .method("POST")
                    .scheme("http")
                    .authority("localhost")
                    .path("/" + request.method.name())
                    .set("content-type", "application/grpc")
                    .set("te", "trailers")
                    .set("grpc-encoding", "gzip")
                    .set("token", request.token);
            boolean last = request.complete && request.method.kind() != Method.Kind.BIDIRECTIONAL;
            var _ = context.write(new DefaultHttp2HeadersFrame(headers).stream(stream));
            var _ = context.writeAndFlush(new DefaultHttp2DataFrame(request.sent(), last).stream(stream))
                    .addListener(done -> written.complete(true));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) {
            switch (frame) {
                case Http2DataFrame data
                when data.initialFlowControlledBytes() > 0 -> {
                    responded(data.content().readableBytes());
                    var _ = context.writeAndFlush(
                            new DefaultHttp2WindowUpdateFrame(data.initialFlowControlledBytes()).stream(data.stream()));
                }
                case Http2HeadersFrame trailers
                when trailers.isEndStream() -> {
                    Http2Headers status = trailers.headers();
                    ended(
                            "0".contentEquals(status.get("grpc-status", ""))
                                    ? OK
                                    : status.get("grpc-message", "no status").toString());
                }
                case Http2ResetFrame _ -> ended(DISCONNECTED);
                default -> {}
            }
            if (frame instanceof Http2DataFrame data && data.isEndStream()) {
                ended(DISCONNECTED); // A proxy can end a stream without trailers.
            }
            ReferenceCountUtil.release(frame);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ended(DISCONNECTED);
        }
    }

    private final class Gateway extends ChannelInboundHandlerAdapter {
        private static final Pattern MESSAGE = Pattern.compile("\"message\":\"([^\"]*)");

        private final StringBuilder error = new StringBuilder();
        private int status;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            Method<?, ?> method = request.method;
            String line = method.kind() == Method.Kind.PROBE
                    ? "GET " + method.name()
                    : "POST /v3/" + method.paths().get(0);
            String head = line + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + request.token
                    + "\r\nContent-Length: " + request.body.readableBytes() + "\r\n\r\n";
            var _ = context.write(Unpooled.copiedBuffer(head, StandardCharsets.UTF_8));
            var _ = context.writeAndFlush(request.sent()).addListener(done -> written.complete(true));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object part) {
            if (part instanceof HttpResponse head) {
                status = head.status().code();
            }
            if (part instanceof HttpContent content && status == 200) {
                responded(content.content().readableBytes());
            } else if (part instanceof HttpContent content) {
                error.append(content.content().toString(StandardCharsets.UTF_8));
            }
            if (part instanceof LastHttpContent) {
                Matcher message = MESSAGE.matcher(error);
                ended(status == 200 ? OK : message.find() ? message.group(1) : "status " + status);
            }
            ReferenceCountUtil.release(part);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ended(DISCONNECTED);
        }
    }
}
