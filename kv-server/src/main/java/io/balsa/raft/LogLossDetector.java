package io.balsa.raft;

/**
 * Detects that a follower lacks entries that it has acknowledged to this leader, because its disk was damaged or rolled
 * back.
 *
 * <p>A rejection that contradicts an acknowledgement proves nothing, because it may have been sent earlier and delayed.
 * It raises a suspicion, which only the response to a later heartbeat round can confirm.
 */
final class LogLossDetector {
    private long suspectedIndex;
    private long confirmingRound;
    private boolean isConfirmed;

    /** Whether the follower has been told to give up its store. */
    boolean isReported;

    /**
     * Checks a response from the data directory in the membership.
     *
     * @param matchIndex the highest index that the follower has acknowledged before
     * @param round the leader's current heartbeat round
     */
    void check(Message.AppendEntriesReply reply, long matchIndex, long round) {
        if (isConfirmed) {
            return;
        }
        if (reply.success()) {
            suspectedIndex = reply.matchIndex() >= suspectedIndex ? 0 : suspectedIndex;
        } else if (suspectedIndex == 0 && lacks(reply, matchIndex)) {
            suspectedIndex = matchIndex;
            confirmingRound = round + 1;
        } else {
            isConfirmed = reply.round() >= confirmingRound && lacks(reply, suspectedIndex);
        }
    }

    /** A follower that has the entry at {@code index} accepts requests up to it, and hints at no earlier entry. */
    private static boolean lacks(Message.AppendEntriesReply rejection, long index) {
        return rejection.rejectedIndex() > 0
                && (rejection.rejectedIndex() <= index || rejection.hint().index() < index);
    }

    boolean awaitsRoundAfter(long round) {
        return suspectedIndex > 0 && round < confirmingRound;
    }

    /** Returns whether another follower has shown, after this loss was suspected, that it has the lost committed entries. */
    boolean isCoveredBy(Progress other, long commitIndex) {
        return other.logLoss.suspectedIndex == 0
                && other.ackedRound >= confirmingRound
                && other.matchIndex() >= Math.min(suspectedIndex, commitIndex);
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    /** Returns an index that the follower has acknowledged and lost, once that is confirmed. */
    long lostIndex() {
        return suspectedIndex;
    }
}
