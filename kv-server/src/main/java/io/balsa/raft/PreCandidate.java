package io.balsa.raft;

import java.util.TreeSet;

/** Checks with a pre-vote that it could win an election before it disrupts others with a new term (thesis §9.6). */
final class PreCandidate extends RaftRole {
    private final TreeSet<NodeId> votes = new TreeSet<>();
    private int ticksUntilRetry;
    private int retryTicks;
    private boolean mayYield;
    private boolean yielding;

    /**
     * @param leaderDisconnected whether this pre-vote starts because the leader's connection closed, which other
     *     servers notice at about the same time
     */
    PreCandidate(Raft raft, boolean leaderDisconnected) {
        super(raft);
        int heartbeatTicks = raft.config().heartbeatTicks();
        retryTicks = leaderDisconnected ? Math.min(2 * raft.config().staggerTicks(), heartbeatTicks) : heartbeatTicks;
        mayYield = leaderDisconnected;
    }

    /**
     * Requests pre-votes from all other voters, and schedules a retry after one to two heartbeat intervals. If the
     * leader's connection closed, the first retries come sooner: the other servers reject pre-votes until they have
     * noticed the disconnect too, which may be slightly later.
     */
    void requestPreVotes() {
        ticksUntilRetry = retryTicks + raft.timers().randomTicksBelow(retryTicks);
        retryTicks = Math.min(2 * retryTicks, raft.config().heartbeatTicks());
        yielding = false;
        votes.clear();
        Message.PreVote request =
                new Message.PreVote(raft.currentTerm() + 1, raft.log().last());
        requestVotes(request, true);
        countVote(raft.self());
    }

    @Override
    String name() {
        return "pre-candidate";
    }

    @Override
    void tick() {
        ticksUntilRetry--;
        if (ticksUntilRetry <= 0) {
            requestPreVotes();
        }
    }

    /**
     * Responds to a pre-vote, and breaks the tie between servers that noticed the leader's disconnect together. If both
     * won their pre-votes, they would split the vote and wait for an election timeout. The server with the more
     * up-to-date log campaigns first; with equal logs, the lower ID does. The other server postpones its pre-vote, but
     * only once, because under a partial partition it may be the only one that can win.
     */
    @Override
    void onPreVote(NodeId from, Message.PreVote request) {
        super.onPreVote(from, request);
        EntryId last = raft.log().last();
        boolean rivalIsAhead = !last.isAtLeastAsUpToDateAs(request.lastLog());
        boolean rivalWinsTie = request.lastLog().equals(last) && from.compareTo(raft.self()) < 0;
        if (mayYield && request.term() > raft.currentTerm() && (rivalIsAhead || rivalWinsTie)) {
            yielding = true;
            mayYield = false;
            ticksUntilRetry = raft.timers().yieldTicks();
        }
    }

    @Override
    void onPreVoteReply(NodeId from, Message.PreVoteReply reply) {
        raft.voteRecorder()
                .responded(
                        from, reply.voteGranted() ? reply.term() : raft.currentTerm() + 1, true, reply.voteGranted());
        if (reply.voteGranted()) {
            if (reply.term() == raft.currentTerm() + 1 && !yielding) {
                countVote(from);
            }
        } else if (reply.term() > raft.currentTerm()) {
            raft.becomeFollower(reply.term(), null, Transition.Trigger.HIGHER_TERM);
        }
    }

    /** Votes like a follower: a pre-vote does not use up this server's vote in the current term. */
    @Override
    void onRequestVote(NodeId from, Message.RequestVote request) {
        if (raft.voteRules().decideVote(from, request) == Vote.Verdict.GRANTED) {
            raft.becomeFollower(request.term(), null, Transition.Trigger.VOTED).onRequestVote(from, request);
        } else {
            super.onRequestVote(from, request);
        }
    }

    private void countVote(NodeId voter) {
        votes.add(voter);
        if (raft.membership().isMajority(votes)) {
            raft.becomeCandidate(Transition.Trigger.PRE_VOTE_WON);
        }
    }
}
