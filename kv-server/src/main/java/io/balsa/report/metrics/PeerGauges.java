package io.balsa.report.metrics;

import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Gauges of each peer's replication lag and last contact, which follow membership changes. Thread-safe. */
final class PeerGauges {
    private final Supplier<NodeStatus> status;
    private final MultiGauge lag;
    private final MultiGauge contact;
    private List<NodeId> peers = List.of(); // Guarded by this.

    PeerGauges(MeterRegistry registry, Supplier<NodeStatus> status) {
        this.status = status;
        lag = MultiGauge.builder("balsa.raft.peer.lag")
                .description("Replication lag of a peer in log entries, reported only by the leader")
                .baseUnit("entries")
                .register(registry);
        contact = MultiGauge.builder("balsa.raft.peer.contact")
                .description("Time since the last message from a peer, reported only by the leader")
                .baseUnit("seconds")
                .register(registry);
    }

    /** Updates the gauges to the current set of peers. Called before each scrape. */
    synchronized void refresh() {
        NodeStatus now = status.get();
        List<NodeId> others = new ArrayList<>();
        for (NodeStatus.Member member : now.members()) {
            if (!member.id().equals(now.id())) {
                others.add(member.id());
            }
        }
        if (!others.equals(peers)) {
            peers = others;
            lag.register(rows(id -> lag(status.get(), id)), true);
            contact.register(rows(id -> sinceContactSeconds(status.get(), id)), true);
        }
    }

    private List<MultiGauge.Row<?>> rows(ToDoubleFunction<NodeId> value) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (NodeId peer : peers) {
            rows.add(MultiGauge.Row.of(Tags.of("peer", peer.toString()), () -> value.applyAsDouble(peer)));
        }
        return rows;
    }

    private static double lag(NodeStatus status, NodeId id) {
        for (NodeStatus.Member member : status.members()) {
            if (member.id().equals(id) && status.isLeader()) {
                return Math.max(0, status.log().lastIndex() - member.matchIndex());
            }
        }
        return Double.NaN;
    }

    private static double sinceContactSeconds(NodeStatus status, NodeId id) {
        for (NodeStatus.Member member : status.members()) {
            if (member.id().equals(id) && member.sinceContactMillis() >= 0) {
                return member.sinceContactMillis() / 1000.0;
            }
        }
        return Double.NaN;
    }
}
