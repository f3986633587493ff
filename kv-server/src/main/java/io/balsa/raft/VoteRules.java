package io.balsa.raft;

import io.balsa.raft.Vote.Verdict;

/** The rules by which this server decides on vote and pre-vote requests, in the order in which they apply. */
final class VoteRules {
    private final Raft raft;

    VoteRules(Raft raft) {
        this.raft = raft;
    }

    /**
     * Returns whether to drop a request without adopting its higher term, so that a single server cannot disrupt a
     * working cluster (thesis §4.2.3). If this returns false, {@link Raft#step} adopts a higher term, which clears this
     * server's vote, and {@link #decideVote} follows.
     */
    boolean ignores(Message.RequestVote request) {
        return request.term() > raft.currentTerm() && !request.leaderTransfer() && raft.hasLiveLeader();
    }

    /** Decides on a vote request whose term is not higher than the current term. */
    Verdict decideVote(NodeId candidate, Message.RequestVote request) {
        if (request.term() < raft.currentTerm()) {
            return Verdict.OLD_TERM; // §5.1
        }
        NodeId votedFor = raft.votedFor();
        if (votedFor != null && !votedFor.equals(candidate)) {
            return Verdict.VOTED_ALREADY; // §5.2. Candidates and leaders have voted for themselves.
        }
        // This server may have promised a leader not to vote until that leader's read lease expires. Voting sooner
        // could elect a new leader while the old one still serves lease reads.
        boolean isBoundByLease = !request.leaderTransfer() && raft.readLeases().hasActiveLeaseGrant();
        if (raft.mayVote() && !isBoundByLease) {
            return isUpToDate(request.lastLog()) ? Verdict.GRANTED : Verdict.LOG_BEHIND;
        }
        return raft.mayVote() ? Verdict.LEASE_GRANTED : Verdict.DISK_REPLACED;
    }

    /** Decides on a pre-vote request. Pre-votes are not binding, so any number may be granted (thesis §9.6). */
    Verdict decidePreVote(Message.PreVote request) {
        Verdict verdict = assessCandidate(request);
        return verdict == Verdict.GRANTED && !raft.mayVote() ? Verdict.DISK_REPLACED : verdict;
    }

    /**
     * Judges a pre-vote request by its term, its log and whether a leader is active, regardless of whether this server
     * may vote.
     */
    Verdict assessCandidate(Message.PreVote request) {
        if (request.term() <= raft.currentTerm()) {
            return Verdict.OLD_TERM;
        }
        if (raft.hasLiveLeader()) {
            return Verdict.LEADER_ALIVE;
        }
        return isUpToDate(request.lastLog()) ? Verdict.GRANTED : Verdict.LOG_BEHIND;
    }

    /** Applies the election restriction, which ensures that a new leader has every committed entry (§5.4.1). */
    private boolean isUpToDate(EntryId candidateLastLog) {
        return candidateLastLog.isAtLeastAsUpToDateAs(raft.log().last());
    }
}
