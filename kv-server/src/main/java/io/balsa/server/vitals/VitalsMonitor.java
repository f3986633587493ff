package io.balsa.server.vitals;

import static io.balsa.logging.ServerLog.LOG;

import io.balsa.handover.HandoverPolicy;
import io.balsa.health.Speed;
import io.balsa.health.SpeedMeter;
import io.balsa.health.Vitals;
import io.balsa.leadership.ElectionJournal;
import io.balsa.leadership.Handover;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.StallGuard;
import io.balsa.raft.NodeId;
import io.vertx.core.Vertx;
import java.util.concurrent.Executors;

/**
 * Keeps this server's {@link Vitals} current, and runs the {@link StallGuard} and the {@link HandoverPolicy}. It runs on
 * an HTTP event loop, which a slow disk does not block. Any thread may call {@link #vitals}.
 */
public final class VitalsMonitor {
    /** A leader with more requests per second is busy, so that its pauses say nothing about its machine. */
    private static final long BUSY_REQUESTS_PER_SECOND = 1_000;

    private final Node node;
    private final StallGuard guard;
    private final SpeedMeter meter;
    private final PeerReports reports;
    private final HandoverPolicy policy;
    private final ElectionJournal journal;
    private volatile Vitals vitals = Vitals.INITIAL;
    private long lastPollMillis = PeerReports.nowMillis();
    private long requestsAtLastPoll;
    private boolean isBusy;

    public VitalsMonitor(
            Node node, StallGuard guard, SpeedMeter meter, PeerReports reports, int priority, ElectionJournal journal) {
        this.node = node;
        this.guard = guard;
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

    public void start(Vertx vertx, StallAlarm alarm) {
        vertx.setPeriodic(StallGuard.CHECK_MILLIS, timer -> {
            guard.check(System.nanoTime(), node.status());
            update(vertx, PeerReports.nowMillis(), node.status());
            alarm.check(reports);
        });
    }

    private void update(Vertx vertx, long nowMillis, NodeStatus status) {
        Speed speed = meter.speed(System.nanoTime());
        Handover handover = policy.decide(nowMillis, status, speed, isBusy, reports.followersOf(status));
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
        vitals = new Vitals(
                speed,
                guard.stalledMillis(),
                isSlowFollower(status, speed),
                status.isLeader() ? 0 : journal.leaderContactMillis(),
                policy.offeredPriority(nowMillis),
                reports.reachable());
        // The polls are sent by the Raft thread, and would pile up during a stall.
        if (nowMillis - lastPollMillis >= PeerReports.POLL_MILLIS && guard.stalledMillis() == 0) {
            isBusy = (guard.requests() - requestsAtLastPoll) * 1_000 / (nowMillis - lastPollMillis)
                    > BUSY_REQUESTS_PER_SECOND;
            requestsAtLastPoll = guard.requests();
            lastPollMillis = nowMillis;
            reports.poll(status);
        }
    }

    private boolean isSlowFollower(NodeStatus status, Speed own) {
        NodeId leader = status.leader();
        Speed leading =
                leader == null ? null : Speed.read(reports.recent(leader).object("status"));
        return leading != null && own.isClearlySlowerThan(leading);
    }
}
