package io.balsa.http;

import io.balsa.admission.ClientBudget;
import io.balsa.admission.SharedBodies;
import io.balsa.admission.UploadPacer;
import io.balsa.metrics.HttpTimer;
import io.balsa.tls.TlsPort;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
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
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the requests of one event loop's connections and gives each to its {@link Route}. Owned by that loop. */
final class Dispatcher {
    static final String ENCODER = "responseEncoder";

    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);

    final HttpServer server;
    final Vertx vertx;
    final Context context;
    final Routes routes;
    final ReplyQueue replies;
    final SharedBodies bodies;
    final UploadPacer uploads;
    /** Used again for every answer of this loop. */
    final JsonBuffer json = new JsonBuffer();

    final HeaderValueCache texts = new HeaderValueCache();
    /** For requests that no route takes. */
    final HttpTimer otherTimer;

    /** On the event loop of Raft's turns; null on that one, and where there is none. */
    private final @Nullable Dispatcher atRaft;
    /** Connections that have moved to this loop, or are about to. */
    private final AtomicInteger placesTaken = new AtomicInteger();

    private final Set<Connection> connections = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean stopping;
    private @Nullable Promise<Void> whenEmpty;

    Dispatcher(HttpServer server, Context context, @Nullable Dispatcher atRaft) {
        this.server = server;
        this.vertx = context.owner();
        this.context = context;
        this.atRaft = atRaft;
        this.routes = server.routes(context);
        this.replies = new ReplyQueue(context);
        this.uploads = new UploadPacer(vertx);
        this.bodies = new SharedBodies(server.memory());
        this.otherTimer = server.metrics.httpTimer("other", "other");
    }

    /** A connection was accepted, and nothing was read from it. */
    void connected(NetSocket socket) {
        ChannelHandlerContext last = VertxInternals.lastHandler(socket);
        server.acceptsOn(last.channel().parent());
        ClientBudget budget =
                stopping ? null : server.budgets().admit(last.channel().remoteAddress());
        if (budget == null) {
            var unused = last.channel().close();
            return;
        }
        ConnectionTimeouts times = new ConnectionTimeouts(last.channel(), server.config, nowMillis());

        Connection connection = new Connection(this, last, times, budget);
        Http1ServerConfig decoding = new Http1ServerConfig()
                .setMaxInitialLineLength(Limits.REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(Limits.HEADER_BYTES_MAX)
                .setMaxChunkSize(64 << 10);
        last.pipeline()
                .addBefore(last.name(), "requestDecoder", new StrictDecoder(decoding, times, this::nowMillis))
                .addBefore(last.name(), ENCODER, VertxInternals.responseEncoder())
                .addBefore(last.name(), "connection", connection);
        TlsPort tls = server.tls();
        if (tls != null) {
            tls.accept(
                    last.channel(), () -> last.pipeline().addBefore("connection", "scheme", new WrongScheme.Marker()));
        }
        connections.add(connection);

        last.channel().closeFuture().addListener(closed -> connection.ended());
        socket.shutdownHandler(timeout -> connection.shutDown());
    }

    /** Where there is a place for one more connection beside Raft's turns, which is taken now; null: nowhere. */
    @Nullable
    Dispatcher placeAtRaft() {
        Dispatcher other = stopping ? null : atRaft;
        if (other != null && other.placesTaken.incrementAndGet() > Limits.CONNECTIONS_AT_RAFT_MAX) {
            other.placeIsFree();
            return null;
        }
        return other;
    }

    void leaves(Connection connection) {
        connections.remove(connection);
    }

    void joins(Connection connection) {
        connections.add(connection);
        if (stopping) {
            connection.shutDown();
        }
    }

    /** A connection of this loop was closed. */
    void disconnected(Connection connection) {
        connections.remove(connection);
        connection.budget.close();
        completeIfEmpty();
    }

    /** Any thread. */
    void placeIsFree() {
        placesTaken.decrementAndGet();
    }

    /** Closes the connections that have been too long at what they do. */
    void sweep() {
        long now = nowMillis();
        List<Connection> overdue = new ArrayList<>();
        for (Connection connection : connections) {
            if (connection.times.isOverdue(now) || (server.memory().isScarce() && connection.pinsMemory())) {
                overdue.add(connection);
            }
        }
        for (Connection connection : overdue) {
            connection.abort();
        }
        if (server.budgets().isRequestMemoryScarce()) {
            List.copyOf(connections).forEach(connection -> connection.rejectStalledUpload(now));
        }
    }

    /** From now on every request is refused. */
    void stop() {
        stopping = true;
    }

    /** The same, and has each connection end once its requests are answered; completes when all have. Any thread. */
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

    /** Closes all connections without responding. Any thread. */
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

    /** A request's header was read. */
    void handle(Exchange exchange) {
        if (exchange.connection.isFlooded()) {
            exchange.connection.abort();
            return;
        }
        try {
            checkVersion(exchange.request().protocolVersion());
            perform(exchange, exchange.route(routes));
        } catch (Refused refused) {
            refuse(exchange, refused);
        } catch (RuntimeException unexpected) {
            exchange.fail(unexpected);
        }
    }

    /**
     * Answers what was refused. A client that asks too often hears it only after a second, and no other request of that connection begins
     * before: to refuse it as fast as it asks would cost the others as much as to serve it.
     */
    void refuse(Exchange exchange, Refused refused) {
        if (refused.delayMillis() > 0) {
            exchange.holdBackOthers();
            routes.after(refused.delayMillis(), () -> exchange.response().send(refused.problem()));
        } else {
            exchange.response().send(refused.problem());
        }
    }

    /** A later 1.x is spoken as 1.1 (RFC 9110, 2.5). */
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
        if (exchange.head().expectsContinue() && route.hasRedirected(exchange)) {
            return;
        }
        route.handler.accept(exchange);
    }

    /** A request's header cannot be read. */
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
            server.log.warn(exchange.connection.peerHost(), exchange.connection.peerHost() + wrong.told());
            problem = Problem.badRequest(String.valueOf(wrong.getMessage()));
        } else {
            problem = Problem.badRequest("malformed HTTP/1.1 request: " + (cause == null ? "" : cause.getMessage()));
        }
        exchange.response().send(problem);
    }

    long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }

    /** Logs what nobody expected, and returns the id that it is logged under. */
    String logFailure(Throwable cause, HttpRequest request) {
        String id = UUID.randomUUID().toString();
        log.error("{}: {} {} failed", id, request.method(), request.uri(), cause);
        return id;
    }
}
