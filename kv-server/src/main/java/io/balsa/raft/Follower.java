package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/** Responds to candidates and leaders, and starts an election when it hears from neither (§5.2). */
final class Follower extends RaftRole {
    /**
     * The number of election timeouts without a leader after which a learner starts an election itself. Such a long
     * outage may mean that no voter can win, because the learner has entries that the voters lack (thesis §4.2.2). Some
     * servers may also regard the learner as a voter already.
     *
     * <p>The learner's own vote does not count. If it wins, it commits its entries and then transfers leadership.
     */
    private static final int LEARNER_ELECTION_TIMEOUTS = 4;

    final DeferredAcknowledgement acknowledgement = new DeferredAcknowledgement(raft);

    private @Nullable NodeId leader;
    private int ticksUntilElection;
    private int ticksSinceLeader;
    private boolean leaderDisconnected;
    private boolean electionDeferred;
    private boolean votedThisTurn;
    private boolean newCluster;

    /**
     * How many election timeouts have passed without an election because this server was not allowed to campaign. Reset
     * when it hears from a leader.
     */
    private int skippedElections;

    Follower(Raft raft, @Nullable NodeId leader) {
        super(raft);
        this.leader = leader;
        this.ticksUntilElection = raft.timers().randomElectionTicks();
    }

    @Override
    String name() {
        return "follower";
    }

    @Override
    @Nullable
    NodeId leader() {
        return leader;
    }

    @Override
    @Nullable
    NodeId leaderForClients() {
        return leaderDisconnected ? null : leader;
    }

    @Override
    boolean hasLiveLeader() {
        return leader != null
                && !leaderDisconnected
                && ticksSinceLeader < raft.timers().electionTimeout().electionTicksMin();
    }

    /**
     * Reports the leader to the adaptive election timeout if it has timed out while its connection is still open. Such
     * a leader may only be slow, which would mean that the timeout is too short.
     */
    @Override
    void suspectLeader() {
        if (leader != null && !leaderDisconnected && !hasLiveLeader()) {
            raft.timers().electionTimeout().suspectLeader(leader);
        }
    }

    @Override
    void tick() {
        ticksSinceLeader++;
        acknowledgement.tick();
        boolean hasLeaseGrant = raft.readLeases().hasActiveLeaseGrant();
        if (!hasLeaseGrant || !leaderDisconnected) {
            // After the leader disconnects, the election timer is paused until the read lease that this server granted
            // expires. Otherwise all followers' timers could run out during the lease, and they would all campaign at
            // once when it ends.
            ticksUntilElection--;
        }
        if (ticksUntilElection <= 0 && !raft.mayCampaign()) {
            ticksUntilElection = raft.timers().randomElectionTicks();
            skippedElections++;
            if (leader != null) {
                raft.becomeFollower(raft.currentTerm(), null, Transition.Trigger.ELECTION_TIMEOUT);
            } else if (skippedElections >= LEARNER_ELECTION_TIMEOUTS && isLearner()) {
                raft.becomePreCandidate(Transition.Trigger.ELECTION_TIMEOUT);
            }
        } else if (ticksUntilElection <= 0 && !hasLeaseGrant) {
            raft.becomePreCandidate(
                    leaderDisconnected
                            ? Transition.Trigger.CONNECTION_CLOSED
                            : newCluster ? Transition.Trigger.FORMED : Transition.Trigger.ELECTION_TIMEOUT);
        }
    }

    /**
     * Sleeps only until the next heartbeat is overdue, and not until the election timeout. A pause during a sleep cannot be told from the
     * sleep, and must leave time to read the leader's messages.
     */
    @Override
    int idleTicks() {
        return leader == null || leaderDisconnected
                ? 0
                : Math.min(raft.config().heartbeatTicks() + 1 - ticksSinceLeader, ticksUntilElection - 2);
    }

    private boolean isLearner() {
        Member self = raft.membership().member(raft.self());
        return self != null && !self.isVoter() && raft.mayVote();
    }

    /**
     * Shortens the election timeout when the leader's connection closes, because its process has probably exited. All
     * followers notice this at about the same time, so they stagger their elections by ID. If the leader is still
     * alive, the other servers reject the pre-vote, and its next heartbeat ends the attempt.
     */
    @Override
    void connectionClosed(NodeId peer) {
        if (peer.equals(leader)) {
            leaderDisconnected = true;
            electionDeferred = false;
            int delayTicks = raft.membership().rankWithout(peer, raft.self())
                    * raft.config().staggerTicks();
            ticksUntilElection = Math.min(ticksUntilElection, 1 + delayTicks);
        }
    }

    /**
     * Shortens the first election timeout of a new cluster, which has no leader to wait for. The voter with the lowest
     * ID waits only the few ticks that the others need to learn the initial membership. The others follow at intervals
     * in case its election fails.
     */
    @Override
    void membershipInitialized() {
        newCluster = leader == null && raft.currentTerm() == 0;
        if (newCluster) {
            int delayTicks = raft.membership().rankWithout(raft.self(), raft.self())
                    * 2
                    * raft.config().heartbeatTicks();
            ticksUntilElection = Math.min(ticksUntilElection, 1 + raft.config().staggerTicks() + delayTicks);
        }
    }

    /**
     * Restarts the election timer once this server's vote is durable. Otherwise a slow disk write could use up the
     * election timeout, and this server would campaign against the candidate that it just voted for.
     */
    @Override
    void written() {
        acknowledgement.written();
        if (votedThisTurn) {
            votedThisTurn = false;
            ticksUntilElection = raft.timers().randomElectionTicks();
        }
    }

    /**
     * Handles a pre-vote request. If the leader's connection has closed and the sender is a viable candidate, this
     * server postpones its own election, at most once. Otherwise both servers could win their pre-votes and then split
     * the vote.
     */
    @Override
    void onPreVote(NodeId from, Message.PreVote request) {
        if (leaderDisconnected
                && !electionDeferred
                && raft.voteRules().assessCandidate(request) == Vote.Verdict.GRANTED) {
            electionDeferred = true;
            ticksUntilElection = Math.max(ticksUntilElection, raft.timers().yieldTicks());
        }
        super.onPreVote(from, request);
    }

    @Override
    void voteGranted() {
        votedThisTurn = true;
        ticksUntilElection = raft.timers().randomElectionTicks();
    }

    @Override
    void onAppendEntries(NodeId from, Message.AppendEntries request) {
        heardFromLeader(from, request.term());
        long leaseGrantNanos = raft.readLeases().grantLease();
        Digest digest = exchangeDigests(request);
        RaftLog log = raft.log();
        EntryId prevLog = request.prevLog();
        if (!log.contains(prevLog)) {
            raft.sendAfterWrite(
                    from,
                    new Message.AppendEntriesReply(
                            raft.currentTerm(),
                            false,
                            0,
                            prevLog.index(),
                            log.lastNotAfter(prevLog),
                            request.round(),
                            leaseGrantNanos,
                            digest));
            return;
        }
        log.reconcile(request.entries(), raft.commitIndex());
        // Not our last index: entries after the ones in this request may still conflict with the leader's log.
        long matchIndex = prevLog.index() + request.entries().size();
        raft.commitTo(Math.min(request.leaderCommit(), matchIndex));
        raft.sendAfterWrite(
                from,
                new Message.AppendEntriesReply(
                        raft.currentTerm(),
                        true,
                        matchIndex,
                        0,
                        EntryId.NONE,
                        request.round(),
                        leaseGrantNanos,
                        digest));
    }

    /**
     * Compares this server's state hash with the majority's, handles the leader's request for a new hash, and returns
     * the hash for the response. The comparison comes first, because the new request may replace the local hash that
     * the comparison needs.
     */
    private Digest exchangeDigests(Message.AppendEntries request) {
        raft.digests().compareWithMajority(raft.self(), request.majorityDigest());
        raft.digests().onHashRequest(request.hashRequestIndex());
        return raft.digests().response();
    }

    private void heardFromLeader(NodeId from, long term) {
        Check.that(leader == null || leader.equals(from), "two leaders in term %d", term);
        if (leader == null) {
            leader = from;
            raft.recordTransition(Transition.Trigger.FOUND_LEADER);
        }
        leaderDisconnected = false;
        skippedElections = 0;
        ticksSinceLeader = 0;
        raft.timers().electionTimeout().heardFromLeader(term);
        ticksUntilElection = raft.timers().randomElectionTicks();
    }

    @Override
    void onInstallSnapshot(NodeId from, Message.InstallSnapshot request) {
        heardFromLeader(from, request.term());
        if (acknowledgeIfNotNeeded(request.transferId(), request.lastIncluded())) {
            return;
        }
        SnapshotReception reception = raft.snapshotResults().reception();
        int order = reception == null ? 1 : request.transferId().compareTo(reception.id);
        if (order > 0 && request.offset() == 0) {
            reception = new SnapshotReception(request.transferId(), request.lastIncluded());
            raft.snapshotResults().receive(reception);
        } else if (order > 0) {
            replyToSnapshot(request.transferId(), false, 0, 0); // The first chunk was lost, perhaps in a restart.
            return;
        } else if (reception == null || order < 0) {
            return; // The chunk belongs to an older transfer.
        }
        if (reception.accept(request)) {
            raft.startSnapshotTask(new SnapshotTask.Store(request)); // The response is sent once the chunk is stored.
        } else {
            replyToSnapshot(reception.id, true, reception.storedOffset(), 0);
        }
    }

    /**
     * Acknowledges a snapshot without installing it if this server does not need it, and returns whether it did so.
     *
     * <p>A snapshot contains only committed entries. A server that has the last of them has them all (Log Matching),
     * and must keep the entries after it, which it may have acknowledged (§7). A server that has already committed that
     * index must not roll its state back.
     */
    private boolean acknowledgeIfNotNeeded(SnapshotTransferId transfer, EntryId lastIncluded) {
        if (lastIncluded.index() > raft.commitIndex() && !raft.log().contains(lastIncluded)) {
            return false;
        }
        raft.commitTo(lastIncluded.index());
        replyToSnapshot(transfer, true, 0, lastIncluded.index());
        return true;
    }

    /** Acknowledges a stored chunk. After the last chunk, installs the snapshot if it is still needed. */
    void snapshotStored(SnapshotReception reception, boolean complete) {
        if (!complete) {
            replyToSnapshot(reception.id, true, reception.storedOffset(), 0);
        } else if (!acknowledgeIfNotNeeded(reception.id, reception.lastIncluded)) {
            raft.installSnapshot(reception);
            replyToSnapshot(reception.id, true, reception.storedOffset(), reception.lastIncluded.index());
        }
    }

    void snapshotRejected(SnapshotTransferId transfer) {
        replyToSnapshot(transfer, false, 0, 0);
    }

    private void replyToSnapshot(SnapshotTransferId transfer, boolean accepted, long offset, long matchIndex) {
        if (leader != null) {
            raft.sendAfterWrite(
                    leader,
                    new Message.InstallSnapshotReply(
                            raft.currentTerm(), transfer.number(), accepted, offset, matchIndex));
        }
    }

    @Override
    void onReadIndexReply(NodeId from, Message.ReadIndexReply reply) {
        if (from.equals(leader)) {
            raft.readConfirmed(reply.id(), reply.readIndex());
        }
    }

    /** Starts an election without a pre-vote, because the leader requested it (thesis §3.10). */
    @Override
    void onTimeoutNow(NodeId from, Message.TimeoutNow request) {
        if (from.equals(leader) && raft.mayCampaign()) {
            raft.becomeCandidate(Transition.Trigger.LEADER_TRANSFER);
        }
    }
}
