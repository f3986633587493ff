package io.balsa.server;

import io.balsa.base.logging.LogQueue;
import io.balsa.base.logging.ServerLog;
import io.balsa.base.platform.NativeMemory;
import io.balsa.base.platform.VertxInternals;
import io.balsa.kv.machine.ChangeLog;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.Node;
import io.balsa.node.Snapshots;
import io.balsa.node.SpaceGuard;
import io.balsa.node.StallGuard;
import io.balsa.node.StorageException;
import io.balsa.node.TurnBudget;
import io.balsa.node.loop.RaftLoop;
import io.balsa.node.loop.RaftThread;
import io.balsa.peer.forward.ForwardedRequests;
import io.balsa.peer.forward.ForwardingNode;
import io.balsa.peer.transport.TcpTransport;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.admission.ProcessToken;
import io.balsa.port.http.Api;
import io.balsa.port.http.cluster.ProbeService;
import io.balsa.port.http.cluster.StartupReplay;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.port.http.server.HttpServer;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.LocalSettings;
import io.balsa.port.watch.Watches;
import io.balsa.report.audit.AuditEntry;
import io.balsa.report.audit.AuditLog;
import io.balsa.report.locks.HistoryFile;
import io.balsa.report.locks.LockHistory;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.StoreSizes;
import io.balsa.report.metrics.StoreView;
import io.balsa.server.auth.AuthenticationGuard;
import io.balsa.server.auth.OperatorToken;
import io.balsa.server.auth.TokenExpiry;
import io.balsa.server.check.ExposureCheck;
import io.balsa.server.check.StartupCheck;
import io.balsa.server.cluster.AddressUpdater;
import io.balsa.server.cluster.ClaimGuard;
import io.balsa.server.cluster.GrowthGuard;
import io.balsa.server.cluster.JoinGuard;
import io.balsa.server.cluster.Peers;
import io.balsa.server.cluster.RaftLeaderTransfer;
import io.balsa.server.cluster.TransportJournals;
import io.balsa.server.cluster.TransportMemberProbe;
import io.balsa.server.cluster.TransportRemoteServers;
import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.vitals.FollowerLag;
import io.balsa.server.vitals.PeerReports;
import io.balsa.server.vitals.StallAlarm;
import io.balsa.server.vitals.VitalsMonitor;
import io.balsa.storage.Store;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TlsPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates, connects and closes all components of one server. It serves from {@link #start} until {@link #close}. It
 * halts if an invariant is violated or the disk fails, because its state can then no longer be trusted.
 */
public final class Server implements AutoCloseable {
    private static final Logger LOG = ServerLog.LOG;

    /** The property for Netty's Flight Recorder events. They are off by default, because they slow down startup. */
    private static final String NETTY_JFR = "io.netty.jfr.enabled";

    private static final int EVENT_LOOPS = 2;
    private static final int REQUESTS_MAX = 16_384;
    /**
     * The maximum size of the results that wait to be encoded as responses. A longer queue would only delay small
     * responses behind large ones.
     */
    private static final long QUEUED_RESULT_BYTES_MAX = 24 << 20;

    private static final int MESSAGE_BATCHES_MAX = 16_384;
    private static final long LEADER_TRANSFER_MILLIS_MAX = 2_000;
    private static final long START_SECONDS_MAX = 30;
    private static final long STOP_SECONDS_MAX = 15;
    /** The delay before the JVM metrics are registered, so that they do not slow down startup. */
    private static final long JVM_METERS_DELAY_MILLIS = 5_000;

    private static final long WATCHES_RELAX_MILLIS = 60_000;

    private final ServerConfig config;
    private final Host host;
    private final CloseStack closeStack;
    private final CompletableFuture<@Nullable Throwable> terminated = new CompletableFuture<>();
    private final Metrics metrics;
    private final Store store;
    private final QuarantineCheck quarantine;
    private final LeadershipMonitor leadership;
    private final RaftTelemetry telemetry;
    private final Watches watches;
    private final Vertx vertx;
    private final ServerTls tls;
    private final Listeners listeners;
    private final Peers peers;
    private final DiskSpaceMonitor spaceMonitor;

    private final RaftThread raftThread;
    private final VitalsMonitor vitals;
    private final OperatorToken operatorToken;
    private final ClientServices shared;
    private final Api api;
    private final HttpServer http;
    private final AuditLog audit;
    private final EtcdListener etcd;
    private @Nullable Thread closingThread;

    /** Creates the components and registers them with {@code closeStack}, so that they are closed even after a failure. */
    private Server(ServerConfig config, Host host, int quarantineCount, CloseStack closeStack) throws IOException {
        this.config = config;
        this.host = host;
        this.closeStack = closeStack;
        metrics = closeStack.closeLater(new Metrics());
        // Load the TLS files first, so that a bad file is reported before the slow integrity check of the store.
        tls = closeStack.closeLater(new ServerTls(config.tls(), metrics));
        store = closeStack.closeLater(Store.open(
                config.dataDirectory(),
                config.cluster().id(),
                config.id(),
                config.store(),
                new StoreTelemetry(config.id(), metrics)));
        quarantine = new QuarantineCheck(store);
        leadership = closeStack.closeLater(new LeadershipMonitor(config, store, metrics));
        watches = new Watches(
                config.watchBytes(),
                config.timeouts().electionMillisMax(),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                new ChangeLog.Memory(NativeMemory::allocate, NativeMemory::free));
        telemetry = leadership.telemetry(config);
        Snapshots snapshots = store.openSnapshots(this::raftThread, this::halt, telemetry);
        vertx = openVertx(EVENT_LOOPS);
        listeners = closeStack.closeLater(new Listeners(config));
        ConsensusCore core = new ConsensusCore(config, store, closeStack.closeLater(watches.log()));
        peers = new Peers(
                config,
                store,
                listeners,
                openVertx(1),
                core.membership(),
                this::handlePeerRequest,
                this::raftThread,
                tls.raft());
        spaceMonitor = new DiskSpaceMonitor(config.id(), store.space(), peers);

        RaftLoop loop = core.loop(snapshots, peers.transport(), watches::stateAdvanced, telemetry, turnBudget());
        raftThread = new RaftThread(
                loop,
                peers.transport().thread(),
                new StallGuard(config.timeouts()),
                REQUESTS_MAX,
                MESSAGE_BATCHES_MAX,
                this::halt);
        vitals = vitalsMonitor();
        operatorToken = operatorToken();
        HttpConfig httpConfig = httpConfig();
        Node node = new SpaceGuard(guarded(raftThread), spaceMonitor, telemetry);
        ForwardingNode forwarding = openForwarding(node);
        ExposureCheck exposure = new ExposureCheck(config);
        shared = clientServices(node, forwarding, httpConfig.limits(), exposure);
        api = api(forwarding, recordHolders(core, loop), exposure);
        audit = closeStack.closeLater(
                new AuditLog(config.auditLog(), config.id().toString(), config.dataDirectory()));
        http = httpServer(httpConfig);
        etcd = new EtcdListener(config, listeners.etcd());
        exposure.warn();
        registerMetrics(quarantineCount, exposure);
    }

    private VitalsMonitor vitalsMonitor() {
        return new VitalsMonitor(
                raftThread,
                raftThread.stallGuard(),
                raftThread.leaseHold(),
                leadership.speed(),
                new PeerReports(peers.transport()),
                config.leaderPriority(),
                leadership.journal());
    }

    private LockHistory recordHolders(ConsensusCore core, RaftLoop loop) {
        HolderTelemetry holders =
                new HolderTelemetry(loop::isApplyingRecentEntry, loop::isApplyingNewEntry, metrics, this::audit);
        closeStack.closeLater(new HistoryFile(
                store.directory().path().resolve("journal/locks"),
                store.directory().id(),
                holders.history(),
                core::lastApplied,
                LOG::warn));
        core.setHolderListener(holders);
        return holders.history();
    }

    private TurnBudget turnBudget() {
        return new TurnBudget(
                TurnBudget.WORK_DEFAULT,
                this::queuedResultBytes,
                Math.min(QUEUED_RESULT_BYTES_MAX, host.memoryBytes() / 8));
    }

    private long queuedResultBytes() {
        return shared.budgets().memory().queuedBytes() + watches.queuedBytes();
    }

    private void registerMetrics(int quarantineCount, ExposureCheck exposure) {
        metrics.raft().node(raftThread::status);
        metrics.raft().voters(raftThread::status, config.location());
        metrics.raft().vitals(vitals::vitals);
        metrics.store().sizes(this::storeSizes, quarantineCount);
        metrics.store()
                .space(
                        store.space()::freeSpaceBytes,
                        store.space()::quotaUsedBytes,
                        config.store().space().quotaBytes(),
                        () -> spaceMonitor.spaceAlarm() != null);
        metrics.transport(peers::totals);
        metrics.droppedLogLines(LogQueue.SERVER::dropped);
        metrics.openPorts(() -> exposure.ports(raftThread.access().isAuthEnabled()));
        metrics.watches(watches::size, watches::behind, watches::oldestRevision);
    }

    private Vertx openVertx(int eventLoops) {
        if (System.getProperty(NETTY_JFR) == null) {
            System.setProperty(NETTY_JFR, "false");
        }
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(eventLoops)
                .setPreferNativeTransport(true)
                // The server serves no files through Vert.x, and a killed server would leave the cache in /tmp.
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false))
                // Disable the blocked-thread warnings: /livez and the slow commit log report stalls.
                .setMaxEventLoopExecuteTime(Long.MAX_VALUE));
        closeStack.closeLater(() -> await(vertx.close(), STOP_SECONDS_MAX));
        return vertx;
    }

    /** Returns the Raft thread to components that are created before it. They call this only after {@link #open}. */
    private RaftThread raftThread() {
        return raftThread;
    }

    /** Handles a peer request outside the Raft protocol. Runs on a worker thread and may block. */
    private byte[] handlePeerRequest(byte[] request) {
        boolean lags = raftThread.leaseHold().isLagging();
        return TransportRemoteServers.handle(api, peers.transport(), leadership.journal(), etcd.url(), lags, request);
    }

    private Node guarded(Node node) {
        Node joined = node;
        if (config.cluster().join()) {
            joined = new JoinGuard(node);
        } else if (config.cluster().isImplicit()) {
            joined = new ClaimGuard(new GrowthGuard(node, config.id()), () -> peers.claimedBy() != null);
        }
        return config.access().authEnabled() ? new AuthenticationGuard(joined) : joined;
    }

    private ForwardingNode openForwarding(Node node) {
        TcpTransport transport = peers.transport();
        transport.serveForwarded(follower -> new ForwardedRequests(node, transport.thread(), follower));
        return closeStack.closeLater(new ForwardingNode(
                node,
                transport.thread(),
                raftThread.stallGuard(),
                transport::linkTo,
                () -> queuedResultBytes() < QUEUED_RESULT_BYTES_MAX / 4));
    }

    private ClientServices clientServices(
            Node node, ForwardingNode forwarding, PortLimits limits, ExposureCheck exposure) {
        return new ClientServices(
                new ClusterView(
                        store.directory()::clusterId,
                        peers.identity()::uuid,
                        node,
                        peers::httpUrlOf,
                        peers::removedBy,
                        peers::claimedBy,
                        vitals::vitals),
                guarded(forwarding),
                new RaftLeaderTransfer(vertx, forwarding, true),
                raftThread::lastTurnAgeMillis,
                watches,
                new StoreView(this::storeSizes, spaceMonitor)
                        .withQuotaBytes(config.store().space().quotaBytes())
                        .withHistoryBytesMax(store.space().historyBytesMax())
                        .withMinFreeBytes(config.store().space().minFreeBytes()),
                new StoreBackups(store),
                new Budgets(limits, host.reserveSize(), metrics),
                exposure.protectedMode(() -> raftThread.access().isAuthEnabled(), this::isReady),
                metrics);
    }

    private HttpServer httpServer(HttpConfig httpConfig) {
        HttpServer server = new HttpServer(httpConfig, shared.budgets(), metrics, api);
        server.useAuditLog(audit);
        server.useProtectedMode(shared.protectedMode());
        if (!localToken().isEmpty()) {
            server.acceptProcessToken();
        }
        TlsPort https = tls.http();
        if (https != null) {
            server.useTls(https);
        }
        return server;
    }

    private Api api(ForwardingNode forwarding, LockHistory lockHistory, ExposureCheck exposure) {
        return new Api(
                shared.cluster(),
                new LocalSettings(
                        store.directory().id(),
                        config.access().authEnabled(),
                        exposure.isRaftOpen(),
                        operatorToken::createdMillis,
                        tls::expiry,
                        listeners.raftAddress().toString(),
                        config.location(),
                        config.sharedSettings(),
                        shared.budgets()::connections,
                        shared.budgets().limits().connectionsMax()),
                shared.store(),
                new RaftLeaderTransfer(vertx, forwarding, false),
                new TransportMemberProbe(peers.transport()),
                shared.lastTurnAgeMillis(),
                new StartupReplay(raftThread.status()),
                () -> etcd.isOpening(),
                new TransportJournals(leadership.journal(), peers.transport()),
                new TransportRemoteServers(
                        peers.transport(),
                        vitals.reports()::recent,
                        shared.forwardingNode(),
                        shared.forwardingTransfer()),
                metrics,
                watches,
                lockHistory,
                shared.backups(),
                version());
    }

    /**
     * Opens the data directory, joins the cluster and serves clients. After a failure, everything is closed again.
     *
     * @param quarantineCount how many stores this process has quarantined so far, for the metrics
     * @throws IOException if a setting is unusable or a port is taken
     * @throws CorruptStoreException if the store is corrupt
     * @throws StorageException if the data directory is in use or the disk fails
     */
    public static Server start(ServerConfig config, Host host, int quarantineCount)
            throws IOException, InterruptedException {
        StartupCheck.beforeStart(config, host.connectionCapacity(), host.connectionsMax(config));
        CloseStack closeStack = new CloseStack(config.id());
        try {
            Server server = new Server(config, host, quarantineCount, closeStack);
            server.open();
            return server;
        } catch (IOException | InterruptedException | RuntimeException | Error failure) {
            closeStack.closeAll();
            throw failure;
        }
    }

    private void open() throws IOException, InterruptedException {
        PlatformWarnings.log();
        leadership.start();
        store.space().snapshotSpace().expect(vitals::leaderSnapshotBytes);
        closeStack
                .closeLater(spaceMonitor)
                .start(
                        new MissingFilesCheck(
                                config.id(), store.openFiles(config.dataDirectory()), raftThread::dataMissing),
                        quarantine,
                        peers.identity()::maintain);
        raftThread.setLeaseClockPaused(true); // This server may become the leader before its ports are open.
        raftThread.start();
        closeStack.closeLater(raftThread::close);
        peers.formOrWait();
        TcpTransport transport = peers.transport();
        listeners.release(listeners.raft());
        int raftPort = await(transport.start(), START_SECONDS_MAX);
        closeStack.closeLater(() -> await(transport.close(), STOP_SECONDS_MAX));
        AddressUpdater addressUpdater = new AddressUpdater(raftThread, peers::movedTo);
        addressUpdater.recordOwnAddress(config.id());
        listeners.release(listeners.http());
        int httpPort = await(http.start(vertx, EVENT_LOOPS), START_SECONDS_MAX);
        closeStack.closeLater(() -> await(Future.join(http.stop(), etcd.stop()), STOP_SECONDS_MAX));
        listeners.close();
        await(etcd.start(vertx, EVENT_LOOPS, shared, tls.http(), audit, transport), START_SECONDS_MAX);
        watchForLag(transport);
        raftThread.setLeaseClockPaused(false);
        vitals.start(
                vertx,
                new StallAlarm(vertx, config.id(), raftThread.stallGuard(), transport.stallNotices()),
                eventLoops());
        every(AddressUpdater.INTERVAL_MILLIS, () -> {
            addressUpdater.record();
            peers.checkForRemoval();
        });
        manageTokens();
        every(WATCHES_RELAX_MILLIS, watches::shrinkIfIdle);
        // An embedded server adds JVM metrics only when scraped, because applications usually have their own.
        if (!host.isEmbedded()) {
            vertx.setTimer(
                    JVM_METERS_DELAY_MILLIS, timer -> vertx.executeBlocking(Executors.callable(metrics::addJvm)));
        }
        LOG.info(
                "{} {} of cluster {} serves HTTP{} on {}:{}, peers{} on port {}, data in {}, network transport {}",
                config.id(),
                version(),
                store.directory().clusterId(),
                ServerTls.describe(tls.http()),
                listeners.http().host(),
                httpPort,
                ServerTls.describe(tls.raft()),
                raftPort,
                config.dataDirectory(),
                vertx.isNativeTransportEnabled() ? "epoll" : "NIO");
    }

    private void watchForLag(TcpTransport transport) {
        List<Executor> queues = new ArrayList<>(eventLoops());
        queues.addAll(http.arrivalQueues());
        raftThread.leaseHold().watch(queues);
        FollowerLag followers = new FollowerLag(
                raftThread.leaseHold()::setFollowersLagging,
                peer -> TransportRemoteServers.lags(transport, peer, FollowerLag.POLL_MILLIS));
        every(FollowerLag.POLL_MILLIS, () -> followers.poll(raftThread.status()));
    }

    /** Repeats a task, and stops before the parts that are open now close, because their threads would reject its work. */
    private void every(long millis, Runnable task) {
        long timer = vertx.setPeriodic(millis, _ -> task.run());
        closeStack.closeLater(() -> vertx.cancelTimer(timer));
    }

    /** Records on a worker thread: the first entry opens the audit file, which must not block Raft's thread. */
    private void audit(AuditEntry entry) {
        vertx.executeBlocking(Executors.callable(() -> audit.record(entry)));
    }

    private HttpConfig httpConfig() {
        int connectionsMax = host.connectionsMax(config);
        ClientLimits perClient = config.perClient().within(connectionsMax);
        PortLimits limits = PortLimits.of(host.memoryBytes(), connectionsMax, config.idleMillisMax(), perClient);
        return new HttpConfig(listeners.http().host(), listeners.http().port(), limits);
    }

    private OperatorToken operatorToken() throws IOException {
        TlsConfig raft = config.tls().raft();
        return new OperatorToken(
                raftThread,
                task -> vertx.executeBlocking(Executors.callable(task)),
                this::audit,
                config.access(),
                config.dataDirectory(),
                raft != null && raft.isFromToken(),
                vitals.reports()::anyHasOperatorToken);
    }

    private void manageTokens() {
        every(OperatorToken.INTERVAL_MILLIS, operatorToken::poll);
        if (config.access().operatorToken() != null) {
            every(OperatorToken.RELOAD_MILLIS, () -> vertx.executeBlocking(Executors.callable(operatorToken::reload)));
        }
        TokenExpiry expiry = new TokenExpiry(raftThread, this::audit);
        long startNanos = System.nanoTime();
        every(
                TokenExpiry.INTERVAL_MILLIS,
                () -> expiry.deleteExpired(System.currentTimeMillis(), (System.nanoTime() - startNanos) / 1_000_000));
    }

    /** Returns the event loops, which run all of the server's work except background tasks such as checkpoints. */
    public List<Executor> eventLoops() {
        List<Executor> loops = new ArrayList<>(List.of(peers.transport().thread()));
        VertxInternals.eventLoops(vertx).forEach(loops::add);
        return loops;
    }

    /** Returns the advertised URL of the etcd port, or an empty string if it is off. */
    public String etcdUrl() {
        return etcd.url();
    }

    public int httpPort() {
        return http.port();
    }

    /**
     * Returns the URL for a client in this process. With TLS it is the advertised URL, which matches the certificate.
     */
    public String localUrl() {
        if (Listeners.isHttpsOnly(config)) {
            return listeners.httpUrl();
        }
        String address = Listeners.isWildcard(listeners.http())
                ? "127.0.0.1"
                : listeners.http().host();
        return "http://" + address + ":" + http.port();
    }

    /** Returns the token that a client of {@link #localUrl} needs in protected mode, or an empty string. */
    public String localToken() {
        return host.isEmbedded() && new ExposureCheck(config).needsProcessToken() ? ProcessToken.VALUE : "";
    }

    /** Returns whether {@code /readyz} would succeed, and authentication has been enabled if it is configured. */
    public boolean isReady() {
        return new ProbeService(
                                shared.cluster().node(),
                                store.directory().id(),
                                raftThread::lastTurnAgeMillis,
                                api.replay(),
                                api.isOpeningPort())
                        .isReady()
                && !(config.access().authEnabled() && AuthenticationGuard.isPending(raftThread.access()));
    }

    /**
     * Shuts down gracefully: transfers leadership, completes the pending requests where possible, and closes.
     * Idempotent.
     */
    @Override
    public synchronized void close() {
        if (terminated.isDone()) { // After a failure, nothing may be written.
            abandon();
        }
        if (closingThread != null) {
            return;
        }
        closingThread = Thread.currentThread();
        LOG.info("{} is shutting down", config.id());
        RaftLeaderTransfer.beforeShutdown(raftThread, LEADER_TRANSFER_MILLIS_MAX);
        closeStack.closeAll();
        LOG.info("{} has shut down", config.id());
        terminated.complete(null);
    }

    /**
     * Blocks until the server stops. Returns null after {@link #close}, or else the fatal error, after which the caller
     * must call {@link #abandon}.
     */
    public @Nullable Throwable awaitEnd() {
        return terminated.join();
    }

    /** Closes all resources without writing to the store. */
    public synchronized void abandon() {
        if (closingThread != null) {
            return;
        }
        closingThread = Thread.currentThread();
        store.abandon();
        closeStack.closeAll();
        terminated.complete(null);
    }

    /** Stops Raft, disk writes and all connections without blocking, as a crash would. {@link #abandon} must follow. */
    public void crash() {
        raftThread.halt();
        store.abandon();
        try {
            http.abort();
            etcd.abort();
            var _ = peers.transport().close();
        } catch (RejectedExecutionException closed) {
            // The event loops have already stopped, which closed their connections.
        }
    }

    /**
     * Handles a fatal error. A corrupt store is left to {@code ServerRunner}, which quarantines it. Any other failure
     * stops the server immediately, because a graceful shutdown could write to a failed disk or persist a wrong state.
     */
    private void halt(Throwable failure) {
        if (failure instanceof CorruptStoreException) {
            terminated.complete(failure);
            return;
        }
        raftThread.halt();
        try {
            logFatal(failure);
        } finally { // Logging may itself fail when memory is exhausted.
            host.onFatalError().run();
            try {
                crash();
            } finally {
                terminated.complete(failure);
            }
        }
    }

    private void logFatal(Throwable failure) {
        if (failure instanceof StorageException) {
            LOG.error("{} halted after a storage failure: {}", config.id(), failure.getMessage(), failure);
        } else if (failure instanceof OutOfMemoryError) {
            LOG.error("{} halted because the JVM is out of memory", config.id(), failure);
        } else {
            LOG.error("{} halted after an internal error; this is a bug in Balsa", config.id(), failure);
        }
    }

    private StoreSizes storeSizes() {
        Store.QuarantinedStores quarantinedStores = quarantine.latest();
        return new StoreSizes(
                store.logBytes(),
                store.stateBytes(),
                quarantinedStores.stores().size(),
                quarantinedStores.bytes(),
                store.space().freeSpaceBytes(),
                store.space().quotaUsedBytes(),
                store.space().usage());
    }

    static String version() {
        String version = Server.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    private static <T> T await(Future<T> future, long seconds) throws IOException, InterruptedException {
        try {
            return future.toCompletionStage().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            throw cause instanceof IOException io ? io : new IOException(String.valueOf(cause), cause);
        } catch (TimeoutException late) {
            throw new IOException("timed out after " + seconds + " s", late);
        }
    }
}
