package io.balsa.raft;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Accepts commands, replicates them, decides which are committed (§5.3, §5.4), and confirms reads (thesis §6.4). */
final class Leader extends RaftRole {
    private static final ByteBuffer NO_OP = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** The election timeouts without a majority after which a leader steps down even though it was mostly blocked. */
    private static final int BLOCKED_ELECTION_TIMEOUTS = 4;

    private static final int EARLY_MESSAGES_MAX = 8;

    private final TreeMap<NodeId, Progress> peers = new TreeMap<>();
    private final SnapshotTransfers snapshots = new SnapshotTransfers(raft, peers);
    private final PendingReads reads = new PendingReads();
    private final ArrayDeque<PendingReads.Read> readsBeforeFirstCommit = new ArrayDeque<>();
    private final long firstIndex;
    private int ticksUntilHeartbeat;
    private long unappliedBytes;
    private long announcedIndex;
    private final MembershipChanges changes;
    private final ReadLease readLease = new ReadLease(raft, this);
    private final LeadershipTransfer transfer = new LeadershipTransfer(raft, this, peers);
    private final StateComparisons comparisons;

    Leader(Raft raft) {
        super(raft);
        firstIndex = raft.log().lastIndex() + 1;
        comparisons = new StateComparisons(raft, peers, firstIndex);
        changes = new MembershipChanges(raft, this, firstIndex);
        trackMembers(raft.membership());
    }

    /** Tracks replication progress for exactly the other members of {@code membership}, including learners. */
    private void trackMembers(Membership membership) {
        peers.entrySet().removeIf(peer -> {
            boolean removed = !membership.contains(peer.getKey());
            if (removed) {
                comparisons.forget(peer.getKey());
                snapshots.end(peer.getValue());
            }
            return removed;
        });
        for (Member member : membership.members()) {
            if (!member.id().equals(raft.self()) && !peers.containsKey(member.id())) {
                peers.put(member.id(), new Progress(raft.config(), raft.log().lastIndex() + 1));
            }
        }
    }

    /** Discards what is known about a peer's log and state, because its disk was replaced. */
    void resetPeer(NodeId peer) {
        comparisons.forget(peer);
        Progress known = peers.remove(peer);
        if (known != null) {
            snapshots.end(known);
        }
    }

    @Override
    String name() {
        return "leader";
    }

    @Override
    NodeId leader() {
        return raft.self();
    }

    /** Returns true: a leader that loses contact with the majority steps down. */
    @Override
    boolean hasLiveLeader() {
        return true;
    }

    /** Appends a no-op entry, whose commit also commits the entries of earlier terms (§5.4.2, §8). */
    void start() {
        append(LogEntry.Kind.COMMAND, NO_OP);
        ticksUntilHeartbeat = 0;
    }

    @Override
    void tick() {
        for (Progress progress : peers.values()) {
            progress.tick(raft.log().lastIndex());
        }
        peers.replaceAll((peer, progress) -> restartIfIndispensable(progress));
        if (hasLostMajority()) {
            raft.becomeFollower(raft.currentTerm(), null, Transition.Trigger.NO_MAJORITY_CONTACT);
            return;
        }
        if (transfer.tickAndCheckTimeout() && isRemoved()) {
            raft.becomeFollower(raft.currentTerm(), null, Transition.Trigger.REMOVED);
            return;
        }
        for (Progress progress : peers.values()) {
            snapshots.tick(progress);
        }
        changes.tick();
        comparisons.tick();
        ticksUntilHeartbeat--;
    }

    @Override
    int idleTicks() {
        if (!isSettled()) {
            return 0;
        }
        for (Progress progress : peers.values()) {
            if (progress.transfer != null || progress.logLoss.isConfirmed()) {
                return 0;
            }
        }
        long untilStepDown = raft.config().electionTicksMin() - ticksSinceMajority(Progress::elapsedTicksSinceContact);
        return Math.clamp(untilStepDown, 0, Math.max(0, ticksUntilHeartbeat)) - 1;
    }

    void missedTicks(int ticks) {
        for (Progress progress : peers.values()) {
            progress.missedTicks(ticks);
        }
        ticksUntilHeartbeat -= ticks;
    }

    /** Proposes to change the membership; see {@link Raft#changeMembership}. */
    Proposal changeMembership(MembershipChange change, long expectedRevision) {
        return transfer.isInProgress() ? new Proposal.Transferring() : changes.propose(change, expectedRevision);
    }

    Proposal resumeChange(Proposal.Unconfirmed request) {
        return transfer.isInProgress() ? new Proposal.Transferring() : changes.resume(request);
    }

    /** Handles a response from a member whose data directory ID differs from the one in the membership. */
    void onUnknownDisk(Envelope response) {
        if (changes.isDiskReplaced(response)) {
            // Forget the state hash reported from the member's old disk. If it differed from the leader's, the
            // unresolved mismatch would keep the leader from sending snapshots, which followers may need to restore a
            // majority.
            comparisons.forget(response.from());
        }
    }

    /** Requests a new heartbeat round and returns its number. */
    long nextRound() {
        return reads.nextRound();
    }

    LeadershipTransfer transfer() {
        return transfer;
    }

    Proposal propose(ByteBuffer command) {
        if (transfer.isInProgress()) {
            return new Proposal.Transferring();
        }
        long limit = raft.config().unappliedBytesMax(command.remaining());
        if (unappliedBytes >= limit) {
            return new Proposal.Busy(unappliedBytes, limit);
        }
        return new Proposal.Accepted(append(LogEntry.Kind.COMMAND, command));
    }

    EntryId append(LogEntry.Kind kind, ByteBuffer command) {
        LogEntry entry = new LogEntry(raft.log().lastIndex() + 1, raft.currentTerm(), kind, command);
        raft.log().append(entry);
        unappliedBytes += entry.sizeBytes();
        if (kind == LogEntry.Kind.MEMBERSHIP) {
            trackMembers(raft.membership());
        }
        return entry.id();
    }

    void applied(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.index() >= firstIndex) {
                unappliedBytes -= entry.sizeBytes();
            }
        }
    }

    long firstIndex() {
        return firstIndex;
    }

    long unappliedBytes() {
        return unappliedBytes;
    }

    /** Returns whether all entries are committed and no read or leadership transfer is pending. */
    boolean isSettled() {
        return raft.commitIndex() == raft.log().lastIndex() && reads.isEmpty() && !transfer.isInProgress();
    }

    long matchIndexOf(NodeId server) {
        return server.equals(raft.self())
                ? raft.log().writtenIndex()
                : progressOf(server).matchIndex();
    }

    long ticksSinceContact(NodeId server) {
        return server.equals(raft.self()) ? 0 : progressOf(server).elapsedTicksSinceContact();
    }

    void announceCommit(long index) {
        announcedIndex = Math.min(index, raft.commitIndex());
    }

    boolean isCommitSent(long index) {
        for (Progress progress : peers.values()) {
            if (!progress.isCommitSent(index)) {
                return false;
            }
        }
        return true;
    }

    boolean hasReady() {
        return reads.roundWanted() || ticksUntilHeartbeat <= 0;
    }

    /**
     * Sends each peer the entries that it lacks. Called once per iteration of the Raft loop, so that new entries are
     * sent in batches.
     */
    void replicate() {
        boolean heartbeat = ticksUntilHeartbeat <= 0;
        if (heartbeat) {
            ticksUntilHeartbeat = raft.config().heartbeatTicks();
            comparisons.onHeartbeat();
        }
        boolean newRound = reads.roundWanted() || (heartbeat && (readLease.needsRounds() || suspectsLogLoss()));
        if (newRound) {
            reads.startRound();
            readLease.roundStarted(reads.round());
        }
        for (Map.Entry<NodeId, Progress> entry : peers.entrySet()) {
            NodeId peer = entry.getKey();
            Progress progress = entry.getValue();
            if (heartbeat) {
                progress.heartbeatDue();
            }
            boolean sent = false;
            boolean needsNotice = false;
            if (progress.logLoss.isConfirmed()) {
                snapshots.end(progress); // Only heartbeats continue, so that its next data directory can respond.
            } else if (!progress.needsSnapshot(raft.log().lastCompacted())) {
                sent = progress.isStreaming() ? stream(peer, progress) : probe(peer, progress);
                needsNotice = progress.needsCommitNotice(announcedIndex);
            } else if (comparisons.isOwnStateDisputed()) {
                snapshots.end(progress);
            } else {
                snapshots.send(peer, progress);
            }
            if (!sent && (heartbeat || newRound || needsNotice || progress.awaitsCommitIndex())) {
                appendEntries(peer, heartbeatIndex(progress), List.of());
            }
        }
        confirmReads(); // A single voter needs no responses.
    }

    private boolean suspectsLogLoss() {
        return peers.values().stream().anyMatch(progress -> progress.logLoss.awaitsRoundAfter(reads.round()));
    }

    /**
     * Returns the previous log index for a heartbeat. While entries are pipelined, this is the last entry sent, so that
     * the follower rejects the heartbeat if an earlier message was lost.
     */
    private long heartbeatIndex(Progress progress) {
        EntryId lastCompacted = raft.log().lastCompacted();
        if (progress.isStreaming() && !progress.needsSnapshot(lastCompacted)) {
            return progress.nextIndex() - 1;
        }
        return progress.matchIndex() >= lastCompacted.index() ? progress.matchIndex() : 0;
    }

    private boolean probe(NodeId peer, Progress progress) {
        if (!progress.startProbe()) {
            return false;
        }
        appendEntries(peer, progress.nextIndex() - 1, entriesFor(progress));
        return true;
    }

    private boolean stream(NodeId peer, Progress progress) {
        boolean sent = false;
        while (progress.mayStream() && progress.nextIndex() <= lastIndexToStream(progress)) {
            List<LogEntry> entries = entriesFor(progress);
            appendEntries(peer, progress.nextIndex() - 1, entries);
            long bytes = 0;
            for (LogEntry entry : entries) {
                bytes += entry.sizeBytes();
            }
            progress.sent(entries.getLast().index(), bytes);
            sent = true;
        }
        return sent;
    }

    /**
     * Entries that arrive during the leader's flush are sent at once, so that they join the follower's next flush. Under
     * a heavy load, they wait for the leader's next batch instead, or many small messages would fill the window.
     */
    private long lastIndexToStream(Progress progress) {
        RaftLog log = raft.log();
        return log.isFlushing() && progress.messagesInFlight() >= EARLY_MESSAGES_MAX
                ? log.submittedIndex()
                : log.lastIndex();
    }

    private List<LogEntry> entriesFor(Progress progress) {
        long lastIndex = raft.log().lastIndex();
        return progress.nextIndex() > lastIndex
                ? List.of()
                : raft.log().read(progress.nextIndex(), lastIndex, raft.config().messageBytesMax());
    }

    private void appendEntries(NodeId peer, long prevIndex, List<LogEntry> entries) {
        progressOf(peer).commitIndexSent(raft.commitIndex(), prevIndex + entries.size());
        raft.sendBeforeWrite(
                peer,
                new Message.AppendEntries(
                        raft.currentTerm(),
                        prevIndex == 0 ? EntryId.NONE : raft.log().idAt(prevIndex),
                        entries,
                        raft.commitIndex(),
                        reads.round(),
                        comparisons.requestedIndex(),
                        comparisons.majorityDigestFor(peer)));
    }

    @Override
    void onInstallSnapshot(NodeId from, Message.InstallSnapshot request) {
        throw new AssertionError("two leaders in term " + request.term() + ": " + raft.self() + " and " + from);
    }

    /** Records contact with a peer and returns its progress, or null if it was removed or has lost entries. */
    private @Nullable Progress heardFrom(NodeId from) {
        Progress progress = peers.get(from);
        if (progress != null && progress.logLoss.isConfirmed()) {
            reportLogLoss(from, progress);
            return null;
        }
        if (progress != null) {
            progress.responded();
            changes.onKnownDisk(from);
        }
        return progress;
    }

    /**
     * Stops counting a follower that has lost entries, and tells it to rejoin with a new data directory if the other
     * voters can do without it. That is safer than sending the entries again, because it may also have forgotten a vote.
     * The leader counts as one of those voters, so the notice waits until its whole log is durable.
     */
    private void reportLogLoss(NodeId follower, Progress progress) {
        progress.lostEntries();
        comparisons.forget(follower);
        if (majorityReached(1, other -> canStandIn(other, progress) ? 1 : 0) == 0) {
            return;
        }
        progress.logLoss.isReported = true;
        Member member = Objects.requireNonNull(raft.membership().member(follower));
        raft.sendAfterWrite(
                follower, new Message.LogLost(raft.currentTerm(), progress.logLoss.lostIndex(), member.directoryId()));
    }

    private boolean canStandIn(Progress other, Progress damaged) {
        return other.ticksSinceContact < raft.config().electionTicksMin()
                && damaged.logLoss.isCoveredBy(other, raft.commitIndex());
    }

    /**
     * Replicates to a follower from scratch if it has lost entries, and no majority without it has responded for half an
     * election timeout. Without its vote, no leader could be elected to add it again. Left as it is, it could help
     * elect a leader that lacks the entries.
     */
    private Progress restartIfIndispensable(Progress progress) {
        if (!progress.logLoss.isConfirmed()
                || progress.logLoss.isReported
                || progress.ticksSinceContact < raft.config().electionTicksMin() / 2) {
            return progress;
        }
        snapshots.end(progress);
        return new Progress(raft.config(), raft.log().lastIndex() + 1);
    }

    @Override
    void onInstallSnapshotReply(NodeId from, Message.InstallSnapshotReply reply) {
        Progress progress = heardFrom(from);
        if (progress == null) {
            return;
        }
        snapshots.onReply(progress, reply);
        if (reply.matchIndex() > 0) {
            matched(from, progress, reply.matchIndex());
            stepDownIfRemoved();
        }
    }

    SnapshotTransfers snapshots() {
        return snapshots;
    }

    @Override
    void written() {
        advanceCommitIndex();
        confirmReads();
        stepDownIfRemoved();
    }

    @Override
    void onAppendEntries(NodeId from, Message.AppendEntries request) {
        throw new AssertionError("two leaders in term " + request.term() + ": " + raft.self() + " and " + from);
    }

    @Override
    void onAppendEntriesReply(NodeId from, Message.AppendEntriesReply reply) {
        Progress progress = heardFrom(from);
        if (progress == null) {
            return;
        }
        progress.logLoss.check(reply, progress.matchIndex(), reads.round());
        if (progress.logLoss.isConfirmed()) {
            reportLogLoss(from, progress);
            return;
        }
        progress.ackedRound = Math.max(progress.ackedRound, reply.round());
        readLease.acknowledged(progress, reply.round(), reply.leaseGrantNanos());
        comparisons.onDigest(from, reply.digest());
        if (reply.success()) {
            matched(from, progress, reply.matchIndex());
        } else {
            progress.rejected(
                    reply.rejectedIndex(), raft.log().lastNotAfter(reply.hint()).index());
        }
        confirmReads();
        stepDownIfRemoved();
    }

    private void matched(NodeId from, Progress progress, long matchIndex) {
        Check.that(
                matchIndex <= raft.log().lastIndex(),
                "%s acknowledges %d of a log that ends at %s",
                from,
                matchIndex,
                raft.log().last());
        progress.matched(matchIndex);
        if (!progress.needsSnapshot(raft.log().lastCompacted())) {
            snapshots.end(progress);
        }
        advanceCommitIndex();
        transfer.finishIfCaughtUp();
    }

    /**
     * Commits the entries that a majority has on disk. Only an entry of the current term is committed by counting
     * replicas; earlier entries are committed with it (§5.4.2, Figure 8).
     *
     * <p>The leader's own copy counts once it is flushed, but the majority need not include it (thesis §10.2.1).
     */
    private void advanceCommitIndex() {
        long quorumIndex = majorityReached(raft.log().writtenIndex(), Progress::matchIndex);
        if (raft.log().isDiskFarBehind()) {
            // Entries stay in memory until the leader has written them. Committing ahead of its disk would let new
            // writes in and grow that backlog without limit, so wait for the disk.
            quorumIndex = Math.min(quorumIndex, raft.log().writtenIndex());
        }
        if (quorumIndex > raft.commitIndex() && raft.log().termAt(quorumIndex) == raft.currentTerm()) {
            raft.commitTo(quorumIndex);
            for (PendingReads.Read read : readsBeforeFirstCommit) {
                reads.add(new PendingReads.Read(read.from(), read.id(), raft.commitIndex()));
            }
            readsBeforeFirstCommit.clear();
        }
    }

    void readIndex(NodeId from, long id) {
        PendingReads.Read read = new PendingReads.Read(from, id, raft.commitIndex());
        if (!hasCommittedInCurrentTerm()) {
            readsBeforeFirstCommit.add(read); // Our commit index may still be out of date (§8).
        } else if (confirmedRound(from) == Long.MAX_VALUE) {
            respond(read);
        } else {
            reads.add(read);
        }
    }

    boolean hasCommittedInCurrentTerm() {
        return raft.commitIndex() >= firstIndex;
    }

    ReadLease readLease() {
        return readLease;
    }

    @Override
    void onReadIndex(NodeId from, Message.ReadIndex request) {
        readIndex(from, request.id());
    }

    private void confirmReads() {
        if (reads.isEmpty()) {
            return;
        }
        for (PendingReads.Read read : reads.confirmed(this::confirmedRound)) {
            respond(read);
        }
    }

    /**
     * Returns the last heartbeat round that a majority has acknowledged, counting the requester of a read as having
     * acknowledged all. With three voters, a follower's read thus needs no round.
     *
     * <p>An acknowledgement shows that a voter was still in this term after the read began. A majority of such voters
     * overlaps every majority that could have elected a later leader, so none had committed anything by then. The
     * request shows the same of its sender: it was created after its reads began, and {@link Raft#step} delivers it only
     * if it has this term and comes from the disk that holds the member's votes. A delay or a duplicate changes none of
     * that. A learner, a follower that has lost entries and a leader that is being removed do not count.
     */
    private long confirmedRound(NodeId requester) {
        Progress sender = peers.get(requester);
        return majorityReached(
                Long.MAX_VALUE,
                progress ->
                        progress == sender && !progress.logLoss.isConfirmed() ? Long.MAX_VALUE : progress.ackedRound);
    }

    private void respond(PendingReads.Read read) {
        if (read.from().equals(raft.self())) {
            raft.readConfirmed(read.id(), read.readIndex());
            return;
        }
        raft.sendAfterWrite(read.from(), new Message.ReadIndexReply(raft.currentTerm(), read.id(), read.readIndex()));
        Progress progress = peers.get(read.from());
        if (progress != null) {
            progress.readIndexSent(read.readIndex());
        }
    }

    /**
     * Returns whether no majority has responded for an election timeout (thesis §6.2). Time during which the leader
     * could not read responses counts only after it has had two heartbeat intervals to receive one.
     */
    private boolean hasLostMajority() {
        long timeoutTicks = raft.config().electionTicksMin();
        long listened = ticksSinceMajority(progress -> progress.ticksSinceContact);
        return listened >= timeoutTicks
                || (listened >= 2L * raft.config().heartbeatTicks()
                        && ticksSinceMajority(Progress::elapsedTicksSinceContact)
                                >= BLOCKED_ELECTION_TIMEOUTS * timeoutTicks);
    }

    /** Returns the shortest time within which a majority of the voters has responded. */
    private long ticksSinceMajority(ToLongFunction<Progress> ticksSinceContact) {
        return -majorityReached(0, progress -> -ticksSinceContact.applyAsLong(progress));
    }

    /**
     * Returns the largest value, such as a match index, that a majority of the voters has reached. A leader that is
     * being removed does not count its {@code ownValue} (thesis §4.2.2).
     */
    long majorityReached(long ownValue, ToLongFunction<Progress> peerValue) {
        List<NodeId> voters = raft.membership().voters();
        long[] reached = new long[voters.size()];
        for (int i = 0; i < reached.length; i++) {
            NodeId voter = voters.get(i);
            reached[i] = voter.equals(raft.self()) ? ownValue : peerValue.applyAsLong(progressOf(voter));
        }
        return raft.membership().majorityReached(reached);
    }

    /**
     * Returns whether this leader should step down because it is not a voter. Either its removal is committed, or it
     * was elected as a learner and has committed its entries.
     */
    boolean isRemoved() {
        Membership membership = raft.membership();
        return !membership.isVoter(raft.self())
                && membership.revision() <= raft.commitIndex()
                && hasCommittedInCurrentTerm();
    }

    /**
     * Steps down if this leader is no longer a voter. Transfers leadership if possible, so that the cluster need not
     * wait for an election timeout (thesis §4.2.2).
     */
    private void stepDownIfRemoved() {
        if (raft.isLeader() && !transfer.isInProgress() && isRemoved() && !transfer.begin(null)) {
            raft.becomeFollower(raft.currentTerm(), null, Transition.Trigger.REMOVED);
        }
    }

    Progress progressOf(NodeId peer) {
        Progress progress = peers.get(peer);
        if (progress == null) {
            throw new AssertionError("unknown peer " + peer);
        }
        return progress;
    }
}
