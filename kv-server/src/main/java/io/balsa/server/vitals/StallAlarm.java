package io.balsa.server.vitals;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.node.StallGuard;
import io.balsa.peer.transport.StallNotices;
import io.balsa.port.http.server.RaftSlots;
import io.balsa.raft.NodeId;
import io.vertx.core.Vertx;

/** Tells the log, the other servers and the clients on Raft's event loop about a stall. Owned by another event loop. */
public final class StallAlarm {
    private static final long NOTICE_MILLIS = 1_000;

    /** The clients of a sole voter have nowhere else to go, so they may wait for the default request timeout. */
    private static final long SOLE_VOTER_MILLIS_MAX = 5_000;

    private final Vertx vertx;
    private final NodeId self;
    private final StallGuard guard;
    private final RaftSlots slots;
    private final StallNotices notices;
    private long lastStalledMillis;
    private long nextNoticeMillis;

    public StallAlarm(Vertx vertx, NodeId self, StallGuard guard, RaftSlots slots, StallNotices notices) {
        this.vertx = vertx;
        this.self = self;
        this.guard = guard;
        this.slots = slots;
        this.notices = notices;
    }

    void check(PeerReports reports) {
        long stalledMillis = guard.stalledMillis();
        slots.setOpen(!guard.isBlocked());
        if (guard.rejectsRequests() || stalledMillis >= SOLE_VOTER_MILLIS_MAX) {
            slots.disconnectAll();
        }
        if (stalledMillis > 0 && lastStalledMillis == 0) {
            nextNoticeMillis = 0;
            LOG.warn(
                    "{} is stuck: its Raft thread has been blocked for {} ms, probably by the disk",
                    self,
                    stalledMillis);
        } else if (stalledMillis == 0 && lastStalledMillis > 0) {
            LOG.warn("{} has resumed after being stuck for {} ms", self, lastStalledMillis);
        }
        if (stalledMillis > nextNoticeMillis) {
            nextNoticeMillis = stalledMillis + NOTICE_MILLIS;
            reports.known().forEach(peer -> notices.send(vertx, peer, stalledMillis));
        }
        lastStalledMillis = stalledMillis;
    }
}
