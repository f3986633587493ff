package io.balsa.server.vitals;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.StallGuard;
import io.balsa.node.write.LeaseHold;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.report.elections.Handover;
import io.balsa.report.health.Speed;
import io.balsa.report.health.SpeedMeter;
import io.balsa.report.health.Vitals;
import io.balsa.server.handover.HandoverPolicy;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Keeps this server's {@link Vitals} current, and runs the {@link StallGuard} and the {@link HandoverPolicy}. It runs on
 * an HTTP event loop, which a slow disk does not block. Any thread may call {@link #vitals}.
 */
public final class VitalsMonitor {
    /** A fast server has nothing urgent to decide, so it polls and evaluates the reports less often. */
    private static final long FAST_POLL_MILLIS = 1_000;

    private static final long FAST_EVALUATION_MILLIS = 400;

    private static final long POLL_MILLIS = 500;

    /** A leader that may have to hand over needs more recent reports. */
    private static final long SLOW_POLL_MILLIS = 150;

    private final Node node;
    private final StallGuard guard;
    private final LeaseHold leaseHold;
    private final SpeedMeter meter;
    private final PeerReports reports;
    private final HandoverPolicy policy;
    private final ElectionJournal journal;
    private final LoadMeter load = new LoadMeter(PeerReports.nowMillis());
    private volatile Vitals vitals = Vitals.INITIAL;
    private long lastPollMillis = PeerReports.nowMillis();
    private long lastEvaluationMillis = lastPollMillis;

    public VitalsMonitor(
            Node node,
            StallGuard guard,
            LeaseHold leaseHold,
            SpeedMeter meter,
            PeerReports reports,
            int priority,
            ElectionJournal journal) {
        this.node = node;
        this.guard = guard;
        this.leaseHold = leaseHold;
        this.meter = meter;
        this.reports = reports;
        this.policy = new HandoverPolicy(priority);
        this.journal = journal;
    }

    public Vitals vitals() {
        return vitals;
    }

    public PeerReports reports() {
        return reports;
    }

    /** Returns the snapshot size that the leader has reported, or 0 if it is unknown. Thread-safe. */
    public long leaderSnapshotBytes() {
        NodeId leader = node.status().leader();
        return leader == null ? 0 : reports.recent(leader).object("status").number("snapshotBytes", 0);
    }

    public void start(Vertx vertx, StallAlarm alarm, List<Executor> eventLoops) {
        LoopAllocation allocation = new LoopAllocation(eventLoops);
        vertx.setPeriodic(StallGuard.CHECK_MILLIS, timer -> {
            guard.check(System.nanoTime(), node.status());
            load.update(PeerReports.nowMillis(), guard.requests(), allocation.bytes());
            update(vertx, PeerReports.nowMillis(), node.status());
            alarm.check(reports);
        });
    }

    private void update(Vertx vertx, long nowMillis, NodeStatus status) {
        Speed speed = meter.speed(System.nanoTime());
        boolean isDue = !speed.isFast() || nowMillis - lastEvaluationMillis >= FAST_EVALUATION_MILLIS;
        if (isDue) {
            lastEvaluationMillis = nowMillis;
            handOverIfNeeded(vertx, nowMillis, status, speed);
        }
        vitals = new Vitals(
                speed,
                guard.stalledMillis(),
                leaseHold.currentMillis(),
                leaseHold.totalSeconds(),
                !speed.isFast() && isSlowFollower(status, speed),
                status.isLeader() ? 0 : journal.leaderContactMillis(),
                policy.offeredPriority(nowMillis),
                reports.reachable(),
                status.data() == NodeStatus.Data.MISSING
                        && status.leader() == null
                        && !reports.anyIsNewer(status.state().appliedIndex()));
        if (nowMillis - lastPollMillis >= pollMillis(status, speed)) {
            lastPollMillis = nowMillis;
            reports.poll(status);
        }
    }

    private static long pollMillis(NodeStatus status, Speed speed) {
        if (speed.isFast()) {
            return FAST_POLL_MILLIS;
        }
        return status.isLeader() ? SLOW_POLL_MILLIS : POLL_MILLIS;
    }

    private void handOverIfNeeded(Vertx vertx, long nowMillis, NodeStatus status, Speed speed) {
        Handover handover = policy.decide(nowMillis, status, speed, load.isBusy(), reports.followersOf(status));
        if (handover != null) {
            journal.handingOver(handover);
            node.transferLeadership(handover.target(), begun -> {});
            vertx.executeBlocking(
                    Executors.callable(() -> LOG.info(
                            "{} is transferring leadership to {} because {}",
                            status.id(),
                            handover.target(),
                            handover.describe())),
                    false);
        }
    }

    private boolean isSlowFollower(NodeStatus status, Speed own) {
        NodeId leader = status.leader();
        Speed leading =
                leader == null ? null : Speed.read(reports.recent(leader).object("status"));
        return leading != null && own.isClearlySlowerThan(leading);
    }
}
