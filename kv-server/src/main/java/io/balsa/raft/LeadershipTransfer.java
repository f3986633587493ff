package io.balsa.raft;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to another voter (thesis §3.10). Once the target has the entire log, the leader tells it to
 * start an election immediately. The leader rejects proposals until the transfer succeeds or an election timeout
 * passes.
 */
final class LeadershipTransfer {
    private final Raft raft;
    private final Leader leader;
    private final Map<NodeId, Progress> peers;
    private @Nullable NodeId target;
    private int ticksUntilTimeout;

    LeadershipTransfer(Raft raft, Leader leader, Map<NodeId, Progress> peers) {
        this.raft = raft;
        this.leader = leader;
        this.peers = peers;
    }

    boolean isInProgress() {
        return target != null;
    }

    /**
     * Starts a transfer to {@code successor} or, if that is null, to the responsive voter with the highest match index.
     * Returns false if there is no eligible target.
     */
    boolean begin(@Nullable NodeId successor) {
        NodeId next = successor == null ? mostUpToDate() : successor;
        if (next == null || next.equals(raft.self()) || !raft.membership().isVoter(next)) {
            return false;
        }
        target = next;
        ticksUntilTimeout = raft.config().electionTicksMin();
        finishIfCaughtUp();
        return true;
    }

    private @Nullable NodeId mostUpToDate() {
        NodeId mostUpToDate = null;
        long matchIndex = -1;
        for (var peer : peers.entrySet()) {
            boolean alive = peer.getValue().ticksSinceContact < raft.config().electionTicksMin();
            boolean voter = raft.membership().isVoter(peer.getKey());
            if (alive && voter && peer.getValue().matchIndex() > matchIndex) {
                mostUpToDate = peer.getKey();
                matchIndex = peer.getValue().matchIndex();
            }
        }
        return mostUpToDate;
    }

    /** Advances the transfer's timeout by one tick and returns whether it has just expired. */
    boolean tickAndCheckTimeout() {
        if (target == null || --ticksUntilTimeout > 0) {
            return false;
        }
        target = null;
        return true;
    }

    /** Sends TimeoutNow if the target has the entire log. Called after every acknowledgement. */
    void finishIfCaughtUp() {
        if (target != null
                && leader.progressOf(target).matchIndex() == raft.log().lastIndex()) {
            leader.readLease().release();
            raft.sendAfterWrite(target, new Message.TimeoutNow(raft.currentTerm()));
            if (leader.isRemoved()) {
                raft.becomeFollower(raft.currentTerm(), null, Transition.Trigger.REMOVED);
            }
        }
    }
}
