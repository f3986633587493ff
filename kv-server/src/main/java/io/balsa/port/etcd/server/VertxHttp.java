package io.balsa.port.etcd.server;

import io.netty.channel.Channel;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.ThreadingModel;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.Http2ServerConfig;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.QueryParamDecoderConfig;
import io.vertx.core.http.WebSocketServerConfig;
import io.vertx.core.http.impl.headers.HttpHeaders;
import io.vertx.core.http.impl.tcp.HttpServerConnectionHandler;
import io.vertx.core.http.impl.tcp.HttpServerConnectionInitializer;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs Vert.x's HTTP server on sockets that this package has accepted. Vert.x's public API reveals a connection only after its
 * first request or HTTP/2 preface, which is too late for connection limits and for {@code TlsPort}.
 *
 * <p>This uses Vert.x's internal classes. When upgrading Vert.x, compare {@link #serve} with
 * {@code TcpHttpServer.listen}.
 */
final class VertxHttp {
    private static final int STREAMS_MAX = 10_000;
    private static final int STREAM_WINDOW_BYTES = 1 << 20;

    private static final int CONNECTION_WINDOW_BYTES = 2 * STREAM_WINDOW_BYTES;

    private static final int HEADER_BYTES_MAX = 8 << 10;
    /** The heap size of the objects that hold one header, apart from its text. */
    private static final int HEADER_OVERHEAD_BYTES = 96;
    /** Generous, because a client resets a stream for every call that it cancels. */
    private static final int RESETS_PER_SECOND_MAX = 2 * STREAMS_MAX;

    private final ContextInternal context;
    private final HttpServerConfig config;
    /** Never listens: Vert.x's connections only read their configuration from it. */
    private final TcpHttpServer server;

    VertxHttp(Context context) {
        this.context = (ContextInternal) context;
        config = new HttpServerConfig()
                .setHandle100ContinueAutomatically(true)
                .setWebSocketConfig(new WebSocketServerConfig()
                        .setUsePerFrameCompression(false)
                        .setUsePerMessageCompression(false))
                .setHttp1Config(new Http1ServerConfig().setMaxHeaderSize(HEADER_BYTES_MAX))
                .setHttp2Config(new Http2ServerConfig()
                        .setInitialSettings(new Http2Settings()
                                .setMaxConcurrentStreams(STREAMS_MAX)
                                .setInitialWindowSize(STREAM_WINDOW_BYTES)
                                .setMaxHeaderListSize(HEADER_BYTES_MAX))
                        .setRstFloodMaxRstFramePerWindow(RESETS_PER_SECOND_MAX)
                        .setRstFloodWindowDuration(Duration.ofSeconds(1)));
        server = new TcpHttpServer(this.context.owner(), config, null, null, null, false);
    }

    /** Returns about how much heap a request's target and headers occupy. */
    static int headerBytes(HttpServerRequest request) {
        int bytes = 2 * request.uri().length();
        // Iterating over the MultiMap would copy every name and value into a string.
        Iterator<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> headers =
                request.headers() instanceof HttpHeaders http2
                        ? http2.unwrap().iterator()
                        : request.headers().iterator();
        while (headers.hasNext()) {
            var header = headers.next();
            bytes += HEADER_OVERHEAD_BYTES
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return bytes;
    }

    /**
     * Serves HTTP/2 on {@code channel} if it starts with that preface, otherwise HTTP/1.1.
     *
     * @param onProtocol receives the version, as soon as it is known
     */
    void serve(
            Channel channel,
            Consumer<HttpVersion> onProtocol,
            Handler<HttpServerRequest> requests,
            Handler<Throwable> failures) {
        String origin = "http://localhost"; // Only for HttpServerRequest.absoluteURI.
        HttpServerConnectionHandler connections = new HttpServerConnectionHandler(
                server,
                config.getVersions(),
                origin,
                requests,
                /* invalidRequestHandler= */ null,
                /* webSocketHandler= */ null,
                /* webSocketHandshakeHandler= */ null,
                connection -> onProtocol.accept(connection.protocolVersion()),
                failures,
                CONNECTION_WINDOW_BYTES);
        new HttpServerConnectionInitializer(
                        context,
                        ThreadingModel.EVENT_LOOP,
                        /* strictThreadMode= */ false,
                        () -> context,
                        server,
                        /* useCompression= */ false,
                        /* useDecompression= */ false,
                        /* tracingPolicy= */ null,
                        /* logEnabled= */ false,
                        /* compressionOptions= */ null,
                        /* compressionContentSizeThreshold= */ 0,
                        config.isHandle100ContinueAutomatically(),
                        /* maxFormAttributeSize= */ 0,
                        /* maxFormFields= */ 0,
                        /* maxFormBufferedBytes= */ 0,
                        new QueryParamDecoderConfig(),
                        config.getHttp1Config(),
                        config.getHttp2Config(),
                        /* registerWebSocketWriteHandlers= */ false,
                        config.getWebSocketConfig(),
                        /* sslOptions= */ null,
                        origin,
                        connections,
                        failures,
                        /* httpMetrics= */ null,
                        /* transportMetrics= */ null,
                        /* metric= */ null)
                .configurePipeline(channel, null, null, null);
    }
}
