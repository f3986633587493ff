package io.balsa.port.etcd.server;

import io.balsa.base.platform.VertxInternals;
import io.balsa.port.admission.ClientBudget;
import io.balsa.port.admission.CrossSiteGuard;
import io.balsa.port.admission.ListeningSocket;
import io.balsa.port.admission.LoopPacer;
import io.balsa.port.admission.SharedBodies;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.tls.TlsPort;
import io.netty.channel.Channel;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.NetSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** Accepts one event loop's connections and starts a call for each request. Owned by that loop. */
final class CallDispatcher {
    static final long SWEEP_MILLIS = 500;

    /** How long streams that require a leader stay open without one. It is long enough for a normal election. */
    private static final long LEADERLESS_MILLIS_MAX = 3_000;

    private static final List<String> APPLICATION_PROTOCOLS = List.of("h2", "http/1.1");
    private static final RpcError TLS_REQUIRED =
            StatusCode.FAILED_PRECONDITION.error("this port requires TLS; connect with https://");
    private static final RpcError ONE_HOST =
            StatusCode.INVALID_ARGUMENT.error("a request must have exactly one Host header");
    private static final RpcError CROSS_SITE = StatusCode.PERMISSION_DENIED.error(
            "requests from web pages must have the same origin, and Content-Type: application/json");

    final ServerEnvironment environment;
    final CallLimit calls;
    final Context context;
    final ScheduledExecutorService loop;
    final SharedBodies bodies;
    final LoopPacer reading;
    final LoopPacer parsing;
    /**
     * Paces the encoding of large responses. It is separate from the pacer for parsing requests, so that encoding never
     * waits behind uploads: the node stops applying entries while too many results are waiting to be encoded.
     */
    final LoopPacer encoding;

    private final ListeningSocket listening;
    private final VertxHttp http;
    private final Router router;
    private final Set<ClientConnection> connections = new HashSet<>();
    private long leaderSeenMillis = nowMillis();
    private boolean stopping;

    CallDispatcher(
            ServerEnvironment environment,
            CallLimit calls,
            ListeningSocket listening,
            Context context,
            Service service) {
        this.listening = listening;
        this.environment = environment;
        this.calls = calls;
        this.context = context;
        http = new VertxHttp(context);
        loop = VertxInternals.eventLoop(context);
        bodies = new SharedBodies(environment.budgets().memory());
        reading = new LoopPacer(context.owner());
        parsing = new LoopPacer(context.owner());
        encoding = new LoopPacer(context.owner());
        Handlers handlers = new Handlers(loop);
        service.register(handlers);
        router = new Router(handlers, environment.metrics(), environment.counts());
    }

    static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }

    void connected(NetSocket socket) {
        Channel channel = VertxInternals.channel(socket);
        listening.discoverFrom(channel);
        ClientBudget budget =
                stopping || isRemoved() ? null : environment.budgets().admit(channel.remoteAddress());
        if (budget == null) {
            var _ = channel.close();
            return;
        }
        listening.admitted(channel);
        ClientConnection connection = new ClientConnection(this, channel, budget);
        connections.add(connection);
        var _ = channel.closeFuture().addListener(closed -> {
            connections.remove(connection);
            connection.closed();
        });
        socket.exceptionHandler(connection::failed);
        http.serve(channel, connection::setProtocol, request -> handle(connection, request), connection::failed);
        TlsPort tls = environment.tls();
        if (tls != null) {
            tls.accept(channel, APPLICATION_PROTOCOLS, _ -> connection.rejectPlaintext());
        }
    }

    private void handle(ClientConnection connection, HttpServerRequest request) {
        String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
        boolean isGrpc = request.version() == HttpVersion.HTTP_2 && GrpcWire.accepts(type);
        Route<?, ?> route = router.other;
        RpcError refusal = null;
        try {
            route = router.find(request, isGrpc);
        } catch (RpcException unknown) {
            refusal = unknown.error();
        }
        if (connection.isRejected()) {
            refusal = TLS_REQUIRED;
        } else if (!hasValidHostCount(request)) {
            refusal = ONE_HOST;
        } else if (stopping) {
            refusal = Errors.STOPPED;
        } else if (refusal == null && !isGrpc && isCrossSite(request, type)) {
            refusal = CROSS_SITE;
        }
        Wire wire = isGrpc
                ? new GrpcWire(request)
                : new JsonWire(request.response(), route.handler().method().kind());
        new ServerCall<>(connection, request, wire, isGrpc, route).start(refusal);
    }

    /** RFC 9112, section 3.2. */
    private static boolean hasValidHostCount(HttpServerRequest request) {
        int hosts = request.headers().getAll(HttpHeaders.HOST).size();
        return hosts == 1 || (hosts == 0 && request.version() != HttpVersion.HTTP_1_1);
    }

    private static boolean isCrossSite(HttpServerRequest request, @Nullable String type) {
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        return request.method().equals(HttpMethod.POST)
                && CrossSiteGuard.rejectsPost(
                        origin, type, request.getHeader("sec-fetch-site"), request.getHeader(HttpHeaders.HOST));
    }

    /**
     * Returns whether this server has been removed from the cluster. It then closes all connections, because only that
     * makes clients move to another server.
     */
    private boolean isRemoved() {
        return !environment.server().hasLeader() && environment.server().isRemoved();
    }

    /** Enforces the timeouts of connections and calls. */
    void sweep() {
        long now = nowMillis();
        if (isRemoved()) {
            List.copyOf(connections).forEach(ClientConnection::abort);
        }
        if (environment.server().hasLeader()) {
            leaderSeenMillis = now;
        }
        boolean leaderless = now - leaderSeenMillis > LEADERLESS_MILLIS_MAX;
        List.copyOf(connections).forEach(connection -> connection.sweep(now, leaderless));
    }

    void abort() {
        stopping = true;
        List.copyOf(connections).forEach(ClientConnection::abort);
    }

    /**
     * Closes the listening socket, ends the long-lived calls and rejects new calls. The clients of the ended calls
     * reconnect immediately. If the socket were still open, Vert.x would log a stack trace for each connection that
     * arrives while it shuts down.
     */
    Future<Void> stop() {
        stopping = true;
        Future<Void> closed = listening.close();
        List.copyOf(connections).forEach(ClientConnection::stop);
        return closed;
    }
}
