package io.balsa.port.http.support;

import io.balsa.node.Node;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Vitals;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The API's view of the local node and its cluster.
 *
 * @param currentUuid returns the cluster's UUID, or an empty string if it is unknown
 * @param httpUrl returns a server's URL, such as {@code http://10.0.0.1:7070}, or null if it is unknown
 * @param removedBy returns the server that reported this server's removal from the cluster, or null
 * @param claimedBy returns the server of another cluster whose claim keeps this one from serving, or null
 */
public record ClusterView(
        Supplier<String> currentId,
        Supplier<String> currentUuid,
        Node node,
        Function<NodeId, @Nullable String> httpUrl,
        Supplier<@Nullable NodeId> removedBy,
        Supplier<@Nullable String> claimedBy,
        Supplier<Vitals> vitals) {

    /** Returns the cluster id. Do not cache it: a joining server learns it after its start. */
    public String id() {
        return currentId.get();
    }

    /** Returns the cluster's UUID, or null if this server does not know it yet. */
    public @Nullable String uuid() {
        String uuid = currentUuid.get();
        return uuid.isEmpty() ? null : uuid;
    }
}
