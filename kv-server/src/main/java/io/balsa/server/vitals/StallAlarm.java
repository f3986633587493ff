package io.balsa.server.vitals;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.node.StallGuard;
import io.balsa.peer.transport.StallNotices;
import io.balsa.raft.NodeId;
import io.vertx.core.Vertx;

/** Tells the log and the other servers about a stall. Owned by another event loop. */
public final class StallAlarm {
    private static final long NOTICE_MILLIS = 1_000;

    private final Vertx vertx;
    private final NodeId self;
    private final StallGuard guard;
    private final StallNotices notices;
    private long lastStalledMillis;
    private long nextNoticeMillis;

    public StallAlarm(Vertx vertx, NodeId self, StallGuard guard, StallNotices notices) {
        this.vertx = vertx;
        this.self = self;
        this.guard = guard;
        this.notices = notices;
    }

    void check(PeerReports reports) {
        long stalledMillis = guard.stalledMillis();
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
