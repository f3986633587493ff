package io.balsa.raft;

import java.util.TreeSet;

/** Gathers votes until it wins, another server wins, or the election times out (§5.2). */
final class Candidate extends RaftRole {
    private final TreeSet<NodeId> votes = new TreeSet<>();
    private final TreeSet<NodeId> rejections = new TreeSet<>();
    private int ticksUntilNextElection;

    Candidate(Raft raft) {
        super(raft);
        ticksUntilNextElection = raft.timers().randomElectionTicks();
    }

    void start(boolean leaderTransfer) {
        requestVotes(new Message.RequestVote(raft.currentTerm(), raft.log().last(), leaderTransfer), false);
    }

    @Override
    String name() {
        return "candidate";
    }

    @Override
    void tick() {
        ticksUntilNextElection--;
        if (ticksUntilNextElection <= 0) {
            raft.becomePreCandidate(Transition.Trigger.ELECTION_TIMEOUT);
        }
    }

    /** Counts the candidate's own vote, now that it is durable. */
    @Override
    void written() {
        countVote(raft.self());
    }

    @Override
    void onRequestVoteReply(NodeId from, Message.RequestVoteReply reply) {
        raft.voteRecorder().responded(from, reply.term(), false, reply.voteGranted());
        if (reply.voteGranted()) {
            countVote(from);
            return;
        }
        rejections.add(from);
        retrySoonIfLost();
    }

    @Override
    void connectionClosed(NodeId peer) {
        retrySoonIfLost();
    }

    private void retrySoonIfLost() {
        long possibleVotes = raft.membership().voters().stream()
                .filter(voter -> votes.contains(voter) || !(rejections.contains(voter) || raft.isDisconnected(voter)))
                .count();
        if (!rejections.isEmpty() && possibleVotes < raft.membership().majority()) {
            // A majority is no longer possible, so start a new pre-vote after a short random delay. Giving up at the
            // first rejection would be too early: the deciding votes may still be in flight, and on a slow network no
            // candidate would ever win.
            int retryTicks =
                    1 + raft.timers().randomTicksBelow(2 * raft.config().heartbeatTicks());
            ticksUntilNextElection = Math.min(ticksUntilNextElection, retryTicks);
        }
    }

    private void countVote(NodeId voter) {
        votes.add(voter);
        if (raft.membership().isMajority(votes)) {
            raft.becomeLeader();
        }
    }
}
