package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/** A server's role in the current term, with its part of "Rules for Servers" in Figure 2. */
abstract sealed class RaftRole permits Follower, PreCandidate, Candidate, Leader {
    final Raft raft;

    RaftRole(Raft raft) {
        this.raft = raft;
    }

    abstract String name();

    abstract void tick();

    /** See {@link Raft#idleTicks}. The result may be negative. */
    int idleTicks() {
        return 0;
    }

    /** Returns the leader of the current term, or null if it is unknown. */
    @Nullable
    NodeId leader() {
        return null;
    }

    /** Returns the leader to direct clients to, or null if it is unknown or has disconnected. */
    @Nullable
    NodeId leaderForClients() {
        return leader();
    }

    /**
     * Returns whether this server knows an active leader. If so, it grants no votes except in a leadership transfer, so
     * that a single server cannot disrupt a working cluster (thesis §4.2.3).
     */
    boolean hasLiveLeader() {
        return false;
    }

    /**
     * Called before this server starts a pre-vote or adopts a candidate's higher term. A follower notes whether its
     * leader had timed out, for the adaptive election timeout.
     */
    void suspectLeader() {}

    void connectionClosed(NodeId peer) {
        // By default, a closed connection needs no action.
    }

    /** Called when this server learns the initial membership of a new cluster. */
    void membershipInitialized() {
        // Only a follower needs to react, because it is waiting for the first election.
    }

    /** Called when a write or a background flush is durable. */
    void written() {}

    /**
     * Sends a vote or pre-vote request to the other voters. The request describes this server's log, but does not
     * depend on its term and vote being durable. If the log is already on disk, the request is therefore sent
     * immediately, and the voters write their votes while this server writes its own.
     */
    final void requestVotes(Message request, boolean preVote) {
        for (NodeId voter : raft.peers()) {
            if (raft.log().hasUnwritten()) {
                raft.sendAfterWrite(voter, request);
            } else {
                raft.sendBeforeWrite(voter, request);
            }
            raft.voteRecorder().requested(voter, request.term(), preVote);
        }
    }

    /** Passes a message to the method for its type. */
    final void receive(NodeId from, Message message) {
        switch (message) {
            case Message.PreVote request -> onPreVote(from, request);
            case Message.PreVoteReply reply -> onPreVoteReply(from, reply);
            case Message.RequestVote request -> onRequestVote(from, request);
            case Message.RequestVoteReply reply -> onRequestVoteReply(from, reply);
            case Message.AppendEntries request -> onAppendEntries(from, request);
            case Message.AppendEntriesReply reply -> onAppendEntriesReply(from, reply);
            case Message.InstallSnapshot request -> onInstallSnapshot(from, request);
            case Message.InstallSnapshotReply reply -> onInstallSnapshotReply(from, reply);
            case Message.ReadIndex request -> onReadIndex(from, request);
            case Message.ReadIndexReply reply -> onReadIndexReply(from, reply);
            case Message.TimeoutNow request -> onTimeoutNow(from, request);
            case Message.LogLost notice -> onLogLost(from, notice);
        }
    }

    void onPreVote(NodeId from, Message.PreVote request) {
        Vote.Verdict verdict = raft.voteRules().decidePreVote(request);
        boolean granted = verdict == Vote.Verdict.GRANTED;
        raft.voteRecorder().decided(from, request, verdict);
        raft.sendAfterWrite(from, new Message.PreVoteReply(granted ? request.term() : raft.currentTerm(), granted));
    }

    void onPreVoteReply(NodeId from, Message.PreVoteReply reply) {
        // Ignore a late response: the pre-vote has ended.
    }

    void onRequestVote(NodeId from, Message.RequestVote request) {
        Vote.Verdict verdict = raft.voteRules().decideVote(from, request);
        boolean granted = verdict == Vote.Verdict.GRANTED;
        if (granted) {
            raft.voteFor(from);
            voteGranted();
        }
        raft.voteRecorder().decided(from, request, verdict);
        raft.sendAfterWrite(from, new Message.RequestVoteReply(raft.currentTerm(), granted));
    }

    void voteGranted() {
        // Only a follower grants votes.
    }

    void onRequestVoteReply(NodeId from, Message.RequestVoteReply reply) {
        // Ignore a late vote: the election has ended.
    }

    /** Becomes a follower of the sender, which has won this term's election (§5.2). */
    void onAppendEntries(NodeId from, Message.AppendEntries request) {
        raft.becomeFollower(request.term(), from, Transition.Trigger.FOUND_LEADER)
                .onAppendEntries(from, request);
    }

    void onAppendEntriesReply(NodeId from, Message.AppendEntriesReply reply) {
        // Ignore a late response: this server is no longer the leader.
    }

    /** Becomes a follower of the sender, which has won this term's election (§5.2). */
    void onInstallSnapshot(NodeId from, Message.InstallSnapshot request) {
        raft.becomeFollower(request.term(), from, Transition.Trigger.FOUND_LEADER)
                .onInstallSnapshot(from, request);
    }

    void onInstallSnapshotReply(NodeId from, Message.InstallSnapshotReply reply) {
        // Ignore a late response: this server is no longer the leader.
    }

    void onReadIndex(NodeId from, Message.ReadIndex request) {
        // Only the leader handles this request. The sender will retry.
    }

    void onReadIndexReply(NodeId from, Message.ReadIndexReply reply) {
        // Ignore a late response: this server is no longer a follower.
    }

    void onTimeoutNow(NodeId from, Message.TimeoutNow request) {
        // Only a follower can take over from its leader.
    }

    void onLogLost(NodeId from, Message.LogLost notice) {
        raft.recordLogLoss(notice);
    }
}
