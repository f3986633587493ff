package io.balsa.port.etcd;

import io.balsa.node.LeaderTransfer;
import io.balsa.node.Node;
import io.balsa.port.etcd.cluster.MemberUrls;
import io.balsa.port.watch.Watches;
import io.balsa.report.metrics.StoreView;
import io.balsa.storage.backup.Backups;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a server that the etcd services use. All are thread-safe and never block.
 *
 * @param node this server's node, wrapped so that it forwards writes to the leader
 * @param clusterId returns the cluster's ID, which a joining server learns only after its start
 * @param clusterUuid returns the cluster's UUID, or an empty string if it is unknown
 * @param isRemoved returns whether this server is no longer a member
 * @param lastTurnAgeMillis returns how long ago the Raft thread finished its last turn
 * @param watches the server's watches
 * @param store the store's size and free space
 * @param backups opens this server's state for a backup
 * @param transfer transfers leadership, also from a follower
 * @param urls the URLs of the members' etcd ports
 */
public record Backend(
        Node node,
        Supplier<String> clusterId,
        Supplier<String> clusterUuid,
        BooleanSupplier isRemoved,
        LongSupplier lastTurnAgeMillis,
        Watches watches,
        StoreView store,
        Backups backups,
        LeaderTransfer transfer,
        MemberUrls urls) {}
