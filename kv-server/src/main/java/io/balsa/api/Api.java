package io.balsa.api;

import io.balsa.api.admin.BackupService;
import io.balsa.api.admin.Backups;
import io.balsa.api.admin.LimitService;
import io.balsa.api.admin.MetricsService;
import io.balsa.api.admin.OpenApiService;
import io.balsa.api.admin.UiService;
import io.balsa.api.auth.AccessService;
import io.balsa.api.batch.BatchService;
import io.balsa.api.cluster.ElectionJournals;
import io.balsa.api.cluster.ElectionService;
import io.balsa.api.cluster.HealthProbe;
import io.balsa.api.cluster.LeaderService;
import io.balsa.api.cluster.LeaderTransfer;
import io.balsa.api.cluster.MemberProbe;
import io.balsa.api.cluster.MemberService;
import io.balsa.api.cluster.ProbeService;
import io.balsa.api.cluster.RemoteServers;
import io.balsa.api.cluster.ServerJson;
import io.balsa.api.cluster.ServersService;
import io.balsa.api.cluster.StatusService;
import io.balsa.api.keys.AppendService;
import io.balsa.api.keys.KeyService;
import io.balsa.api.keys.RangeService;
import io.balsa.api.lease.LeaseService;
import io.balsa.api.lease.LockService;
import io.balsa.api.lease.RenewalBatcher;
import io.balsa.api.support.ClusterAuthorizer;
import io.balsa.api.support.Responses;
import io.balsa.api.support.RoutePermission;
import io.balsa.api.txn.TxnService;
import io.balsa.api.watch.WatchService;
import io.balsa.http.Headers;
import io.balsa.http.Routes;
import io.balsa.http.Service;
import io.balsa.metrics.Metrics;
import io.balsa.metrics.StoreSizes;
import io.balsa.node.Node;
import io.balsa.node.SpaceStatus;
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
        ElectionJournals journals,
        RemoteServers others,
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
    public record Store(Supplier<StoreSizes> sizes, SpaceStatus room, long quotaBytes, long minFreeBytes) {
        /** Without limits. */
        public Store(Supplier<StoreSizes> sizes, SpaceStatus room) {
            this(sizes, room, Long.MAX_VALUE, 0);
        }

        public Store withQuotaBytes(long bytes) {
            return new Store(sizes, room, bytes, minFreeBytes);
        }

        public Store withMinFreeBytes(long bytes) {
            return new Store(sizes, room, quotaBytes, bytes);
        }
    }

    /** What this server tells the others of itself; see {@link RemoteServers#ask}. */
    public byte[] report() {
        return own().report();
    }

    private ServerJson own() {
        return new ServerJson(cluster, local, store, metrics, version);
    }

    @Override
    public void register(Routes routes) {
        routes.commonHeader(RAFT_NODE, Headers.of(cluster.node().status().id().toString()));
        Responses responses = new Responses(cluster, store.room(), new RenewalBatcher(routes::after), others);

        ServerJson own = own();
        ClusterAuthorizer authorizer = new ClusterAuthorizer(responses, local.hasAuthSetting());
        routes.identifyUsersBy(responses::user);
        routes.guardedBy((route, handler) -> RoutePermission.guard(route, handler, authorizer));
        List<Service> services = List.of(
                new KeyService(responses),
                new RangeService(responses),
                new BatchService(responses),
                new AppendService(responses),
                new TxnService(responses),
                new LeaseService(responses),
                new LockService(responses),
                new MemberService(
                        responses,
                        cluster,
                        memberProbe,
                        authorizer,
                        new HealthProbe(responses.node, others, own, lastTurnAgeMillis)),
                new LeaderService(responses, leaderTransfer, authorizer),
                new ElectionService(responses, journals),
                new ServersService(responses, others, own),
                new StatusService(responses, own, cluster, version),
                new ProbeService(responses.node, local.directoryId(), lastTurnAgeMillis),
                new WatchService(responses, watches, authorizer),
                new LimitService(store),
                new AccessService(responses, authorizer),
                new BackupService(responses, backups, cluster::id, metrics.snapshots()),
                new MetricsService(metrics),
                new OpenApiService(),
                new UiService());
        services.forEach(service -> service.register(routes));
    }
}
