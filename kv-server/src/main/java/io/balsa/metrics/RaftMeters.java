package io.balsa.metrics;

import io.balsa.node.NodeStatus;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The Raft thread, and what it says of itself. */
public final class RaftMeters {
    private final Meters meters;
    private final Timer turn;
    private volatile @Nullable PeerGauges peers;

    /** Null until the first scrape, since the JVM's management classes are slow to load. */
    private volatile @Nullable TurnCpu cpu;

    RaftMeters(Meters meters) {
        this.meters = meters;
        turn = meters.timer("balsa.raft.turn", "One turn of the Raft thread", Meters.DISK_BUCKETS);
    }

    /** The Raft thread begins a turn, at this {@link System#nanoTime}. */
    public void turnBegins(long nowNanos) {
        TurnCpu measured = cpu;
        if (measured != null) {
            measured.begins(nowNanos);
        }
    }

    /** The Raft thread finished a turn. */
    public void turn(long nanos) {
        turn.record(nanos, TimeUnit.NANOSECONDS);
        TurnCpu measured = cpu;
        if (measured != null) {
            measured.ended(nanos);
        }
    }

    /** Gauges and counters that are read from the node's status when they are scraped. Once. */
    public void node(Supplier<NodeStatus> status) {
        leadership(status);
        log(status);
        state(status);
        comparisons(status);
        peers = new PeerGauges(meters.registry, status);
    }

    private void leadership(Supplier<NodeStatus> status) {
        gauge("balsa.raft.has.leader", "1 when this server knows a leader", status, s -> s.leader() == null ? 0 : 1);
        gauge("balsa.raft.is.leader", "1 when this server leads", status, s -> s.isLeader() ? 1 : 0);
        for (String role : new String[] {"follower", "pre-candidate", "candidate", "leader"}) {
            meters.gauge(
                    "balsa.raft.role",
                    "1 for the role that this server has",
                    null,
                    status,
                    s -> s.role().equals(role) ? 1 : 0,
                    "role",
                    role);
        }
        gauge("balsa.raft.term", "The current term", status, NodeStatus::term);
        meters.total(
                "balsa.raft.leader.changes",
                "How often another leader was seen",
                null,
                status,
                s -> s.leadership().changes());
    }

    private void log(Supplier<NodeStatus> status) {
        gauge(
                "balsa.raft.first.log.index",
                "The oldest entry of the log",
                status,
                s -> s.log().firstIndex());
        gauge(
                "balsa.raft.log.entries",
                "Entries that the log has",
                status,
                s -> s.log().lastIndex() + 1 - s.log().firstIndex());
        meters.gauge(
                "balsa.raft.log",
                "What the log's entries take, without free pages",
                "bytes",
                status,
                s -> s.log().entryBytes());
        gauge(
                "balsa.raft.snapshot.index",
                "The last entry in a snapshot sent now",
                status,
                s -> s.state().snapshotIndex());
        gauge(
                "balsa.raft.last.log.index",
                "The last entry of the log",
                status,
                s -> s.log().lastIndex());
        gauge(
                "balsa.raft.commit.index",
                "The last entry known to be committed",
                status,
                s -> s.log().commitIndex());
    }

    private void state(Supplier<NodeStatus> status) {
        gauge(
                "balsa.raft.applied.index",
                "The last entry applied",
                status,
                s -> s.state().appliedIndex());
        gauge(
                "balsa.kv.revision",
                "The store's revision",
                status,
                s -> s.state().revision());
        gauge(
                "balsa.leases",
                "Leases, of single keys, too",
                status,
                s -> s.state().leases());
        meters.total(
                "balsa.leases.expired",
                "Leases that ended because nobody kept them alive",
                null,
                status,
                s -> s.state().leasesExpired());
        meters.total(
                "balsa.fence.refusals",
                "Writes that were refused because their lock was lost",
                null,
                status,
                s -> s.state().fencesRefused());
        gauge(
                "balsa.proposals.pending",
                "Writes that wait for their commit",
                status,
                s -> s.pending().writes());
        gauge(
                "balsa.reads.pending",
                "Reads that wait for a majority or for the state",
                status,
                s -> s.pending().reads());
        gauge(
                "balsa.lock.waits",
                "Clients that wait here for a lock",
                status,
                s -> s.pending().locks());
        meters.gauge(
                "balsa.raft.unapplied",
                "Bytes of log entries that this leader appended and has not applied",
                "bytes",
                status,
                s -> s.pending().unappliedBytes());
    }

    private void comparisons(Supplier<NodeStatus> status) {
        gauge(
                "balsa.divergence.compared.index",
                "Last log index at which this server's state matched the majority's",
                status,
                s -> s.comparisons().equalIndex());
        meters.total(
                "balsa.divergence.comparisons",
                "How often this server's state was compared with what a majority had",
                null,
                status,
                s -> s.comparisons().made());
        meters.total(
                "balsa.divergence.mismatches",
                "How often this leader found another server's state to differ",
                null,
                status,
                s -> s.comparisons().differences());
    }

    private void gauge(
            String name, String description, Supplier<NodeStatus> status, ToDoubleFunction<NodeStatus> value) {
        meters.gauge(name, description, null, status, value);
    }

    /** Before each scrape: the cluster's servers come and go. */
    void follow() {
        if (cpu == null) {
            cpu = new TurnCpu(meters);
        }
        PeerGauges others = peers;
        if (others != null) {
            others.follow();
        }
    }
}
