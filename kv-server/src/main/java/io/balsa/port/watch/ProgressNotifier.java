package io.balsa.port.watch;

import io.balsa.node.Node;

/** Notifies idle watches of progress, a missing leader and timeouts. Owned by the thread of a {@link WatchLoop}. */
final class ProgressNotifier {
    private final Node node;
    private final long leaderlessMillis;
    private long leaderSeenMillis;
    private boolean isLeaderless;
    private int jitterMillis;

    /**
     * @param leaderlessMillis the time after which a missing leader is reported
     */
    ProgressNotifier(Node node, long leaderlessMillis, long nowMillis) {
        this.node = node;
        this.leaderlessMillis = leaderlessMillis;
        this.leaderSeenMillis = nowMillis;
    }

    /** Returns a watch's progress interval, varied so that watches that start together are not notified together. */
    int nextProgressIntervalMillis() {
        jitterMillis = (jitterMillis + 1_237) % (WatchLoop.PROGRESS_INTERVAL_MILLIS / 5 * 2);
        return WatchLoop.PROGRESS_INTERVAL_MILLIS / 5 * 4 + jitterMillis;
    }

    /**
     * Checks for a leader. Call at every tick before {@link #notifyIfDue}, even without watches, so that the first watch
     * learns of a missing leader without delay.
     */
    void checkLeader(long nowMillis) {
        if (node.status().leader() != null) {
            leaderSeenMillis = nowMillis;
        }
        isLeaderless = nowMillis - leaderSeenMillis >= leaderlessMillis;
    }

    void notifyIfDue(Watch watch, long nowMillis) {
        if (watch.isTimedOut(nowMillis)) {
            watch.watcher.timedOut();
            return;
        }
        boolean leaderStateChanged = isLeaderless != watch.leaderlessReported;
        boolean isDue = leaderStateChanged
                || nowMillis - watch.lastEventMillis >= watch.progressIntervalMillis
                || (!isLeaderless && watch.watcher.wantsProgress());
        if (!isDue || !watch.watcher.isReady()) {
            return;
        }
        watch.leaderlessReported = isLeaderless;
        if (isLeaderless) {
            watch.leaderless();
        } else if (watch.phase == Watch.Phase.LIVE) {
            watch.notifyProgress(watch.loop.liveRevision());
        } else {
            watch.progressPending = true;
            if (watch.isReplaying && watch.revision() >= 0) {
                watch.reportProgress(); // Otherwise the client would assume a dead connection.
            }
        }
    }
}
