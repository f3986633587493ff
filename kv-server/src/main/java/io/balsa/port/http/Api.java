package io.balsa.port.http;

import io.balsa.node.LeaderTransfer;
import io.balsa.port.http.admin.BackupService;
import io.balsa.port.http.admin.LimitService;
import io.balsa.port.http.admin.MetricsService;
import io.balsa.port.http.admin.OpenApiService;
import io.balsa.port.http.admin.UiService;
import io.balsa.port.http.auth.AccessService;
import io.balsa.port.http.batch.BatchService;
import io.balsa.port.http.cluster.ElectionJournals;
import io.balsa.port.http.cluster.ElectionService;
import io.balsa.port.http.cluster.HealthProbe;
import io.balsa.port.http.cluster.LeaderService;
import io.balsa.port.http.cluster.MemberProbe;
import io.balsa.port.http.cluster.MemberService;
import io.balsa.port.http.cluster.ProbeService;
import io.balsa.port.http.cluster.RemoteServers;
import io.balsa.port.http.cluster.ServerJson;
import io.balsa.port.http.cluster.ServersService;
import io.balsa.port.http.cluster.StartupReplay;
import io.balsa.port.http.cluster.StatusService;
import io.balsa.port.http.history.HistoryService;
import io.balsa.port.http.history.TimeService;
import io.balsa.port.http.history.VersionService;
import io.balsa.port.http.keys.AppendService;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.keys.RangeService;
import io.balsa.port.http.lease.LeaseService;
import io.balsa.port.http.lease.RenewalBatcher;
import io.balsa.port.http.lock.LockHistoryService;
import io.balsa.port.http.lock.LockService;
import io.balsa.port.http.lock.StepDownService;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterAuthorizer;
import io.balsa.port.http.support.ClusterHeader;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.LocalSettings;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.OperatorRequests;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.txn.TxnService;
import io.balsa.port.http.watch.WatchService;
import io.balsa.port.watch.Watches;
import io.balsa.report.locks.LockHistory;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.StoreView;
import io.balsa.storage.backup.Backups;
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
        RenewalBatcher renewals = new RenewalBatcher(routes::after);
        List<Service> services = List.of(
                new ClusterHeader(cluster),
                new KeyService(gateway),
                new RangeService(gateway, watches),
                new VersionService(gateway),
                new TimeService(gateway),
                new HistoryService(gateway, authorizer, store.historyBytesMax()),
                new BatchService(gateway, renewals),
                new AppendService(gateway),
                new TxnService(gateway),
                new LeaseService(gateway, renewals),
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
