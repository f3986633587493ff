package io.balsa.node.loop;

import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.Transition;
import org.jspecify.annotations.Nullable;

/** Compares the leader after each iteration of the Raft loop with the one before. Used only by the Raft thread. */
final class LeaderTracker {
    private final Raft raft;

    /** The leader after the previous iteration, or null if there was none. */
    private @Nullable NodeId previous;

    private @Nullable NodeId lastKnown;
    private long changes;
    private boolean hasFoundLeader;
    private boolean hasLostQuorum;

    LeaderTracker(Raft raft) {
        this.raft = raft;
    }

    void transition(Transition transition) {
        hasLostQuorum = transition.trigger() == Transition.Trigger.NO_MAJORITY_CONTACT;
    }

    /** Ends an iteration, and returns whether this server lost its leadership in it. */
    boolean endTurn() {
        NodeId leader = raft.leader();
        boolean hasSteppedDown = raft.self().equals(previous) && !raft.isLeader();
        hasFoundLeader = leader != null && !leader.equals(previous);
        previous = leader;
        if (leader != null && !leader.equals(lastKnown)) {
            lastKnown = leader;
            changes++;
        }
        return hasSteppedDown;
    }

    /** Returns whether the last iteration ended with a leader that it did not begin with. */
    boolean hasFoundLeader() {
        return hasFoundLeader;
    }

    boolean hasLostQuorum() {
        return hasLostQuorum;
    }

    NodeStatus.Leadership status() {
        return new NodeStatus.Leadership(raft.role(), raft.currentTerm(), raft.leader(), changes);
    }
}
