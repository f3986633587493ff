package io.balsa.port.etcd.cluster;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the URLs of the members' etcd ports. The URL of an unreachable member stays in the cache, because etcd clients
 * replace their endpoint list with these URLs and would otherwise drop that member. Thread-safe.
 */
public final class MemberUrls {
    /** Asks another server for the URL of its etcd port. */
    @FunctionalInterface
    public interface Lookup {
        /**
         * Returns the member's URL, or an empty string if its etcd port is off. Fails soon if the member is
         * unreachable.
         */
        Future<String> urlOf(NodeId member);
    }

    private final Node node;
    private final Lookup lookup;
    private final Map<NodeId, String> urls = new ConcurrentHashMap<>();
    private Future<?> refreshing = Future.succeededFuture();

    public MemberUrls(Node node, String ownUrl, Lookup lookup) {
        this.node = node;
        this.lookup = lookup;
        urls.put(node.status().id(), ownUrl);
    }

    /**
     * Asks all other members for their URLs, unless that is already in progress. The result completes when each has
     * responded or timed out.
     */
    public synchronized Future<?> refresh() {
        if (refreshing.isComplete()) {
            NodeStatus status = node.status();
            urls.keySet()
                    .removeIf(id ->
                            !id.equals(status.id()) && !status.membership().contains(id));
            refreshing = Future.join(status.membership().members().stream()
                    .map(member -> member.id())
                    .filter(id -> !id.equals(status.id()))
                    .map(id -> lookup.urlOf(id).onSuccess(url -> urls.put(id, url)))
                    .toList());
        }
        return refreshing;
    }

    /** Returns a future that completes immediately if every member has responded before, otherwise after a refresh. */
    Future<?> whenKnown() {
        return node.status().membership().members().stream().allMatch(member -> urls.containsKey(member.id()))
                ? Future.succeededFuture()
                : refresh();
    }

    /** Returns the member's URL, or an empty list if its etcd port is off or it has never responded. */
    List<String> of(NodeId member) {
        String url = urls.getOrDefault(member, "");
        return url.isEmpty() ? List.of() : List.of(url);
    }
}
