package io.balsa.server.vitals;

import io.balsa.base.json.JsonObject;
import io.balsa.node.NodeStatus;
import io.balsa.peer.transport.TcpTransport;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Speed;
import io.balsa.server.cluster.TransportRemoteServers;
import io.balsa.server.handover.HandoverPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** Polls the status reports of the other members, and keeps the latest ones for a few seconds. Thread-safe. */
public final class PeerReports {

    /** Between two servers with slow disks, a request and its response wait for up to four flushes. */
    private static final long AGE_MILLIS_MAX = 3_000;

    /** A server with more entries left to apply would keep clients waiting if it became the leader. */
    private static final long UNAPPLIED_ENTRIES_MAX = 10_000;

    private record Received(JsonObject report, long requestedAtMillis) {}

    private final TcpTransport transport;
    private final Map<NodeId, Received> latest = new ConcurrentHashMap<>();

    public PeerReports(TcpTransport transport) {
        this.transport = transport;
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    void poll(NodeStatus status) {
        long now = nowMillis();
        latest.keySet().removeIf(peer -> !status.membership().contains(peer));
        for (NodeStatus.Member member : status.members()) {
            if (transport.isConnectedTo(member.id())) {
                TransportRemoteServers.report(transport, member.id(), AGE_MILLIS_MAX)
                        .onSuccess(json -> latest.merge(
                                member.id(),
                                new Received(JsonObject.parse(json), now),
                                BinaryOperator.maxBy(Comparator.comparingLong(Received::requestedAtMillis))));
            }
        }
    }

    private @Nullable Received current(NodeId peer) {
        Received last = latest.get(peer);
        return last != null && nowMillis() - last.requestedAtMillis() <= AGE_MILLIS_MAX && transport.isConnectedTo(peer)
                ? last
                : null;
    }

    /** Returns a server's report from the last few seconds, or an empty object. */
    public JsonObject recent(NodeId peer) {
        Received last = current(peer);
        return last == null ? JsonObject.EMPTY : last.report();
    }

    List<String> reachable() {
        return transport.responsivePeers();
    }

    /** Returns whether another server knows a leader, or has applied more entries. */
    boolean anyIsNewer(long appliedIndex) {
        return latest.keySet().stream()
                .map(peer -> recent(peer).object("status"))
                .anyMatch(status -> status.has("leader") || status.number("lastApplied", 0) > appliedIndex);
    }

    /** Returns whether another server's token file has the token that was created at this time. */
    public boolean anyHasOperatorToken(long createdMillis) {
        return latest.keySet().stream()
                .anyMatch(peer -> recent(peer).number("operatorTokenCreatedMillis", -1) == createdMillis);
    }

    /** Returns the members that have reported, however long ago. */
    List<NodeId> known() {
        return List.copyOf(latest.keySet());
    }

    /** Returns the servers that follow this leader and have applied its log. */
    List<HandoverPolicy.Peer> followersOf(NodeStatus leader) {
        List<HandoverPolicy.Peer> peers = new ArrayList<>();
        for (NodeStatus.Member member : leader.members()) {
            Received last = current(member.id());
            if (last == null) {
                continue;
            }
            JsonObject status = last.report().object("status");
            Speed speed = Speed.read(status);
            if (speed != null
                    && status.text("leader").equals(leader.id().toString())
                    && status.number("commitIndex", 0) - status.number("lastApplied", 0) <= UNAPPLIED_ENTRIES_MAX) {
                peers.add(new HandoverPolicy.Peer(
                        member.id(),
                        speed,
                        (int) status.number("leaderPriority", 0),
                        leader.members().stream()
                                .map(NodeStatus.Member::id)
                                .filter(id -> status.contains("reachable", id.toString()))
                                .toList(),
                        last.requestedAtMillis()));
            }
        }
        return peers;
    }
}
