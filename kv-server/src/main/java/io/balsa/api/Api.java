package io.balsa.api;

import io.balsa.api.admin.BackupService;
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
import io.balsa.api.cluster.MemberProbe;
import io.balsa.api.cluster.MemberService;
import io.balsa.api.cluster.ProbeService;
import io.balsa.api.cluster.RemoteServers;
import io.balsa.api.cluster.ServerJson;
import io.balsa.api.cluster.ServersService;
import io.balsa.api.cluster.StartupReplay;
import io.balsa.api.cluster.StatusService;
import io.balsa.api.history.HistoryService;
import io.balsa.api.history.TimeService;
import io.balsa.api.history.VersionService;
import io.balsa.api.keys.AppendService;
import io.balsa.api.keys.KeyService;
import io.balsa.api.keys.RangeService;
import io.balsa.api.lease.LeaseService;
import io.balsa.api.lease.LockHistoryService;
import io.balsa.api.lease.LockService;
import io.balsa.api.lease.RenewalBatcher;
import io.balsa.api.lease.StepDownService;
import io.balsa.api.support.ClusterAuthorizer;
import io.balsa.api.support.ClusterHeader;
import io.balsa.api.support.ClusterView;
import io.balsa.api.support.LocalSettings;
import io.balsa.api.support.NodeGateway;
import io.balsa.api.support.OperatorRequests;
import io.balsa.api.support.Responses;
import io.balsa.api.txn.TxnService;
import io.balsa.api.watch.WatchService;
import io.balsa.backup.Backups;
import io.balsa.http.Headers;
import io.balsa.http.Routes;
import io.balsa.http.Service;
import io.balsa.lockhistory.LockHistory;
import io.balsa.metrics.Metrics;
import io.balsa.metrics.StoreView;
import io.balsa.node.LeaderTransfer;
import io.balsa.watch.Watches;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The HTTP API, which registers the routes of all services. Its dependencies are thread-safe and never block the event
 * loop.
 *
 * @param lastTurnAgeMillis how long ago the Raft loop finished its last iteration
 * @param isOpeningPort whether the etcd port is enabled, but does not accept connections yet
 * @param version the software version
 */
public record Api(
        ClusterView cluster,
        LocalSettings local,
        StoreView store,
        LeaderTransfer leaderTransfer,
        MemberProbe memberProbe,
        LongSupplier lastTurnAgeMillis,
        StartupReplay replay,
        BooleanSupplier isOpeningPort,
        ElectionJournals journals,
        RemoteServers others,
        Metrics metrics,
        Watches watches,
        LockHistory lockHistory,
        Backups backups,
        String version)
        implements Service {

    private static final CharSequence RAFT_NODE = Headers.of("Raft-Node");

    /** Returns the status report that this server gives its peers; see {@link RemoteServers#requestReport}. */
    public byte[] report() {
        return own().report();
    }

    private ServerJson own() {
        return new ServerJson(cluster, local, store, journals, metrics, version);
    }

    @Override
    public void register(Routes routes) {
        routes.commonHeader(RAFT_NODE, Headers.of(cluster.node().status().id().toString()));
        Responses responses = new Responses(cluster, store.spaceStatus());
        NodeGateway gateway = new NodeGateway(cluster.node(), others::forwardingNode, responses);

        ServerJson own = own();
        ClusterAuthorizer authorizer = new ClusterAuthorizer(responses, local.hasAuthSetting());
        routes.identifyUsersBy(responses::user);
        routes.guardedBy(authorizer);
        routes.reserveFor(OperatorRequests::includes);
        List<Service> services = List.of(
                new ClusterHeader(cluster),
                new KeyService(gateway),
                new RangeService(gateway, watches),
                new VersionService(gateway),
                new TimeService(gateway),
                new HistoryService(gateway, authorizer),
                new BatchService(gateway),
                new AppendService(gateway),
                new TxnService(gateway),
                new LeaseService(gateway, new RenewalBatcher(routes::after)),
                new LockService(gateway),
                new StepDownService(gateway, routes::after),
                new LockHistoryService(gateway, lockHistory),
                new MemberService(
                        gateway, cluster, memberProbe, authorizer, new HealthProbe(responses.node, others, own)),
                new LeaderService(gateway, others, leaderTransfer, authorizer),
                new ElectionService(responses, journals),
                new ServersService(responses, others, own),
                new StatusService(responses, own, cluster, version),
                new ProbeService(responses.node, local.directoryId(), lastTurnAgeMillis, replay, isOpeningPort),
                new WatchService(responses, watches, authorizer),
                new LimitService(store),
                new AccessService(gateway, authorizer),
                new BackupService(gateway, backups, cluster::id, cluster.currentUuid(), metrics.snapshots()),
                new MetricsService(metrics),
                new OpenApiService(),
                new UiService());
        services.forEach(service -> service.register(routes));
    }
}
