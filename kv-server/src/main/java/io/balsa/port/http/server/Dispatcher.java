package io.balsa.port.http.server;

import io.balsa.base.platform.VertxInternals;
import io.balsa.port.admission.ClientBudget;
import io.balsa.port.admission.ExceededLimit;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.admission.SharedBodies;
import io.balsa.report.metrics.HttpTimer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches the requests of one event loop's connections to their {@link Route}s. Owned by that loop. */
final class Dispatcher {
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
    /** Paces the first read of new connections. They have their own queue, so that a probe does not wait behind uploads. */
    final LoopPacer arrivals;
    /** The buffer that all JSON responses of this event loop reuse. */
    final JsonBuffer json = new JsonBuffer();

    final DateHeader date = new DateHeader();
    /** Times the requests that match no route. */
    final HttpTimer otherTimer;

    private final IdentityHashMap<HttpConnection, Connection> connections = new IdentityHashMap<>();

    private boolean stopping;
    private @Nullable Promise<Void> whenEmpty;

    Dispatcher(HttpServer server, Context context) {
        this.server = server;
        this.vertx = context.owner();
        this.context = context;
        this.routes = server.routes(context);
        this.replies = new ReplyQueue(context);
        this.uploads = new LoopPacer(vertx);
        this.arrivals = LoopPacer.ofNewConnections(vertx);
        this.bodies = new SharedBodies(server.memory());
        this.otherTimer = server.metrics.httpTimer("other", "other");
    }

    /** Sets up a newly accepted connection, or closes it if the server is stopping or even its reserve is full. */
    void connected(HttpConnection http) {
        Channel channel = VertxInternals.channel(http);
        server.listening.discoverFrom(channel);
        Runnable close = () -> {
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                var _ = first.close(); // Bypasses the handlers that would wait for unsent data.
            }
        };
        ClientBudget budget = stopping ? null : server.budgets().admitOrReserve(channel.remoteAddress(), close);
        if (budget == null) {
            close.run();
            return;
        }
        Connection connection = new Connection(this, channel, budget);
        connections.put(http, connection);
        http.closeHandler(closed -> {
            connections.remove(http);
            connection.closed();
            completeIfEmpty();
        });
        connection.open();
    }

    /** Runs a task after the new connections that wait for this loop, also in the kernel's backlog. Thread-safe. */
    void runAfterArrivals(Runnable task) {
        context.runOnContext(_ -> arrivals.runAfterQueue(task, HttpServer.BACKLOG));
    }

    /** Receives each request from Vert.x, valid or not. */
    void received(HttpServerRequest request) {
        Objects.requireNonNull(connections.get(request.connection())).begin(request);
    }

    /**
     * Closes the connections that have timed out or whose stream protected mode now rejects, and rejects stalled uploads
     * while memory is scarce.
     */
    void sweep() {
        boolean isRequestMemoryScarce = server.budgets().isRequestMemoryScarce();
        // Vert.x reports a closed connection in a later task, so the map does not change meanwhile.
        for (Connection connection : connections.values()) {
            if (connection.timeouts.isExpired() || (server.memory().isScarce() && connection.pinsMemory())) {
                connection.abort();
            } else if (connection.hasRejectedStream()) {
                connection.shutDown();
            } else if (isRequestMemoryScarce) {
                connection.rejectStalledUpload();
            }
        }
    }

    /**
     * Rejects new requests, and closes each connection once its request has completed. Completes when all are closed,
     * or after {@code secondsMax}. Vert.x's own shutdown would cut off responses that are not sent yet. Thread-safe.
     */
    Future<Void> shutDown(long secondsMax) {
        Promise<Void> empty = Promise.promise();
        context.runOnContext(_ -> {
            stopping = true;
            whenEmpty = empty;
            connections.values().forEach(Connection::shutDown);
            completeIfEmpty();
            vertx.setTimer(secondsMax * 1_000, late -> empty.tryComplete());
        });
        return empty.future();
    }

    /** Closes all connections without responding. Thread-safe. */
    void abort() {
        context.runOnContext(_ -> {
            stopping = true;
            connections.values().forEach(Connection::abort);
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
            routes.after(refused.delayMillis(), () -> exchange.response().send(refused.problem()));
        } else {
            exchange.response().send(refused.problem());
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
            route = exchange.route(routes);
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
        } else if (isFromJavaClient(exchange.request())) {
            budget.countRefusal();
            throw new Refused(Problem.tooManyConnections(exceeded));
        }
    }

    /** Returns whether a request comes directly from a Java client that has had a response, and so names its cluster. */
    private static boolean isFromJavaClient(HttpServerRequest request) {
        return JAVA_CLIENT.equals(request.getHeader(HttpHeaders.CONNECTION))
                && request.headers().contains("Keep-Alive")
                && request.headers().contains(RequestHead.CLUSTER);
    }

    /** Rejects a request whose request line or headers cannot be decoded. */
    void handleInvalid(Exchange exchange) {
        Problem problem = switch (exchange.request().decoderResult().cause()) {
            case TooLongHttpLineException _ ->
                Problem.of(
                                Problem.URI_TOO_LONG,
                                "the request line exceeds the limit of " + Limits.REQUEST_LINE_BYTES_MAX + " bytes")
                        .with("limit", Limits.REQUEST_LINE_BYTES_MAX);
            case TooLongFrameException _ ->
                Problem.of(
                                Problem.HEADERS_TOO_LARGE,
                                "the request headers exceed the limit of " + Limits.HEADER_BYTES_MAX + " bytes")
                        .with("limit", Limits.HEADER_BYTES_MAX);
            case Refused refused -> refused.problem();
            case Throwable other -> Problem.malformed(String.valueOf(other.getMessage()));
        };
        exchange.response().send(problem);
    }

    /** Logs an unexpected exception, and returns the ID of the log entry for the error response. */
    String logFailure(Throwable cause, HttpServerRequest request) {
        String id = UUID.randomUUID().toString();
        log.error("{}: {} {} failed", id, request.method(), request.uri(), cause);
        return id;
    }
}
