package io.balsa.benchmarks.grpc;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One plain-text HTTP/2 connection on one thread. It does not reconnect. Calls start within {@link #execute}. */
public final class GrpcConnection implements Calls, AutoCloseable {
    /** Large enough that flow control never limits the server. */
    private static final int WINDOW_BYTES = 256 << 20;

    private static final int CONNECT_SECONDS_MAX = 30;

    private final EventLoop loop;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final String authority;
    private final Http2ConnectionHandler http2;
    private final Channel channel;

    // Confined to the loop.
    private final Map<String, Http2Headers> headersByMethod = new HashMap<>();
    private final Map<Integer, ResponseStream<?>> streams = new HashMap<>();
    private int nextStreamId = 1;
    private boolean flushScheduled;

    /** Starts connecting. */
    public GrpcConnection(EventLoop loop, InetSocketAddress server) {
        this.loop = loop;
        authority = server.getHostString() + ":" + server.getPort();
        http2 = new Http2ConnectionHandlerBuilder()
                .server(false)
                .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
                .encoderEnforceMaxConcurrentStreams(true)
                .gracefulShutdownTimeoutMillis(0)
                .frameListener(new Frames())
                .build();
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                fail(stream.id(), "the stream was closed");
            }
        });
        channel = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(http2)
                .connect(server)
                .channel();
        var _ = channel.closeFuture().addListener(closed -> ready.complete(false));
    }

    /** Waits until calls can start. */
    void awaitReady() throws IOException {
        if (!ready.completeOnTimeout(false, CONNECT_SECONDS_MAX, TimeUnit.SECONDS)
                .join()) {
            throw new IOException("no HTTP/2 connection to " + authority);
        }
    }

    /** Runs one of the tasks on the connection's thread, once it is connected or has failed to. */
    public void whenReady(Runnable then, Runnable onFailure) {
        var _ = ready.thenAcceptAsync(isReady -> (isReady ? then : onFailure).run(), loop);
    }

    /** Runs a task on the connection's thread. */
    void execute(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    @Override
    public <T> void unary(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure) {
        call(method, request, true, new ResponseStream<>(true, parser, onResponse, onFailure));
    }

    @Override
    public <T> void stream(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure) {
        open(method, request, parser, onResponse, onFailure);
    }

    /** Like {@link #stream}, and returns the ID with which to {@link #send} further requests. */
    public <T> int open(
            String method, MessageLite request, Parser<T> parser, Consumer<T> onResponse, Consumer<String> onFailure) {
        return call(method, request, false, new ResponseStream<>(false, parser, onResponse, onFailure));
    }

    public void send(int id, MessageLite request) {
        write(id, request, false);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // If the headers cannot be written, the data cannot either.
    private int call(String method, MessageLite request, boolean lastRequest, ResponseStream<?> responses) {
        int id = nextStreamId;
        nextStreamId += 2;
        streams.put(id, responses);
        ChannelHandlerContext context = channel.pipeline().context(http2);
        if (context != null) {
            Http2Headers headers = headersByMethod.computeIfAbsent(method, this::headers);
            http2.encoder().writeHeaders(context, id, headers, 0, false, context.newPromise());
        }
        write(id, request, lastRequest);
        return id;
    }

    private void write(int id, MessageLite request, boolean lastRequest) {
        ChannelHandlerContext context = channel.pipeline().context(http2);
        if (context == null) {
            fail(id, "not sent: the connection is closed");
            return;
        }
        byte[] message = request.toByteArray();
        byte[] prefix = new byte[ResponseStream.PREFIX_BYTES];
        ByteBuffer.wrap(prefix).putInt(1, message.length);
        var _ = http2.encoder()
                .writeData(context, id, Unpooled.wrappedBuffer(prefix, message), 0, lastRequest, context.newPromise())
                .addListener(written -> {
                    if (!written.isSuccess()) {
                        fail(id, "not sent: " + written.cause().getClass().getSimpleName());
                    }
                });
        flushSoon(context);
    }

    private Http2Headers headers(String method) {
        return new DefaultHttp2Headers()
                .method(AsciiString.of("POST"))
                .scheme(AsciiString.of("http"))
                .path(AsciiString.of(method.startsWith("/") ? method : "/etcdserverpb." + method))
                .authority(AsciiString.of(authority))
                .add(AsciiString.of("content-type"), AsciiString.of("application/grpc"))
                .add(AsciiString.of("te"), AsciiString.of("trailers"));
    }

    /** Flushes once for all calls that start in this iteration of the loop. */
    private void flushSoon(ChannelHandlerContext context) {
        if (!flushScheduled) {
            flushScheduled = true;
            context.executor().execute(() -> {
                flushScheduled = false;
                http2.flush(context);
            });
        }
    }

    /** Reports in a separate task, because a caller that retries immediately would otherwise recurse without end. */
    private void fail(int id, String reason) {
        ResponseStream<?> stream = streams.remove(id);
        if (stream != null && !loop.isShuttingDown()) {
            loop.execute(() -> stream.fail(reason));
        }
    }

    @Override
    public void close() {
        var _ = channel.close();
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext unused, Http2Settings settings) throws Http2Exception {
            if (!ready.isDone()) {
                http2.decoder()
                        .flowController()
                        .incrementWindowSize(
                                http2.connection().connectionStream(),
                                WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
                ready.complete(true);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext unused, int id, ByteBuf data, int padding, boolean endOfStream) {
            int bytes = data.readableBytes() + padding;
            ResponseStream<?> stream = streams.get(id);
            if (stream != null) {
                stream.read(data);
            }
            return bytes;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext unused,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean endOfStream) {
            ResponseStream<?> stream = endOfStream ? streams.remove(id) : null;
            if (stream != null) {
                stream.end(
                        headers.get("grpc-status", "none").toString(),
                        headers.get("grpc-message", "").toString());
            }
        }
    }
}
