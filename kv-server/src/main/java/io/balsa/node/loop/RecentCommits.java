package io.balsa.node.loop;

import io.balsa.node.Timeouts;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which log entries were committed in the last few seconds. Entries carry no time, so the time at which a server
 * applies any other entry says nothing about when it took effect. Used only by the Raft thread.
 */
final class RecentCommits {
    private static final int GAP_MILLIS_MIN = 2_000;

    /** How long messages may be old after a pause or partition, because they have waited in socket buffers. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long gapNanos;

    /** The term of the last report, or 0 before the first. */
    private long term;

    private long firstTerm;
    private long firstIndex;
    private long reportIndex;
    private long reportNanos;
    private long trustedFromNanos;
    private long lastOldIndex;
    private long sampleIndex;
    private long sampleNanos;

    /** Whether this server was paused while it led the term of the last report. */
    private boolean wasPausedAsLeader;

    RecentCommits(Timeouts timeouts) {
        gapNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(GAP_MILLIS_MIN, timeouts.electionMillisMax()));
    }

    /** Notes the commit index of the leader, which may be this server. */
    void leaderCommitted(long leaderTerm, long index, boolean isSelf, long nowNanos) {
        if (term == 0) {
            firstTerm = leaderTerm;
            firstIndex = isSelf ? 0 : index;
        }
        if (term == 0 || (isSelf && leaderTerm != term)) {
            trustedFromNanos = nowNanos;
            sampleNanos = nowNanos;
            lastOldIndex = isSelf ? 0 : index;
            wasPausedAsLeader = false;
        } else if (nowNanos - reportNanos > gapNanos || (wasPausedAsLeader && !isSelf)) {
            // A leader sees its own commits as they happen, but not those of a successor that it does not know yet.
            wasPausedAsLeader = isSelf;
            trustedFromNanos = isSelf ? nowNanos : nowNanos + DRAIN_NANOS;
            lastOldIndex = Math.max(lastOldIndex, reportIndex);
        }
        if (nowNanos - trustedFromNanos < 0) {
            lastOldIndex = Math.max(lastOldIndex, index);
        }
        if (nowNanos - sampleNanos > gapNanos) {
            lastOldIndex = Math.max(lastOldIndex, sampleIndex);
            sampleIndex = index;
            sampleNanos = nowNanos;
        }
        term = leaderTerm;
        reportIndex = index;
        reportNanos = nowNanos;
    }

    /** Returns whether an entry was committed after this server first heard from a leader, so that it is no replay. */
    boolean isSinceStart(long entryTerm, long index) {
        return term != 0 && entryTerm >= firstTerm && index > firstIndex;
    }

    /** Returns whether an entry is recent. That of an earlier term is not: its leader may have committed it long ago. */
    boolean contains(long entryTerm, long index, long nowNanos) {
        return entryTerm == term
                && index > lastOldIndex
                && reportNanos - trustedFromNanos >= 0
                && nowNanos - reportNanos <= gapNanos;
    }
}
