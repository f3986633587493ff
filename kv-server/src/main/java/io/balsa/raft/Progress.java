package io.balsa.raft;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of one follower's log: {@code matchIndex} is confirmed, and {@code nextIndex} is a guess (Figure
 * 2). Always, {@code matchIndex < nextIndex}.
 *
 * <p>While probing, the leader sends one message at a time to find the last entry that both logs share. It then
 * streams: it sends messages without waiting for responses, up to the window limit, and detects a lost message when a
 * later one is rejected. A follower that needs a compacted entry receives a snapshot first.
 */
final class Progress {
    private enum Mode {
        /** The next message is a probe. */
        PROBE,
        /** No more entries are sent until a response arrives or a heartbeat is due. */
        PROBE_SENT,
        STREAM
    }

    private record Sent(long lastIndex, long bytes) {}

    private final RaftConfig config;
    private final ArrayDeque<Sent> window = new ArrayDeque<>();
    private long windowBytes;
    private long sentCommitIndex;
    private long sentReadIndex;

    /** What the last message lets the follower commit, which ends at that message's last entry. */
    private long usableCommitIndex;

    final LogLossDetector logLoss = new LogLossDetector();

    private Mode mode = Mode.PROBE;
    private long nextIndex;
    private long matchIndex;
    long ackedRound;

    /** When the follower's lease grant expires, on the leader's clock; see {@link ReadLease}. */
    long leaseGrantExpiryNanos;

    long ticksSinceContact;

    /** The ticks since the last contact during which the leader was blocked; not part of {@link #ticksSinceContact}. */
    private long missedTicksSinceContact;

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

    void missedTicks(int ticks) {
        missedTicksSinceContact += ticks;
    }

    void responded() {
        ticksSinceContact = 0;
        missedTicksSinceContact = 0;
    }

    long elapsedTicksSinceContact() {
        return ticksSinceContact + missedTicksSinceContact;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    private void moveNextIndex(long index) {
        Check.that(matchIndex < index, "nextIndex must stay above matchIndex");
        nextIndex = index;
    }

    /** Records that a probe is sent. Returns false instead if one is outstanding. */
    boolean startProbe() {
        boolean isDue = mode == Mode.PROBE;
        mode = Mode.PROBE_SENT;
        return isDue;
    }

    /** Allows another probe, in case the outstanding one was lost. */
    void heartbeatDue() {
        mode = isStreaming() ? Mode.STREAM : Mode.PROBE;
    }

    /** Forgets the acknowledgements of a follower that has lost entries. */
    void lostEntries() {
        matchIndex = 0;
        mode = Mode.PROBE;
    }

    boolean isStreaming() {
        return mode == Mode.STREAM;
    }

    int messagesInFlight() {
        return window.size();
    }

    boolean mayStream() {
        return isStreaming() && window.size() < config.windowMessagesMax() && windowBytes < config.windowBytesMax();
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

    void commitIndexSent(long commitIndex, long lastIndex) {
        sentCommitIndex = commitIndex;
        usableCommitIndex = Math.min(commitIndex, lastIndex);
    }

    boolean isCommitSent(long index) {
        return usableCommitIndex >= index;
    }

    /** Returns whether a message without entries would let the follower commit more of the log up to {@code index}. */
    boolean needsCommitNotice(long index) {
        return isStreaming() && !isCommitSent(Math.min(index, nextIndex - 1));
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
        moveNextIndex(lastIndex + 1);
    }

    /**
     * Records that the follower's log matches ours up to {@code index}. Stale or duplicate responses have no effect.
     */
    void matched(long index) {
        matchIndex = Math.max(matchIndex, index);
        if (index >= nextIndex - 1) {
            mode = Mode.STREAM; // Stale responses and heartbeats at an old matchIndex do not end probing.
        }
        moveNextIndex(Math.max(nextIndex, matchIndex + 1));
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
        boolean stale = isStreaming() ? rejectedIndex <= matchIndex : rejectedIndex != nextIndex - 1;
        long next = Math.max(matchIndex, Math.min(hintIndex, rejectedIndex - 1)) + 1;
        if (stale || next >= nextIndex) {
            return false;
        }
        moveNextIndex(next);
        mode = Mode.PROBE;
        window.clear();
        windowBytes = 0;
        return true;
    }
}
