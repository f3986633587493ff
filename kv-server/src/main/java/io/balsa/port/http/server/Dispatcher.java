package io.balsa.port.http.server;

import io.balsa.base.platform.VertxInternals;
import io.balsa.port.admission.ClientBudget;
import io.balsa.port.admission.ExceededLimit;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.admission.SharedBodies;
import io.balsa.report.metrics.HttpTimer;
import io.balsa.tls.TlsPort;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches the requests of one event loop's connections to their {@link Route}s. Owned by that loop. */
final class Dispatcher {
    static final String ENCODER = "responseEncoder";

    /**
     * The {@code Connection} header of the Java client. Proxies replace it, or remove its first option or the
     * {@code Keep-Alive} header that this names, so the two headers show that the client is connected directly.
     */
    private static final String JAVA_CLIENT = "keep-alive, balsa-java";

    private static final Logger log = LoggerFactory.getLogger("io.balsa.http.Dispatcher");

    final HttpServer server;
    final Vertx vertx;
    final Context context;
    final Routes routes;
    final ReplyQueue replies;
    final SharedBodies bodies;
    final LoopPacer uploads;
    /** The buffer that all JSON responses of this event loop reuse. */
    final JsonBuffer json = new JsonBuffer();

    final HeaderValueCache headerValues = new HeaderValueCache();
    /** Times the requests that match no route. */
    final HttpTimer otherTimer;

    /**
     * The dispatcher of the event loop that runs Raft, to which connections can move. Null if there is no such
     * dispatcher, or if this object is that dispatcher.
     */
    private final @Nullable Dispatcher raftDispatcher;

    private final Set<Connection> connections = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean stopping;
    private @Nullable Promise<Void> whenEmpty;

    Dispatcher(HttpServer server, Context context, @Nullable Dispatcher raftDispatcher) {
        this.server = server;
        this.vertx = context.owner();
        this.context = context;
        this.raftDispatcher = raftDispatcher;
        this.routes = server.routes(context);
        this.replies = new ReplyQueue(context);
        this.uploads = new LoopPacer(vertx);
        this.bodies = new SharedBodies(server.memory());
        this.otherTimer = server.metrics.httpTimer("other", "other");
    }

    /** Sets up a newly accepted connection, or closes it if the server is stopping or even its reserve is full. */
    void connected(NetSocket socket) {
        ChannelHandlerContext last = VertxInternals.lastHandler(socket);
        server.listening.discoverFrom(last.channel());
        Runnable close = () -> {
            var unused = last.close(); // Bypasses Vert.x's handler, which would wait for unsent data.
        };
        ClientBudget budget =
                stopping ? null : server.budgets().admitOrReserve(last.channel().remoteAddress(), close);
        if (budget == null) {
            close.run();
            return;
        }
        if (budget.exceededLimit() == null) {
            server.listening.admitted(last.channel());
        }
        last.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        ConnectionTimeouts timeouts = new ConnectionTimeouts(last.channel(), server.config.limits(), nowMillis());

        Connection connection = new Connection(this, last, timeouts, budget);
        Http1ServerConfig decoding = new Http1ServerConfig()
                .setMaxInitialLineLength(Limits.REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(Limits.HEADER_BYTES_MAX)
                .setMaxChunkSize(64 << 10);
        last.pipeline()
                .addBefore(
                        last.name(),
                        "requestDecoder",
                        new StrictDecoder(decoding, timeouts, this::nowMillis, budget::tryEnlarge))
                .addBefore(last.name(), ENCODER, VertxCodec.responseEncoder())
                .addBefore(last.name(), "connection", connection);
        TlsPort tls = server.tls();
        if (tls != null) {
            tls.accept(
                    last.channel(), _ -> last.pipeline().addBefore("connection", "scheme", new WrongScheme.Marker()));
        }
        connections.add(connection);

        last.channel().closeFuture().addListener(closed -> connection.ended());
        socket.shutdownHandler(timeout -> connection.shutDown());
    }

    /**
     * Reserves room for one more connection on the event loop that runs Raft, which serves only a limited number.
     * Returns that loop's dispatcher, or null if there is no room.
     */
    @Nullable
    Dispatcher reserveRaftSlot(Channel channel) {
        return !stopping && raftDispatcher != null && server.raftSlots().tryReserve(channel) ? raftDispatcher : null;
    }

    void detach(Connection connection) {
        connections.remove(connection);
    }

    void attach(Connection connection) {
        connections.add(connection);
        if (stopping) {
            connection.shutDown();
        }
    }

    void disconnected(Connection connection) {
        connections.remove(connection);
        connection.budget.close();
        completeIfEmpty();
    }

    /**
     * Closes the connections that have timed out or whose stream protected mode now rejects, and rejects stalled uploads
     * while memory is scarce.
     */
    void sweep() {
        long now = nowMillis();
        List<Connection> expired = new ArrayList<>();
        for (Connection connection : connections) {
            if (connection.timeouts.isExpired(now) || (server.memory().isScarce() && connection.pinsMemory())) {
                expired.add(connection);
            } else if (connection.hasRejectedStream()) {
                connection.shutDown();
            }
        }
        for (Connection connection : expired) {
            connection.abort();
        }
        if (server.budgets().isRequestMemoryScarce()) {
            List.copyOf(connections).forEach(connection -> connection.rejectStalledUpload(now));
        }
    }

    /** Rejects new requests from now on, except on routes that are served during shutdown. */
    void stop() {
        stopping = true;
    }

    /**
     * Rejects new requests and closes each connection once its requests have completed, or after {@code secondsMax}.
     * Completes when all connections are closed. Thread-safe.
     */
    Future<Void> shutDown(long secondsMax) {
        Promise<Void> empty = Promise.promise();
        context.runOnContext(nothing -> {
            stop();
            connections.forEach(Connection::shutDown);
            whenEmpty = empty;
            completeIfEmpty();
            vertx.setTimer(secondsMax * 1_000, late -> List.copyOf(connections).forEach(Connection::close));
        });
        return empty.future();
    }

    /** Closes all connections without responding. Thread-safe. */
    void abort() {
        context.runOnContext(nothing -> {
            stop();
            List.copyOf(connections).forEach(Connection::abort);
        });
    }

    private void completeIfEmpty() {
        if (whenEmpty != null && connections.isEmpty()) {
            whenEmpty.tryComplete();
        }
    }

    /** Routes a request whose headers have been read. */
    void handle(Exchange exchange) {
        if (exchange.connection.isFlooded()) {
            exchange.connection.abort();
            return;
        }
        try {
            checkVersion(exchange.request().protocolVersion());
            perform(exchange, route(exchange));
        } catch (Refused refused) {
            refuse(exchange, refused);
        } catch (RuntimeException unexpected) {
            exchange.fail(unexpected);
        }
    }

    /**
     * Sends a rejection. A rejection by the rate limiter is delayed, and the connection's later requests wait for it.
     * Otherwise a client that retries immediately would cause as much load as if its requests were served.
     */
    void refuse(Exchange exchange, Refused refused) {
        if (refused.delayMillis() > 0) {
            exchange.pausePipeline();
            routes.after(refused.delayMillis(), () -> exchange.response().send(refused.problem()));
        } else {
            exchange.response().send(refused.problem());
        }
    }

    /** Rejects any protocol other than HTTP/1.x. Later minor versions are treated as 1.1 (RFC 9110, 2.5). */
    private static void checkVersion(HttpVersion version) {
        if (version.majorVersion() != 1 || !version.protocolName().equals("HTTP")) {
            throw new Refused(Problem.of(
                    Problem.VERSION_NOT_SUPPORTED, "this server supports HTTP/1.1 and HTTP/1.0, not " + version));
        }
    }

    private void perform(Exchange exchange, Route route) {
        if (stopping && !route.isServedWhileStopping()) {
            exchange.response().closesConnection = true;
            throw new Refused(Problem.stopping());
        }
        exchange.checkProtectedMode();
        routes.precheck(exchange);
        if (exchange.head().expectsContinue() && route.hasRedirected(exchange)) {
            return;
        }
        route.handler.accept(exchange);
    }

    private Route route(Exchange exchange) {
        Route route;
        try {
            route = exchange.route();
        } catch (Refused invalid) {
            checkReserve(exchange); // Clients take the rejection of an invalid request as a sign of a usable server.
            throw invalid;
        }
        checkReserve(exchange);
        return route;
    }

    /**
     * Decides about a request on a connection above a limit. Only the Java client is rejected, because it then uses
     * another server. A proxy would pass on an error or a closed connection, and an {@code EventSource} would give up.
     */
    private void checkReserve(Exchange exchange) {
        ClientBudget budget = exchange.connection.budget;
        ExceededLimit exceeded = budget.exceededLimit();
        if (exceeded == null) {
            return;
        }
        if (exchange.hasRoute() && routes.hasPriorityInReserve(exchange)) {
            budget.keepInReserve();
        } else if (isFromJavaClient(exchange.request().headers())) {
            budget.countRefusal();
            throw new Refused(Problem.tooManyConnections(exceeded));
        }
    }

    /** Returns whether a request comes directly from a Java client that has had a response, and so names its cluster. */
    private static boolean isFromJavaClient(HttpHeaders headers) {
        return JAVA_CLIENT.equals(headers.get(HttpHeaderNames.CONNECTION))
                && headers.contains("Keep-Alive")
                && headers.contains(RequestHead.CLUSTER);
    }

    /** Rejects a request whose request line or headers cannot be decoded. */
    void handleInvalid(Exchange exchange) {
        Throwable cause = exchange.request().decoderResult().cause();
        Problem problem;
        if (cause instanceof TooLongHttpLineException) {
            problem = Problem.of(
                            Problem.URI_TOO_LONG,
                            "the request line exceeds the limit of " + Limits.REQUEST_LINE_BYTES_MAX + " bytes")
                    .with("limit", Limits.REQUEST_LINE_BYTES_MAX);
        } else if (cause instanceof TooLongFrameException) {
            problem = Problem.of(
                            Problem.HEADERS_TOO_LARGE,
                            "the request headers exceed the limit of " + Limits.HEADER_BYTES_MAX + " bytes")
                    .with("limit", Limits.HEADER_BYTES_MAX);
        } else if (cause instanceof WrongScheme wrong) {
            server.log.warn(exchange.connection.peerHost(), exchange.connection.peerHost() + wrong.logMessage());
            problem = Problem.badRequest(String.valueOf(wrong.getMessage()));
        } else {
            problem = Problem.badRequest("malformed HTTP/1.1 request: " + (cause == null ? "" : cause.getMessage()));
        }
        exchange.response().send(problem);
    }

    long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }

    /** Logs an unexpected exception, and returns the ID of the log entry for the error response. */
    String logFailure(Throwable cause, HttpRequest request) {
        String id = UUID.randomUUID().toString();
        log.error("{}: {} {} failed", id, request.method(), request.uri(), cause);
        return id;
    }
}
