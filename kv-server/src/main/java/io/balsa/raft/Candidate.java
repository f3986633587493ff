package io.balsa.raft;

import java.util.TreeSet;

/** Gathers votes until it wins, another server wins, or the election times out (§5.2). */
final class Candidate extends RaftRole {
    private final TreeSet<NodeId> votes = new TreeSet<>();
    private final TreeSet<NodeId> refusals = new TreeSet<>();
    private int ticksUntilNextElection;

    Candidate(Raft raft) {
        super(raft);
        ticksUntilNextElection = raft.timers().electionTicks();
    }

    void start(boolean leaderTransfer) {
        ask(new Message.RequestVote(raft.currentTerm(), raft.log().last(), leaderTransfer), false);
    }

    @Override
    String title() {
        return "candidate";
    }

    @Override
    void tick() {
        ticksUntilNextElection--;
        if (ticksUntilNextElection <= 0) {
            raft.poll(Transition.Trigger.ELECTION_TIMEOUT);
        }
    }

    /** Counts the candidate's own vote, now that it is durable. */
    @Override
    void written() {
        count(raft.self());
    }

    @Override
    public void onRequestVoteReply(NodeId from, Message.RequestVoteReply reply) {
        raft.votesSeen().answered(from, reply.term(), false, reply.voteGranted());
        if (reply.voteGranted()) {
            count(from);
            return;
        }
        refusals.add(from);
        startOverIfLost();
    }

    @Override
    void connectionClosed(NodeId peer) {
        startOverIfLost();
    }

    private void startOverIfLost() {
        long mayStillVote = raft.membership().voters().stream()
                .filter(voter -> votes.contains(voter) || !(refusals.contains(voter) || raft.isSilent(voter)))
                .count();
        if (!refusals.isEmpty() && mayStillVote < raft.membership().majority()) {
            // The election is lost, so start a new pre-vote after a short random delay. One rejection is not enough for
            // this: the deciding votes may still be in flight, and on a slow network competing candidates would keep
            // giving up in turn.
            int soon = 1 + raft.timers().ticksBelow(2 * raft.config().heartbeatTicks());
            ticksUntilNextElection = Math.min(ticksUntilNextElection, soon);
        }
    }

    private void count(NodeId voter) {
        votes.add(voter);
        if (raft.membership().isMajority(votes)) {
            raft.becomeLeader();
        }
    }
}
