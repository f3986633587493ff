package io.balsa.raft;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of one follower's log: {@code matchIndex} is confirmed, and {@code nextIndex} is a guess (Figure
 * 2).
 *
 * <p>While probing, the leader sends one message at a time to find the last entry that both logs share. It then
 * streams: it sends messages without waiting for responses, up to the window limit, and detects a lost message when a
 * later one is rejected. A follower that needs a compacted entry receives a snapshot first.
 */
final class Progress {
    private record Sent(long lastIndex, long bytes) {}

    private final RaftConfig config;
    private final ArrayDeque<Sent> window = new ArrayDeque<>();
    private long windowBytes;
    private long sentCommitIndex;
    private long sentReadIndex;

    final LogLossDetector logLoss = new LogLossDetector();

    long nextIndex;
    long matchIndex;
    long ackedRound;

    /** When the follower's lease grant expires, on the leader's clock; see {@link ReadLease}. */
    long leaseGrantExpiryNanos;

    boolean probing = true;
    boolean probeSent;
    long ticksSinceContact;

    /** The ticks since the last contact during which the leader was blocked; not part of {@link #ticksSinceContact}. */
    long missedTicksSinceContact;

    @Nullable
    SnapshotTransfer transfer;

    /** Whether the follower was sent a snapshot, and has not caught up since. */
    boolean isAfterSnapshot;

    /** For how many consecutive ticks the follower has been caught up; 0 if it is behind or unresponsive. */
    long caughtUpTicks;

    private long catchUpTarget;
    private long catchUpRoundTicks;
    private boolean keepsUp;

    Progress(RaftConfig config, long nextIndex) {
        this.config = config;
        this.nextIndex = nextIndex;
        this.catchUpTarget = nextIndex - 1;
    }

    /**
     * Advances the timers and tracks whether the follower is caught up (thesis §4.2.1). Each catch-up round targets the
     * leader's last index at the start of the round. A responsive follower that completes each round within an election
     * timeout is caught up, and would not delay commits for long as a voter.
     */
    void tick(long lastIndex) {
        ticksSinceContact++;
        catchUpRoundTicks++;
        int timeoutTicks = config.electionTicksMin();
        if (matchIndex >= catchUpTarget) {
            keepsUp = catchUpRoundTicks <= timeoutTicks;
            catchUpTarget = lastIndex;
            catchUpRoundTicks = 0;
        } else if (catchUpRoundTicks > timeoutTicks) {
            keepsUp = false;
        }
        caughtUpTicks = keepsUp && ticksSinceContact <= timeoutTicks ? caughtUpTicks + 1 : 0;
        isAfterSnapshot &= matchIndex < lastIndex && caughtUpTicks < timeoutTicks;
    }

    long elapsedTicksSinceContact() {
        return ticksSinceContact + missedTicksSinceContact;
    }

    boolean mayStream() {
        return !probing && window.size() < config.windowMessagesMax() && windowBytes < config.windowBytesMax();
    }

    /** Returns whether the next entry that the follower needs has been compacted. */
    boolean needsSnapshot(EntryId lastCompacted) {
        return nextIndex <= lastCompacted.index();
    }

    /**
     * Returns the highest index up to which the leader can compact its log without dropping entries that this follower
     * needs.
     */
    long neededIndex(EntryId lastCompacted) {
        if (!needsSnapshot(lastCompacted)) {
            return matchIndex;
        }
        EntryId lastIncluded = transfer == null ? null : transfer.lastIncluded();
        return lastIncluded == null ? lastCompacted.index() : lastIncluded.index();
    }

    void commitIndexSent(long commitIndex) {
        sentCommitIndex = commitIndex;
    }

    void readIndexSent(long readIndex) {
        sentReadIndex = Math.max(sentReadIndex, readIndex);
    }

    /** Returns whether the follower cannot serve a read until it learns that the read's index is committed. */
    boolean awaitsCommitIndex() {
        return sentCommitIndex < sentReadIndex;
    }

    void sent(long lastIndex, long bytes) {
        window.add(new Sent(lastIndex, bytes));
        windowBytes += bytes;
        nextIndex = lastIndex + 1;
    }

    /**
     * Records that the follower's log matches ours up to {@code index}. Stale or duplicate responses have no effect.
     */
    void matched(long index) {
        matchIndex = Math.max(matchIndex, index);
        if (index >= nextIndex - 1) {
            probing = false; // Stale responses and heartbeats at an old matchIndex do not end probing.
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        while (!window.isEmpty() && window.peek().lastIndex() <= matchIndex) {
            windowBytes -= window.remove().bytes();
        }
    }

    /**
     * Handles a rejected AppendEntries by lowering {@code nextIndex} and probing again.
     *
     * @param rejectedIndex the previous log index of the rejected request
     * @param hintIndex the last index at which the logs may match
     * @return false if the rejection was ignored as stale or duplicate; acting on it would multiply the probes
     */
    boolean rejected(long rejectedIndex, long hintIndex) {
        boolean stale = probing ? rejectedIndex != nextIndex - 1 : rejectedIndex <= matchIndex;
        long next = Math.max(matchIndex, Math.min(hintIndex, rejectedIndex - 1)) + 1;
        if (stale || next >= nextIndex) {
            return false;
        }
        nextIndex = next;
        probing = true;
        probeSent = false;
        window.clear();
        windowBytes = 0;
        return true;
    }
}
