package io.balsa.port.http.cluster;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Sends a request to several servers in parallel, and collects their results. */
final class PeerRound {
    private PeerRound() {}

    static List<NodeId> otherMembers(NodeStatus status) {
        return status.members().stream()
                .map(NodeStatus.Member::id)
                .filter(id -> !id.equals(status.id()))
                .toList();
    }

    /** Calls {@code ended} once, on any thread, when all servers have responded or failed. */
    static <R> void query(
            List<NodeId> servers, BiConsumer<NodeId, Consumer<R>> request, Consumer<SortedMap<NodeId, R>> ended) {
        SortedMap<NodeId, R> results = new ConcurrentSkipListMap<>();
        AtomicInteger pending = new AtomicInteger(servers.size());
        if (servers.isEmpty()) {
            ended.accept(results);
        }
        for (NodeId server : servers) {
            request.accept(server, result -> {
                results.put(server, result);
                if (pending.decrementAndGet() == 0) {
                    ended.accept(results);
                }
            });
        }
    }

    /** Writes the servers that did not respond, with the reasons. */
    static void writeUnreachable(JsonBuffer json, Map<NodeId, String> reasons) {
        json.beginArray("unreachable");
        reasons.forEach((server, reason) -> {
            json.beginObject();
            json.field("node", server.toString());
            json.field("reason", reason);
            json.endObject();
        });
        json.endArray();
    }
}
