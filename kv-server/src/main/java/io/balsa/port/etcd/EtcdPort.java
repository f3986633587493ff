package io.balsa.port.etcd;

import io.balsa.node.Node;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.etcd.auth.AuthService;
import io.balsa.port.etcd.auth.Passwords;
import io.balsa.port.etcd.auth.RoleService;
import io.balsa.port.etcd.auth.UserService;
import io.balsa.port.etcd.cluster.ClusterService;
import io.balsa.port.etcd.cluster.HashService;
import io.balsa.port.etcd.cluster.MaintenanceService;
import io.balsa.port.etcd.cluster.MetricsService;
import io.balsa.port.etcd.cluster.ProbeService;
import io.balsa.port.etcd.cluster.SnapshotService;
import io.balsa.port.etcd.kv.KvService;
import io.balsa.port.etcd.lease.LeaseService;
import io.balsa.port.etcd.lock.LockService;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.ServerState;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.server.EtcdServer;
import io.balsa.port.etcd.server.ServerEnvironment;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.LargeReads;
import io.balsa.port.etcd.support.NodeState;
import io.balsa.port.etcd.support.Sessions;
import io.balsa.port.etcd.support.StoreSetup;
import io.balsa.port.etcd.watch.WatchService;
import io.balsa.port.watch.WatchLoop;
import io.balsa.report.audit.AuditLog;
import io.balsa.report.metrics.Metrics;
import io.balsa.tls.TlsPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects the etcd services to the node and to the server that carries their calls. */
public final class EtcdPort {
    private static final long MEMBER_URLS_MILLIS = 2_000;

    private final Backend backend;
    private final StoreSetup setup;
    private final Budgets budgets;
    private final Metrics metrics;
    private final CallCounts counts = new CallCounts();
    private final Passwords passwords = new Passwords();
    private final Sessions sessions;
    private final EtcdServer server;

    private volatile Runnable cancelTimers = () -> {};

    /** Creates the port without opening it. {@code tls} is null for plaintext. */
    public EtcdPort(
            Backend backend,
            Budgets budgets,
            ProtectedMode protectedMode,
            @Nullable TlsPort tls,
            AuditLog audit,
            Metrics metrics,
            int tokenSeconds) {
        this.backend = backend;
        Node node = backend.node();
        setup = new StoreSetup(node);
        this.budgets = budgets;
        this.metrics = metrics;
        sessions = new Sessions(node::access, System::currentTimeMillis, tokenSeconds);
        ServerState state =
                new NodeState(new EtcdNode(node, backend.clusterId(), setup), sessions, backend.isRemoved());
        server = new EtcdServer(
                new ServerEnvironment(budgets, protectedMode, tls, audit, metrics, counts, state), this::register);
    }

    /** Creates the services of one event loop, on that loop. */
    private void register(Handlers handlers) {
        EtcdNode gateway = new EtcdNode(backend.node(), backend.clusterId(), setup);
        WatchLoop watches = backend.watches().on(handlers.loop(), backend.node());
        LargeReads largeReads = new LargeReads(budgets, System::nanoTime, Integer.MAX_VALUE);
        List<Service> services = List.of(
                new KvService(gateway, budgets, largeReads),
                new LeaseService(gateway, budgets.memory()),
                new WatchService(gateway, watches, budgets),
                new LockService(gateway, watches),
                new ClusterService(gateway, backend.urls()),
                new MaintenanceService(gateway, backend.store(), backend.transfer()),
                new ProbeService(gateway, backend.store(), backend.lastTurnAgeMillis()),
                new SnapshotService(
                        gateway,
                        backend.backups(),
                        backend.clusterId(),
                        backend.clusterUuid(),
                        budgets.memory(),
                        metrics.snapshots()),
                new HashService(gateway, largeReads),
                new MetricsService(gateway, metrics, counts),
                new AuthService(gateway, passwords, sessions, budgets),
                new UserService(gateway, passwords),
                new RoleService(gateway));
        services.forEach(service -> service.register(handlers));
    }

    /**
     * Opens the port, whose number must not be 0. The result completes when it listens, or fails with an
     * {@link IOException}.
     */
    public Future<?> start(Vertx vertx, HostAndPort address, int eventLoops) {
        long urlsTimer =
                vertx.setPeriodic(MEMBER_URLS_MILLIS, timer -> backend.urls().refresh());
        long setupTimer = vertx.setPeriodic(StoreSetup.INTERVAL_MILLIS, timer -> setup.check());
        cancelTimers = () -> {
            vertx.cancelTimer(urlsTimer);
            vertx.cancelTimer(setupTimer);
        };
        return server.start(vertx, address, eventLoops);
    }

    /**
     * Ends all streams and closes the port. The result completes when the remaining calls have ended, or after 10 s.
     */
    public Future<Void> stop() {
        cancelTimers.run();
        return server.stop();
    }

    /** Closes the port and all connections without waiting, as a crash would. */
    public void abort() {
        cancelTimers.run();
        server.abort();
    }
}
