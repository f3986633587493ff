package io.balsa.raft;

import io.balsa.raft.Transition.Trigger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The Raft algorithm for one server, as a deterministic state machine without threads, clocks or I/O. The caller passes
 * inputs to {@link #tick}, {@link #step}, {@link #propose} and {@link #readIndex}, performs the actions that
 * {@link #takeReady} returns, and calls {@link #written}. {@link Ready} describes their order. Not thread-safe.
 */
public final class Raft {
    private final NodeId self;
    private final String directoryId;
    private final RaftConfig config;
    private final Timers timers;
    private final RaftLog log;

    private HardState hardState;
    private HardState writtenHardState;
    private long commitIndex;
    private long lastApplied;
    private RaftRole role;
    private long lostIndex;

    /** Peers that have sent no message since their connection closed. */
    private final TreeSet<NodeId> disconnected = new TreeSet<>();

    private final SnapshotResults snapshotResults = new SnapshotResults(this);
    private final Digests digests = new Digests();
    private final Replication replication = new Replication(this);
    private final Outbox outbox = new Outbox();
    private final VoteRules voteRules = new VoteRules(this);
    private final VoteRecorder voteRecorder = new VoteRecorder(this);
    private final ReadLeases readLeases;

    /**
     * Restores a server from its persistent state. It starts as a follower.
     *
     * @param directoryId the ID of its data directory; the server may vote only if the membership records this ID
     * @param membership the membership in effect at {@code lastApplied}, or {@link Membership#NONE} if not yet known
     * @param random the only source of randomness, used for election timeouts
     * @param hardState the stored term and vote
     * @param stored the log on disk
     * @param lastApplied the last index that the state machine has applied; all entries up to it are committed
     */
    public Raft(
            NodeId self,
            String directoryId,
            Membership membership,
            RaftConfig config,
            RandomGenerator random,
            HardState hardState,
            StoredLog stored,
            long lastApplied) {
        Check.that(
                stored.lastCompacted().index() <= lastApplied
                        && lastApplied <= stored.last().index(),
                "the state has applied entry %d, but the log starts after %s and ends at %s",
                lastApplied,
                stored.lastCompacted(),
                stored.last());
        this.self = self;
        this.directoryId = directoryId;
        this.config = config;
        this.readLeases = new ReadLeases(this);
        this.timers = new Timers(config, random);
        this.log = new RaftLog(stored, config.cacheBytesMax(), membership, lastApplied);
        this.hardState = hardState;
        this.writtenHardState = hardState;
        this.commitIndex = lastApplied;
        this.lastApplied = lastApplied;
        this.role = new Follower(this, null);
        recordTransition(Trigger.STARTED);
    }

    /** Advances the logical clock by one tick. A caller that was paused reports one tick, however long the pause. */
    public void tick() {

        timers.electionTimeout().tick();
        role.tick();
    }

    /**
     * Returns how many of the next ticks cause no heartbeat and no change of role. The caller may delay these, if it passes them before
     * any other input.
     */
    public int idleTicks() {
        return Math.max(0, role.idleTicks());
    }

    /**
     * Reports ticks that passed while this server was blocked or paused. They start no election, because the leader's
     * messages may be waiting to be read.
     */
    public void missedTicks(int ticks) {

        if (role instanceof Leader leader) {
            leader.missedTicks(ticks);
        } else if (role.leader() != null) {
            timers.electionTimeout().blocked(ticks);
        }
    }

    /** Processes a message from another server. */
    public void step(Envelope envelope) {
        Check.that(envelope.to().equals(self), "%s is not for %s", envelope, self);
        NodeId from = envelope.from();
        Message message = envelope.message();
        disconnected.remove(from);
        timers.electionTimeout().heardFrom(from, currentTerm());
        if (isFromUnknownDisk(envelope)) {
            return;
        }
        if (message instanceof Message.PreVote || message instanceof Message.PreVoteReply) {
            role.receive(from, message); // A pre-vote request never changes our term (thesis §9.6).
            return;
        }
        if (message instanceof Message.RequestVote vote && voteRules.ignores(vote)) {
            voteRecorder.decided(from, vote, Vote.Verdict.LEADER_ALIVE);
            return;
        }
        if (message.term() > currentTerm()) {
            if (message instanceof Message.RequestVote vote && !vote.leaderTransfer()) {
                role.suspectLeader();
            }
            becomeFollower(message.term(), null, Trigger.HIGHER_TERM); // §5.1
        }
        if (message.term() < currentTerm()) {
            rejectStale(from, message);
        } else {
            role.receive(from, message);
        }
    }

    /**
     * Returns whether this is a vote or acknowledgement whose sender has a different data directory ID than the
     * membership lists. Such a response must not count: the member's original disk may have voted differently, or held
     * entries that the new one lacks.
     *
     * <p>A read request counts as an acknowledgement. Other requests are processed even if their sender is not in this
     * server's membership yet (thesis §4.1).
     */
    private boolean isFromUnknownDisk(Envelope envelope) {
        Message message = envelope.message();
        Member member = message.dependsOnSenderDisk() ? membership().member(envelope.from()) : null;
        if (member == null || member.directoryId().equals(envelope.directoryId())) {
            return false;
        }
        if (role instanceof Leader leader) {
            leader.onUnknownDisk(envelope);
        }
        return true;
    }

    /**
     * Proposes a membership change if this server is the leader. An accepted change takes effect immediately, and is
     * permanent once it appears in {@link Ready#committed}. A change that is not allowed returns
     * {@link Proposal.Rejected}. A removal or promotion that needs other voters returns {@link Proposal.Unconfirmed}.
     *
     * @param expectedRevision the revision that the membership must have, or {@link MembershipChange#ANY_REVISION}
     */
    public Proposal changeMembership(MembershipChange change, long expectedRevision) {
        return role instanceof Leader leader
                ? leader.changeMembership(change, expectedRevision)
                : new Proposal.NotLeader(role.leader());
    }

    /** Proposes an unconfirmed change again. The results are those of {@link #changeMembership}. */
    public Proposal resumeChange(Proposal.Unconfirmed request) {
        return role instanceof Leader leader && request.term() == currentTerm()
                ? leader.resumeChange(request)
                : changeMembership(request.change(), request.expectedRevision());
    }

    /** Sets the cluster's initial membership. Does nothing if this server already knows a membership. */
    public void initializeMembership(Membership initial) {
        if (log.memberships().initialize(initial)) {
            role.membershipInitialized();
        }
    }

    /**
     * Appends a command if this server is the leader. The command is committed when an entry with the same ID appears
     * in {@link Ready#committed}. If a different entry appears at its index, the command was overwritten.
     *
     * @param command must not be empty, and must not be modified afterwards
     */
    public Proposal propose(ByteBuffer command) {
        Check.that(command.hasRemaining(), "the command is empty");
        return role instanceof Leader leader
                ? leader.propose(command)
                : new Proposal.NotLeader(role.leaderForClients());
    }

    /**
     * Requests the index that must be applied before a linearizable read is served. The result appears in
     * {@link Ready#reads}. It may never arrive if messages are lost or the leader changes, so the caller must retry.
     *
     * @param id a request ID that this server has never used, even before a restart
     * @return false if no leader is known
     */
    public boolean readIndex(long id) {
        NodeId leader = role.leader();
        if (role instanceof Leader leading) {
            leading.readIndex(self, id);
        } else if (leader != null) {
            sendAfterWrite(leader, new Message.ReadIndex(currentTerm(), id));
        }
        return leader != null;
    }

    /**
     * Transfers leadership to {@code target} once it has caught up. A null target selects the most up-to-date
     * responsive voter. Proposals are rejected until the transfer succeeds or an election timeout passes.
     *
     * @return false if this server is not the leader or there is no eligible target
     */
    public boolean transferLeadership(@Nullable NodeId target) {
        return role instanceof Leader leader && leader.transfer().begin(target);
    }

    /** Reports that a peer closed its connection, which suggests that its process has exited. */
    public void connectionClosed(NodeId peer) {
        if (membership().contains(peer)) {
            disconnected.add(peer);
        }
        role.connectionClosed(peer);
    }

    /** Makes a leader tell its peers that {@code index} is committed, without waiting for an append or a heartbeat. */
    public void announceCommit(long index) {
        if (role instanceof Leader leader) {
            leader.announceCommit(index);
        }
    }

    /**
     * Returns whether {@link #takeReady} has work even without further input. After any input, call {@link #takeReady}
     * regardless of this result.
     *
     * @param mayApply whether the state machine can accept committed entries
     */
    public boolean hasReady(boolean mayApply) {
        return !outbox.isEmpty()
                || !voteRecorder.isEmpty()
                || (log.hasUnwritten() && !log.isFlushing())
                || !hardState.equals(writtenHardState)
                || (mayApply && lastApplied < applicableIndex())
                || (role instanceof Leader leader && leader.hasReady());
    }

    /**
     * Returns the actions that have accumulated since the last call. The caller must perform them and call
     * {@link #written} or {@link #deferWrite} before it passes further input.
     *
     * @param applyBytesMax the maximum total size of the committed entries to return; 0 if the state machine cannot
     *     accept any now
     */
    public Ready takeReady(long applyBytesMax) {
        if (role instanceof Leader leader) {
            leader.replicate();
        }
        List<LogEntry> committed = committed(applyBytesMax);
        boolean mayDeferWrite =
                hardState.equals(writtenHardState) && !log.needsBlockingWrite() && outbox.allowsDeferredWrite();
        Ready ready = outbox.take(
                hardState.equals(writtenHardState) ? null : hardState,
                mayDeferWrite && log.isFlushing() ? List.of() : log.unsubmitted(),
                mayDeferWrite,
                committed,
                voteRecorder.take());
        lastApplied += committed.size();
        if (role instanceof Leader leader) {
            leader.applied(committed);
        }
        return ready;
    }

    /**
     * Returns the last entry that may be applied. Only a leader gets ahead of its disk, which always holds a prefix of its
     * log. Stepping down is a blocking write, which closes the gap.
     */
    private long applicableIndex() {
        return isLeader() ? commitIndex : Math.min(commitIndex, log.writtenIndex());
    }

    private List<LogEntry> committed(long applyBytesMax) {
        long last = applicableIndex();
        return applyBytesMax > 0 && lastApplied < last ? log.read(lastApplied + 1, last, applyBytesMax) : List.of();
    }

    /** Returns committed entries from {@code firstIndex} on, which must be committed and not compacted. */
    public List<LogEntry> committedEntries(long firstIndex, long bytesMax) {
        return log.read(firstIndex, commitIndex, bytesMax);
    }

    /** Reports that the hard state and entries of the last {@link Ready} are durable. */
    public void written() {
        writtenHardState = hardState;
        log.submitted();
        log.written(lastApplied);
        role.written();
    }

    /**
     * Reports that the last {@link Ready} does not wait for the disk, because its entries or earlier ones are being flushed
     * in the background.
     *
     * @return the messages to send now, instead of {@link Ready#messagesAfterWrite}
     */
    public List<Envelope> deferWrite(Ready ready) {
        Check.that(ready.mayDeferWrite(), "this write must not be deferred");
        if (!ready.entries().isEmpty()) {
            log.submitted();
        }
        Check.that(
                lastApplied <= applicableIndex(),
                "a %s has applied entry %d, with %d committed and %d written",
                role.name(),
                lastApplied,
                commitIndex,
                log.writtenIndex());
        return role instanceof Follower follower
                ? follower.acknowledgement.limitToDurable(ready.messagesAfterWrite())
                : ready.messagesAfterWrite();
    }

    /**
     * Reports that the background flush is durable. No input may have been passed since the last {@link Ready}.
     *
     * @param ticks how long the flush took
     */
    public void flushed(int ticks) {
        Check.that(log.isFlushing() && hardState.equals(writtenHardState), "a flush completes out of order");
        if (role instanceof Follower) {
            timers.electionTimeout().blocked(ticks); // The leader's next blocking write may take as long.
        }
        log.written(lastApplied);
        role.written();
    }

    /** Returns the object to which the caller reports the results of snapshot tasks. */
    public SnapshotResults snapshotResults() {
        return snapshotResults;
    }

    /** Returns the state for lease reads, whose clock the caller must advance in every iteration of the Raft loop. */
    public ReadLeases readLeases() {
        return readLeases;
    }

    /** Returns the divergence detector, to which the caller reports state hashes. */
    public Digests digests() {
        return digests;
    }

    /** Returns a view of the followers' progress, which is meaningful only while this server is the leader. */
    public Replication replication() {
        return replication;
    }

    /**
     * Returns an entry that this server has acknowledged and then lost, according to the leader, or 0. If there is one,
     * the caller must send nothing more, and restart the server with an empty store and a new data directory ID.
     */
    public long lostIndex() {
        return lostIndex;
    }

    public NodeId self() {
        return self;
    }

    /** Returns the newest membership in this server's log, whether or not it is committed. */
    public Membership membership() {
        return log.memberships().latest();
    }

    public boolean isLeader() {
        return role instanceof Leader;
    }

    /** Returns the leader of the current term, or null if it is unknown. */
    public @Nullable NodeId leader() {
        return role.leader();
    }

    /** Returns {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}. */
    public String role() {
        return role.name();
    }

    public long currentTerm() {
        return hardState.currentTerm();
    }

    public @Nullable NodeId votedFor() {
        return hardState.votedFor();
    }

    public long commitIndex() {
        return commitIndex;
    }

    public EntryId lastLog() {
        return log.last();
    }

    /** Returns whether the log contains this entry or has been compacted past it. For checks and diagnostics. */
    public boolean contains(EntryId id) {
        return log.contains(id);
    }

    /** Returns the last compacted entry, or {@link EntryId#NONE} if the log was never compacted. */
    public EntryId lastCompacted() {
        return log.lastCompacted();
    }

    // Transitions, called by the roles.

    Follower becomeFollower(long term, @Nullable NodeId leader, Trigger trigger) {
        Check.that(term >= currentTerm(), "the term goes back from %d to %d", currentTerm(), term);
        if (term > currentTerm()) {
            hardState = new HardState(term, null);
        }
        if (role instanceof Leader leading) {
            leading.snapshots().endAll();
        }
        Follower follower = new Follower(this, leader);
        role = follower;
        recordTransition(trigger);
        return follower;
    }

    void becomePreCandidate(Trigger trigger) {
        role.suspectLeader();
        PreCandidate preCandidate = new PreCandidate(this, trigger == Trigger.CONNECTION_CLOSED);
        role = preCandidate;
        recordTransition(trigger);
        preCandidate.requestPreVotes();
    }

    void becomeCandidate(Trigger trigger) {
        hardState = new HardState(currentTerm() + 1, self);
        Candidate candidate = new Candidate(this);
        role = candidate;
        recordTransition(trigger);
        candidate.start(trigger == Trigger.LEADER_TRANSFER);
    }

    void becomeLeader() {
        Leader leader = new Leader(this);
        role = leader;
        recordTransition(Trigger.ELECTION_WON);
        leader.start();
    }

    void recordTransition(Trigger trigger) {
        outbox.transition(new Transition(currentTerm(), role.name(), role.leader(), trigger));
    }

    void recordLogLoss(Message.LogLost notice) {
        if (notice.directoryId().equals(directoryId)) {
            lostIndex = notice.index();
        }
    }

    VoteRecorder voteRecorder() {
        return voteRecorder;
    }

    /**
     * Returns whether this server knows an active leader, or has granted a leader a read lease that has not expired.
     */
    boolean hasLiveLeader() {
        return role.hasLiveLeader() || readLeases.hasActiveLeaseGrant();
    }

    RaftRole currentRole() {
        return role;
    }

    RaftConfig config() {
        return config;
    }

    List<NodeId> peers() {
        return membership().peersOf(self).toList();
    }

    RaftLog log() {
        return log;
    }

    /** Returns whether a peer has sent nothing since its connection closed, so that no response can be expected. */
    boolean isDisconnected(NodeId peer) {
        return disconnected.contains(peer);
    }

    /**
     * Returns whether the membership records this server's data directory ID. If not, the disk may have been wiped,
     * together with an earlier vote.
     */
    boolean mayVote() {
        return log.memberships().knowsDisk(self, directoryId);
    }

    boolean mayCampaign() {
        return log.memberships().mayCampaign(self, directoryId, commitIndex);
    }

    VoteRules voteRules() {
        return voteRules;
    }

    void voteFor(NodeId candidate) {
        hardState = new HardState(currentTerm(), candidate);
    }

    Timers timers() {
        return timers;
    }

    void commitTo(long index) {
        Check.that(index <= log.lastIndex(), "commit %d beyond %s", index, log.last());
        commitIndex = Math.max(commitIndex, index);
    }

    void startSnapshotTask(SnapshotTask task) {
        outbox.task(task);
    }

    /** Restarts the log after a fully received snapshot, and treats its entries as committed and applied. */
    void installSnapshot(SnapshotReception reception) {
        Check.that(
                reception.lastIncluded.index() > commitIndex,
                "the snapshot up to %s is behind commitIndex %d",
                reception.lastIncluded,
                commitIndex);
        log.install(reception.lastIncluded);
        commitIndex = reception.lastIncluded.index();
        lastApplied = reception.lastIncluded.index();
        outbox.install(new Ready.Snapshot(reception.id, reception.lastIncluded));
    }

    void readConfirmed(long id, long readIndex) {
        outbox.read(new Ready.ReadState(id, readIndex));
    }

    /**
     * Queues a message that may be sent before the entries and hard state of the next {@link Ready} are written. That
     * class explains which messages qualify.
     */
    void sendBeforeWrite(NodeId to, Message message) {
        outbox.sendBeforeWrite(new Envelope(self, directoryId, to, message));
    }

    /**
     * Queues a message that may be sent only after the entries and hard state of the next {@link Ready} are durable.
     */
    void sendAfterWrite(NodeId to, Message message) {
        outbox.sendAfterWrite(new Envelope(self, directoryId, to, message));
    }

    /**
     * Rejects a request from an older term, so that its sender learns the current term.
     *
     * <p>The response to an AppendEntries carries the current term, so it must not echo the request's round or index.
     * The sender may have become the leader of this term in the meantime and restarted its rounds at 0. It would then
     * mistake a round from the old term for a confirmation of its reads.
     */
    private void rejectStale(NodeId from, Message message) {
        switch (message) {
            case Message.AppendEntries _ ->
                sendAfterWrite(from, new Message.AppendEntriesReply(currentTerm(), false, 0, 0, EntryId.NONE, 0));
            case Message.RequestVote vote -> role.onRequestVote(from, vote);
            case Message.InstallSnapshot _ ->
                sendAfterWrite(from, new Message.InstallSnapshotReply(currentTerm(), 0, false, 0, 0));
            case Message.PreVote _,
                    Message.PreVoteReply _,
                    Message.RequestVoteReply _,
                    Message.AppendEntriesReply _,
                    Message.InstallSnapshotReply _,
                    Message.ReadIndex _,
                    Message.ReadIndexReply _,
                    Message.TimeoutNow _,
                    Message.LogLost _ -> {}
        }
    }
}
