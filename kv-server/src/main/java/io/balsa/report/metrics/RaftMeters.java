package io.balsa.report.metrics;

import io.balsa.node.NodeStatus;
import io.balsa.report.health.Location;
import io.balsa.report.health.Vitals;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Metrics of the Raft thread and the node's status. */
public final class RaftMeters {
    private final Meters meters;
    private final Timer turn;
    private volatile @Nullable PeerGauges peers;

    /**
     * Measures the CPU time of slow Raft loop iterations. Null until the first scrape, since the JVM's management
     * classes are slow to load.
     */
    private volatile @Nullable TurnCpu cpu;

    RaftMeters(Meters meters) {
        this.meters = meters;
        turn = meters.timer("balsa.raft.turn", "Duration of one iteration of the Raft loop", Meters.DISK_BUCKETS);
    }

    /** Marks the start of an iteration of the Raft loop. {@code nowNanos} is a {@link System#nanoTime} value. */
    public void turnBegins(long nowNanos) {
        TurnCpu measured = cpu;
        if (measured != null) {
            measured.begins(nowNanos);
        }
    }

    /** Records the duration of an iteration of the Raft loop. */
    public void turn(long nanos) {
        turn.record(nanos, TimeUnit.NANOSECONDS);
        TurnCpu measured = cpu;
        if (measured != null) {
            measured.ended(nanos);
        }
    }

    /** Registers the meters that read the node's status at each scrape. Call it once. */
    public void node(Supplier<NodeStatus> status) {
        leadership(status);
        log(status);
        state(status);
        comparisons(status);
        HistoryMeters.register(meters, () -> status.get().state().history());
        peers = new PeerGauges(meters.registry, status);
    }

    /** Registers the meters that show how the voters are spread. Call it once. */
    public void voters(Supplier<NodeStatus> status, Location location) {
        gauge(
                "balsa.raft.voters",
                "Number of voters in the cluster",
                status,
                s -> s.membership().voters().size());
        meters.gauge(
                "balsa.voter.location",
                "1 if this server is a voter, otherwise 0, with its node and zone",
                null,
                status,
                s -> s.membership().isVoter(s.id()) ? 1 : 0,
                "node_name",
                location.nodeName(),
                "zone_name",
                location.zone());
    }

    /** Registers the meters that stay current while the Raft thread is blocked. Call it once. */
    public void vitals(Supplier<Vitals> vitals) {
        meters.gauge(
                "balsa.raft.stalled",
                "Time for which this server has been stuck, or 0",
                "seconds",
                vitals,
                now -> now.stalledMillis() / 1e3);
        meters.total(
                "balsa.leases.clock.held",
                "Time that did not count toward lease expiry, because the servers lagged or clients were reconnecting",
                "seconds",
                vitals,
                Vitals::leaseHoldSecondsTotal);
        for (boolean isPause : new boolean[] {false, true}) {
            meters.gauge(
                    "balsa.raft.sustained.delay",
                    "Lasting delay of this server's work by log flushes (cause=disk) or process pauses (cause=cpu)",
                    "seconds",
                    vitals,
                    now -> now.speed().isDueToPauses() == isPause ? now.speed().sustainedMillis() / 1e3 : 0,
                    "cause",
                    isPause ? "cpu" : "disk");
        }
    }

    private void leadership(Supplier<NodeStatus> status) {
        gauge(
                "balsa.raft.has.leader",
                "1 if this server knows the current leader, otherwise 0",
                status,
                s -> s.leader() == null ? 0 : 1);
        gauge("balsa.raft.is.leader", "1 if this server is the leader, otherwise 0", status, s -> s.isLeader() ? 1 : 0);
        for (String role : new String[] {"follower", "pre-candidate", "candidate", "leader"}) {
            meters.gauge(
                    "balsa.raft.role",
                    "1 for the current Raft role of this server, 0 for the other roles",
                    null,
                    status,
                    s -> s.role().equals(role) ? 1 : 0,
                    "role",
                    role);
        }
        gauge("balsa.raft.term", "Current Raft term", status, NodeStatus::term);
        meters.total(
                "balsa.raft.leader.changes",
                "Leader changes observed by this server",
                null,
                status,
                s -> s.leadership().changes());
    }

    private void log(Supplier<NodeStatus> status) {
        gauge(
                "balsa.raft.first.log.index",
                "Index of the oldest entry in the Raft log",
                status,
                s -> s.log().firstIndex());
        gauge(
                "balsa.raft.log.entries",
                "Number of entries in the Raft log",
                status,
                s -> s.log().lastIndex() + 1 - s.log().firstIndex());
        meters.gauge(
                "balsa.raft.log",
                "Size of the entries in the Raft log, excluding free pages",
                "bytes",
                status,
                s -> s.log().entryBytes());
        gauge(
                "balsa.raft.snapshot.index",
                "Index of the last log entry that a new snapshot would include",
                status,
                s -> s.state().snapshotIndex());
        gauge(
                "balsa.raft.last.log.index",
                "Index of the newest entry in the Raft log",
                status,
                s -> s.log().lastIndex());
        gauge(
                "balsa.raft.commit.index",
                "Index of the last log entry known to be committed",
                status,
                s -> s.log().commitIndex());
    }

    private void state(Supplier<NodeStatus> status) {
        gauge(
                "balsa.raft.applied.index",
                "Index of the last log entry applied to the state machine",
                status,
                s -> s.state().appliedIndex());
        gauge(
                "balsa.kv.revision",
                "Current revision of the store",
                status,
                s -> s.state().revision());
        gauge(
                "balsa.leases",
                "Active leases, including those created for locks and for keys with a TTL",
                status,
                s -> s.state().leases());
        meters.total(
                "balsa.leases.expired",
                "Leases that expired because they were not renewed",
                null,
                status,
                s -> s.state().leasesExpired());
        meters.total(
                "balsa.fence.refusals",
                "Writes rejected because of a stale fencing token",
                null,
                status,
                s -> s.state().fencesRejected());
        gauge(
                "balsa.proposals.pending",
                "Writes waiting to be committed",
                status,
                s -> s.pending().writes());
        gauge(
                "balsa.reads.pending",
                "Reads waiting for quorum confirmation or for log entries to be applied",
                status,
                s -> s.pending().reads());
        gauge(
                "balsa.lock.waits",
                "Requests waiting for a lock on this server",
                status,
                s -> s.pending().locks());
        meters.gauge(
                "balsa.raft.unapplied",
                "Size of the log entries that this leader has appended but not yet applied",
                "bytes",
                status,
                s -> s.pending().unappliedBytes());
    }

    private void comparisons(Supplier<NodeStatus> status) {
        gauge(
                "balsa.divergence.compared.index",
                "Last log index at which this server's state hash matched a majority of the voters",
                status,
                s -> s.comparisons().equalIndex());
        meters.total(
                "balsa.divergence.comparisons",
                "Comparisons of this server's state hash with the majority's hash",
                null,
                status,
                s -> s.comparisons().made());
        meters.total(
                "balsa.divergence.mismatches",
                "State hash mismatches on other servers, detected while this server was the leader",
                null,
                status,
                s -> s.comparisons().differences());
    }

    private void gauge(
            String name, String description, Supplier<NodeStatus> status, ToDoubleFunction<NodeStatus> value) {
        meters.gauge(name, description, null, status, value);
    }

    /** Starts measuring CPU time and updates the per-peer gauges. Called before each scrape. */
    void beforeScrape() {
        if (cpu == null) {
            cpu = new TurnCpu(meters);
        }
        PeerGauges others = peers;
        if (others != null) {
            others.refresh();
        }
    }
}
