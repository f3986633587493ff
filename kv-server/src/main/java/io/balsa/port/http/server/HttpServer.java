package io.balsa.port.http.server;

import io.balsa.base.logging.QuietLog;
import io.balsa.base.logging.SocketFailure;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ListeningSocket;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.admission.ProcessToken;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.report.audit.AuditLog;
import io.balsa.report.metrics.Metrics;
import io.balsa.tls.TlsPort;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.shareddata.LocalMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a {@link Service} with Vert.x's HTTP server, on several event loops that share one port. Thread-safe. */
public final class HttpServer {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.http.HttpServer");

    /** The connections that may wait in the kernel until the port accepts them. */
    static final int BACKLOG = 4096;

    private static final long SWEEP_MILLIS_MAX = 1_000;
    private static final long STOP_SECONDS = 10;

    final HttpConfig config;
    final Metrics metrics;
    final ListeningSocket listening;

    /** A rate-limited log for errors that clients may repeat. */
    final QuietLog log = new QuietLog(LOG);

    private final Budgets budgets;
    private final Service service;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private volatile int port;
    private volatile @Nullable TlsPort tls;
    private volatile @Nullable AuditLog audit;
    private volatile ProtectedMode protectedMode = ProtectedMode.OFF;
    private volatile boolean acceptsProcessToken;

    public HttpServer(HttpConfig config, Metrics metrics, Service service) {
        this(config, new Budgets(config.limits(), metrics), metrics, service);
    }

    /** Creates a server that shares its {@code budgets} with another port. */
    public HttpServer(HttpConfig config, Budgets budgets, Metrics metrics, Service service) {
        this.config = config;
        this.metrics = metrics;
        this.service = service;
        this.port = config.port();
        this.budgets = budgets;
        this.listening = new ListeningSocket(budgets.reserveSize());
    }

    public ResponseMemory memory() {
        return budgets.memory();
    }

    Budgets budgets() {
        return budgets;
    }

    /** Builds the routes for one event loop. */
    Routes routes(Context context) {
        Routes routes = new Routes(config, metrics, new Routes.Loop() {
            @Override
            public void execute(Runnable task) {
                context.runOnContext(_ -> task.run());
            }

            @Override
            public void every(long millis, Runnable task) {
                context.runOnContext(_ -> context.owner().setPeriodic(millis, timer -> task.run()));
            }

            @Override
            public void after(long millis, Runnable task) {
                context.runOnContext(_ -> context.owner().setTimer(millis, timer -> task.run()));
            }
        });
        service.register(routes);
        routes.complete();
        return routes;
    }

    /** Enables HTTPS. Call before {@link #start}. The caller closes {@code tls} after {@link #stop}. */
    public void useTls(TlsPort tls) {
        this.tls = tls;
    }

    /** Records denials and requests to {@link Route#audited} routes in {@code log}. Call before {@link #start}. */
    public void useAuditLog(AuditLog log) {
        this.audit = log;
    }

    /** Applies {@code mode} to all routes except {@link Route#probe probes}. Call before {@link #start}. */
    public void useProtectedMode(ProtectedMode mode) {
        this.protectedMode = mode;
    }

    /** Makes protected mode take requests with the {@link ProcessToken} for local ones. Call before {@link #start}. */
    public void acceptProcessToken() {
        acceptsProcessToken = true;
    }

    /** Returns whether a request has the process token, and if so removes it, because it identifies no user. */
    boolean takeProcessToken(MultiMap headers) {
        boolean hasToken = acceptsProcessToken && ProcessToken.isIn(headers.get(HttpHeaders.AUTHORIZATION));
        if (hasToken) {
            headers.remove(HttpHeaders.AUTHORIZATION);
        }
        return hasToken;
    }

    ProtectedMode protectedMode() {
        return protectedMode;
    }

    @Nullable
    AuditLog audit() {
        return audit;
    }

    @Nullable
    TlsPort tls() {
        return tls;
    }

    /** Listens on {@code instances} event loops. Completes with the port once all of them are listening. */
    public Future<Integer> start(Vertx vertx, int instances) {
        return listen(vertx, instances)
                .map(id -> port)
                .recover(failure -> Future.failedFuture(new IOException(
                        "cannot listen for clients on " + config.host() + ":" + port + ": "
                                + SocketFailure.reason(failure)
                                + "; check that the port is free and that the address belongs to this host",
                        failure)));
    }

    /** Blocks while it resolves the host, which Vert.x would pass to its own DNS client. */
    private Future<String> listen(Vertx vertx, int instances) {
        try {
            SocketAddress address =
                    address(vertx, InetAddress.getByName(config.host()).getHostAddress());
            return vertx.deployVerticle(
                    () -> new ListenerVerticle(address), new DeploymentOptions().setInstances(instances));
        } catch (UnknownHostException unknown) {
            return Future.failedFuture(unknown);
        }
    }

    /** Returns an executor for each event loop whose tasks wait behind new connections. Call after {@link #start}. */
    public List<Executor> arrivalQueues() {
        return listeners.stream()
                .<Executor>map(listener -> listener.dispatcher()::runAfterArrivals)
                .toList();
    }

    /** Returns the bound port once {@link #start} has completed. */
    public int port() {
        return port;
    }

    /**
     * Records the port that an event loop has bound. Fails if another event loop has bound a different port, because
     * clients would use only one of the two and the other loop would silently stay idle.
     */
    private synchronized void recordPort(int actualPort) {
        if (port != 0 && port != actualPort) {
            throw new IllegalStateException("event loops listen on two ports, " + port + " and " + actualPort);
        }
        port = actualPort;
    }

    /** Rejects new requests, and completes when those in flight have finished, or after 10 s. */
    public Future<Void> stop() {
        return listening.close().compose(closed -> drain());
    }

    /** Closes all connections without responding to the requests in flight. Does not block; {@link #stop} must follow. */
    public void abort() {
        var _ = listening.close();
        listeners.forEach(listener -> listener.dispatcher().abort());
    }

    private Future<Void> drain() {
        return Future.join(listeners.stream().map(Listener::shutDown).toList()).mapEmpty();
    }

    /**
     * Returns the listening address. All event loops must use the same address, so that Vert.x lets them share one
     * socket. With port 0 (any free port), Vert.x shares the socket among listeners that pass the same ID, so each
     * {@code HttpServer} takes its own ID from a counter.
     */
    private SocketAddress address(Vertx vertx, String ip) {
        if (config.port() != 0) {
            return SocketAddress.inetSocketAddress(config.port(), ip);
        }
        LocalMap<String, Integer> counters = vertx.sharedData().getLocalMap(HttpServer.class.getName());
        return SocketAddress.sharedRandomPort(counters.merge("random ports", 1, Integer::sum), ip);
    }

    /** Schedules the periodic timeout check. Must be called on the event loop of {@code dispatcher}. */
    private void scheduleSweep(Vertx vertx, Dispatcher dispatcher) {
        PortLimits limits = config.limits();
        long shortest = Math.min(limits.headMillisMax(), Math.min(limits.bodyMillisMax(), limits.idleMillisMax()));
        long period = Math.clamp(shortest / 4, 10, SWEEP_MILLIS_MAX);
        vertx.setPeriodic(period, timer -> dispatcher.sweep());
    }

    private static HttpServerOptions options() {
        return new HttpServerOptions()
                .setAcceptBacklog(BACKLOG)
                .setHttp2ClearTextEnabled(false)
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setMaxInitialLineLength(Limits.REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(Limits.HEADER_BYTES_MAX)
                .setMaxChunkSize(64 << 10)
                .setStrictThreadMode(true); // Otherwise Vert.x queues responses where no budget counts them.
    }

    /** One event loop's share of the connections. */
    private record Listener(io.vertx.core.http.HttpServer server, Dispatcher dispatcher) {
        Future<Void> shutDown() {
            return dispatcher.shutDown(STOP_SECONDS).compose(drained -> server.close());
        }
    }

    /** Opens a {@link Listener} on the event loop that Vert.x gives it. */
    private final class ListenerVerticle extends VerticleBase {
        private final SocketAddress address;

        ListenerVerticle(SocketAddress address) {
            this.address = address;
        }

        @Override
        public Future<?> start() {
            Dispatcher dispatcher = new Dispatcher(HttpServer.this, context);
            scheduleSweep(vertx, dispatcher);
            return vertx.createHttpServer(options())
                    .connectionHandler(dispatcher::connected)
                    .requestHandler(dispatcher::received)
                    .invalidRequestHandler(dispatcher::received)
                    // Logging an OutOfMemoryError, at any level, makes the server exit.
                    .exceptionHandler(cause -> LOG.debug("connection failed", cause))
                    .listen(address)
                    .map(server -> {
                        recordPort(server.actualPort());
                        return listeners.add(new Listener(server, dispatcher));
                    });
        }
    }
}
