package io.balsa.api.support;

import io.balsa.node.Node;
import io.balsa.raft.NodeId;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The API's view of the local node and its cluster.
 *
 * @param httpUrl where a server answers HTTP, like {@code http://10.0.0.1:7070}; null when not known
 * @param removedBy who says that this server was removed from the cluster; null: nobody does
 */
public record ClusterView(
        Supplier<String> currentId,
        Node node,
        Function<NodeId, @Nullable String> httpUrl,
        Supplier<@Nullable NodeId> removedBy) {
    /** A cluster with a fixed id. */
    public ClusterView(
            String id, Node node, Function<NodeId, @Nullable String> httpUrl, Supplier<@Nullable NodeId> removedBy) {
        this(() -> id, node, httpUrl, removedBy);
    }

    /** Returns the cluster id. Do not cache it: a joining server learns it after its start. */
    public String id() {
        return currentId.get();
    }
}
