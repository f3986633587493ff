package io.balsa.port.http.cluster;

import io.balsa.node.NodeStatus;

/**
 * Tracks whether a restarted server has applied the log that it started with. After a crash, the state falls back to
 * the last checkpoint, and later entries are applied again only once a leader has reported them as committed. Until
 * then, stale reads and permission checks would see older data than before the crash. Thread-safe.
 */
public final class StartupReplay {
    private final long lastIndex;

    private volatile boolean done;

    public StartupReplay(NodeStatus atStart) {
        this.lastIndex = atStart.log().lastIndex();
    }

    /** Returns how many entries of the log at startup are not applied yet. Once it has returned 0, it always does. */
    long remaining(NodeStatus status) {
        if (done) {
            return 0;
        }
        // A new leader may have truncated the uncommitted end of the log.
        long remaining =
                Math.min(lastIndex, status.log().lastIndex()) - status.state().appliedIndex();
        if (remaining > 0) {
            return remaining;
        }
        done = true;
        return 0;
    }
}
