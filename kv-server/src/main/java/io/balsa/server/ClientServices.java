package io.balsa.server;

import io.balsa.node.LeaderTransfer;
import io.balsa.node.Node;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.watch.Watches;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.StoreView;
import io.balsa.storage.backup.Backups;
import java.util.function.LongSupplier;

/**
 * The components that the HTTP port and the etcd port share.
 *
 * @param forwardingNode this server's node, wrapped so that it forwards writes to the leader
 * @param forwardingTransfer transfers leadership, also from a follower
 * @param lastTurnAgeMillis returns how long ago the Raft thread finished its last turn
 */
record ClientServices(
        ClusterView cluster,
        Node forwardingNode,
        LeaderTransfer forwardingTransfer,
        LongSupplier lastTurnAgeMillis,
        Watches watches,
        StoreView store,
        Backups backups,
        Budgets budgets,
        ProtectedMode protectedMode,
        Metrics metrics) {}
