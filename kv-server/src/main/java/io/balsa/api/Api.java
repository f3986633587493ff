package io.balsa.api;

import io.balsa.http.Headers;
import io.balsa.http.Routes;
import io.balsa.http.Service;
import io.balsa.metrics.Metrics;
import io.balsa.metrics.StoreSizes;
import io.balsa.node.Node;
import io.balsa.node.Room;
import io.balsa.raft.NodeId;
import io.balsa.watch.Watches;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that a server serves over HTTP. What it needs of the rest of the server is thread-safe and never blocks.
 *
 * @param lastTurnAgeMillis how long ago the Raft thread finished its last turn
 * @param watches of this server
 * @param backups of this server's state
 * @param version of the software
 */
public record Api(
        Cluster cluster,
        Local local,
        Store store,
        LeaderTransfer leaderTransfer,
        MemberProbe memberProbe,
        LongSupplier lastTurnAgeMillis,
        Journals journals,
        OtherServers others,
        Metrics metrics,
        Watches watches,
        Backups backups,
        String version)
        implements Service {

    private static final CharSequence RAFT_NODE = Headers.of("Raft-Node");

    /**
     * This server's node, and the others.
     *
     * @param httpUrl where a server answers HTTP, like {@code http://10.0.0.1:7070}; null when not known
     * @param removedBy who says that this server was removed from the cluster; null: nobody does
     */
    public record Cluster(
            Supplier<String> currentId,
            Node node,
            Function<NodeId, @Nullable String> httpUrl,
            Supplier<@Nullable NodeId> removedBy) {
        /** A cluster with a fixed id. */
        public Cluster(
                String id,
                Node node,
                Function<NodeId, @Nullable String> httpUrl,
                Supplier<@Nullable NodeId> removedBy) {
            this(() -> id, node, httpUrl, removedBy);
        }

        /** Returns the cluster id. Do not cache it: a joining server learns it after its start. */
        public String id() {
            return currentId.get();
        }
    }

    /**
     * How this server is set up.
     *
     * @param hasAuthSetting whether it was started with {@code --auth}
     * @param certificateExpiry when the first of its TLS certificates expires; null without TLS
     */
    public record Local(String directoryId, boolean hasAuthSetting, Supplier<@Nullable Instant> certificateExpiry) {}

    /**
     * The data directory, and how much more fits in.
     *
     * @param room in the cluster, as far as this server knows
     * @param quotaBytes the most that the state may take; told as a limit
     * @param minFreeBytes what must stay free on each disk; told as a limit
     */
    public record Store(Supplier<StoreSizes> sizes, Room room, long quotaBytes, long minFreeBytes) {
        /** Without limits. */
        public Store(Supplier<StoreSizes> sizes, Room room) {
            this(sizes, room, Long.MAX_VALUE, 0);
        }

        public Store withQuotaBytes(long bytes) {
            return new Store(sizes, room, bytes, minFreeBytes);
        }

        public Store withMinFreeBytes(long bytes) {
            return new Store(sizes, room, quotaBytes, bytes);
        }
    }

    /** What this server tells the others of itself; see {@link OtherServers#ask}. */
    public byte[] report() {
        return own().report();
    }

    private ServerJson own() {
        return new ServerJson(cluster, local, store, metrics, version);
    }

    @Override
    public void register(Routes routes) {
        routes.commonHeader(RAFT_NODE, Headers.of(cluster.node().status().id().toString()));
        Answers answers = new Answers(cluster, store.room(), new Renewals(routes::after), others);

        ServerJson own = own();
        Gate gate = new Gate(answers, local.hasAuthSetting());
        routes.identifyUsersBy(answers::user);
        routes.guardedBy((route, handler) -> Needs.guard(route, handler, gate));
        List<Service> services = List.of(
                new KeyService(answers),
                new RangeService(answers),
                new BatchService(answers),
                new AppendService(answers),
                new TxnService(answers),
                new LeaseService(answers),
                new LockService(answers),
                new MemberService(
                        answers,
                        cluster,
                        memberProbe,
                        gate,
                        new HealthProbe(answers.node, others, own, lastTurnAgeMillis)),
                new LeaderService(answers, leaderTransfer, gate),
                new ElectionService(answers, journals),
                new ServersService(answers, others, own),
                new StatusService(answers, own, cluster, version),
                new ProbeService(answers.node, local.directoryId(), lastTurnAgeMillis),
                new WatchService(answers, watches, gate),
                new LimitService(store),
                new AccessService(answers, gate),
                new BackupService(answers, backups, cluster::id, metrics.snapshots()),
                new MetricsService(metrics),
                new DocumentService(),
                new UiService());
        services.forEach(service -> service.register(routes));
    }
}
