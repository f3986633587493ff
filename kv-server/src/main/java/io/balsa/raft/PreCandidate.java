package io.balsa.raft;

import java.util.TreeSet;

/** Checks with a pre-vote that it could win an election before it disrupts others with a new term (thesis §9.6). */
final class PreCandidate extends RaftRole {
    private final TreeSet<NodeId> votes = new TreeSet<>();
    private int ticksUntilNextPoll;
    private int patienceTicks;
    private boolean mayYield;
    private boolean yields;

    /**
     * @param leaderClosed whether the leader's connection closed, which other servers notice at about the same time
     */
    PreCandidate(Raft raft, boolean leaderClosed) {
        super(raft);
        int heartbeatTicks = raft.config().heartbeatTicks();
        patienceTicks = leaderClosed ? Math.min(2 * raft.config().staggerTicks(), heartbeatTicks) : heartbeatTicks;
        mayYield = leaderClosed;
    }

    /**
     * Requests pre-votes from all other voters and schedules a retry after one to two heartbeat intervals. The first
     * retries come sooner if the leader's connection closed, because the other servers may notice that slightly later.
     */
    void poll() {
        ticksUntilNextPoll = patienceTicks + raft.timers().ticksBelow(patienceTicks);
        patienceTicks = Math.min(2 * patienceTicks, raft.config().heartbeatTicks());
        yields = false;
        votes.clear();
        Message.PreVote request =
                new Message.PreVote(raft.currentTerm() + 1, raft.log().last());
        ask(request, true);
        count(raft.self());
    }

    @Override
    String title() {
        return "pre-candidate";
    }

    @Override
    void tick() {
        ticksUntilNextPoll--;
        if (ticksUntilNextPoll <= 0) {
            poll();
        }
    }

    /**
     * Responds to a pre-vote, and breaks the tie between servers that noticed the leader's disconnect together. If both
     * won their pre-votes, they would split the vote and wait for an election timeout. The server with the more
     * up-to-date log, or else the lower ID, goes first. The other retries soon and yields only once, because under a
     * partial partition it may be the only server that can win.
     */
    @Override
    public void onPreVote(NodeId from, Message.PreVote request) {
        super.onPreVote(from, request);
        EntryId last = raft.log().last();
        boolean further = !last.isAtLeastAsUpToDateAs(request.lastLog());
        boolean asFar = request.lastLog().equals(last) && from.compareTo(raft.self()) < 0;
        if (mayYield && request.term() > raft.currentTerm() && (further || asFar)) {
            yields = true;
            mayYield = false;
            ticksUntilNextPoll = raft.timers().rivalsTurnTicks();
        }
    }

    @Override
    public void onPreVoteReply(NodeId from, Message.PreVoteReply reply) {
        raft.votesSeen()
                .answered(from, reply.voteGranted() ? reply.term() : raft.currentTerm() + 1, true, reply.voteGranted());
        if (reply.voteGranted()) {
            if (reply.term() == raft.currentTerm() + 1 && !yields) {
                count(from);
            }
        } else if (reply.term() > raft.currentTerm()) {
            raft.becomeFollower(reply.term(), null, Transition.Trigger.HIGHER_TERM);
        }
    }

    /** Votes like a follower: a pre-vote does not use up this server's vote in the current term. */
    @Override
    public void onRequestVote(NodeId from, Message.RequestVote request) {
        if (raft.mayVoteFor(from, request)) {
            raft.becomeFollower(request.term(), null, Transition.Trigger.VOTED).onRequestVote(from, request);
        } else {
            super.onRequestVote(from, request);
        }
    }

    private void count(NodeId voter) {
        votes.add(voter);
        if (raft.membership().isMajority(votes)) {
            raft.campaign(Transition.Trigger.PRE_VOTE_WON);
        }
    }
}
