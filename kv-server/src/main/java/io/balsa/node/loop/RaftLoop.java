package io.balsa.node.loop;

import io.balsa.kv.Query;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.ChangeResult;
import io.balsa.node.Consistency;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.LockWait;
import io.balsa.node.NodeStatus;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.RevisionListener;
import io.balsa.node.Snapshots;
import io.balsa.node.Storage;
import io.balsa.node.Timeouts;
import io.balsa.node.Transport;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.node.read.ReadyReads;
import io.balsa.node.read.WaitingReads;
import io.balsa.node.write.EarlyRenewals;
import io.balsa.node.write.HistoryStamper;
import io.balsa.node.write.HistoryTrimmer;
import io.balsa.node.write.LeaseClock;
import io.balsa.node.write.PendingWrites;
import io.balsa.node.write.Proposals;
import io.balsa.node.write.VersionActivation;
import io.balsa.node.write.WriteAdmission;
import io.balsa.raft.Divergence;
import io.balsa.raft.Envelope;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.MembershipCodec;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.Ready;
import io.balsa.raft.SnapshotResults;
import io.balsa.raft.SnapshotTask;
import io.balsa.raft.Transition;
import io.balsa.raft.Vote;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the Raft core and the state machine to the network, storage and clients. It runs on a single thread in
 * iterations called turns. Entries that arrive during one flush of the log form the batch of the next. No other
 * thread may access the core or the state machine.
 */
public final class RaftLoop {
    /** The result of {@link #nanosUntilCommitNotice} if no notice is pending. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int EXPIRE_TICKS = 5;

    /** Keeps a sleep far shorter than what the stall guard, the probes and the lease clock take for a blocked loop. */
    private static final int IDLE_TICKS_MAX = 6;

    /** The maximum total size of the committed entries that one loop iteration reads from the log. */
    private static final long APPLY_BYTES_MAX = 4 << 20;

    private final Raft raft;
    final KvStateMachine stateMachine;
    private final Storage storage;
    final LogWriter writer;
    private final Snapshots snapshots;
    private final Compaction compaction;
    private final VoterRecorder voterRecorder;
    private final Transport transport;
    private final RevisionListener revisionListener;
    private final Observer observer;
    final LongSupplier nanoClock;
    private final int leaderChangeTicks;
    private final int reconnectTicks;
    final int heartbeatTicks;
    final LeaseClock leaseClock;
    private final HistoryTrimmer trimmer;
    private final VersionActivation versions;
    private final Proposals proposals;
    private final PendingWrites writes;
    private final WriteAdmission admission;
    private final Applier applier;
    private final EarlyRenewals renewals;
    private final ReadyReads readyReads;
    private final WaitingReads reads;
    private final LockWaits lockWaits;
    private final CatchUp catchUp;
    private final RecentCommits recentCommits;
    private final CommitNotices notices;
    private final LeaderTracker leader;
    private long tick;

    /** The last tick after which the loop did more than exchange heartbeats. */
    private long busyTick;

    private long nextExpiryTick = EXPIRE_TICKS;
    private boolean stopped;
    private boolean isDataMissing;
    private boolean heardFromLeader;
    private Membership membership = Membership.NONE;

    /** The durable parts of a server, apart from its state. */
    public record Disk(Storage log, Snapshots snapshots, Compaction compaction, VoterRecorder voters) {}

    /**
     * The sources of time.
     *
     * @param nanos a monotonic clock that keeps running while the process is paused
     * @param wallMillis milliseconds since the epoch, used only for the times in history; 0 records none
     */
    public record Clocks(LongSupplier nanos, LongSupplier wallMillis) {}

    /**
     * Creates a loop for a newly started Raft core.
     *
     * @param firstReadId the first ID for ReadIndex requests, chosen at random at each start
     */
    public RaftLoop(
            Raft raft,
            KvStateMachine stateMachine,
            Disk disk,
            Transport transport,
            RevisionListener revisionListener,
            Observer observer,
            Clocks clocks,
            Timeouts timeouts,
            TurnBudget budget,
            long firstReadId) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.storage = disk.log();
        this.snapshots = disk.snapshots();
        this.compaction = disk.compaction();
        this.voterRecorder = disk.voters();
        this.transport = transport;
        this.revisionListener = revisionListener;
        this.observer = observer;
        this.nanoClock = clocks.nanos();
        this.writer = new LogWriter(raft, disk, observer, nanoClock, timeouts);
        // Long enough for a new leader to commit or overwrite this server's uncommitted entries.
        this.leaderChangeTicks = 2 * timeouts.electionMillisMax() / Timeouts.TICK_MILLIS;
        // Long enough to outlast a brief network interruption.
        this.reconnectTicks = timeouts.electionMillisFloor() / Timeouts.TICK_MILLIS;
        this.heartbeatTicks = timeouts.heartbeatMillis() / Timeouts.TICK_MILLIS;
        HistoryStamper stamper = new HistoryStamper(raft, stateMachine, clocks.wallMillis());
        this.leaseClock = new LeaseClock(raft, stateMachine, stamper, nanoClock.getAsLong());
        this.trimmer = new HistoryTrimmer(raft, stateMachine);
        this.versions = new VersionActivation(raft, transport);
        this.proposals = new Proposals(raft, versions, leaseClock, stamper, stateMachine);
        this.writes = new PendingWrites(observer);
        this.admission = new WriteAdmission(raft, proposals, writes, observer, nanoClock, timeouts, budget);
        this.readyReads = new ReadyReads(raft, stateMachine, observer, budget);
        AbandonedWaiters waiters = new AbandonedWaiters(stateMachine, proposals);
        this.applier = new Applier(raft, stateMachine, writes, readyReads, waiters, budget, nanoClock);
        this.renewals = new EarlyRenewals(raft, stateMachine, writes);
        this.reads = new WaitingReads(
                raft, readyReads, observer, 2 * timeouts.heartbeatMillis() / Timeouts.TICK_MILLIS, firstReadId);
        this.leader = new LeaderTracker(raft);
        this.catchUp = new CatchUp(timeouts);
        this.recentCommits = new RecentCommits(timeouts);
        this.notices = new CommitNotices(raft, stateMachine);
        this.lockWaits = new LockWaits(raft, stateMachine, proposals, waiters);
        raft.digests().applied(stateMachine.lastApplied(), stateMachine.stateHash());
    }

    /**
     * Runs one iteration of the loop: processes the inputs, then sends, writes and applies the resulting batch.
     *
     * @return whether work remains, so that the next iteration should start without waiting for inputs
     */
    public boolean turn(List<Input> inputs) {
        return finishTurn(beginTurn(inputs));
    }

    /**
     * An iteration of the loop that has yet to wait for the disk, if it must.
     *
     * @param isDeferred whether its entries are left to a background flush
     * @param blocks whether the rest of it waits for the disk
     * @param hasApplied whether it has already applied its committed entries and served its reads
     */
    record Turn(Ready ready, boolean isDeferred, boolean blocks, boolean hasApplied, long startedAtNanos, int inputs) {

        /** Returns whether it may have completed requests. */
        boolean hasResponses() {
            return hasApplied && !(ready.committed().isEmpty() && ready.reads().isEmpty());
        }
    }

    /** Runs an iteration up to any wait for the disk. The loop must get no further input before {@link #finishTurn}. */
    Turn beginTurn(List<Input> inputs) {
        writer.completeFlushIfDone();
        long startedAt = nanoClock.getAsLong();
        observer.turnBegins(startedAt);
        heardFromLeader = false;
        raft.readLeases().advanceClock(startedAt);
        leaseClock.turn(startedAt);
        readyReads.beginTurn();
        admission.pacer.beginTurn();
        for (Input input : inputs) {
            input.accept(this);
        }
        admission.proposeWaiting(stateMachine);
        reads.requestReadIndex(tick, leader.hasFoundLeader());
        trackMembership();
        Ready ready = raft.takeReady(applier.wantsEntries() ? APPLY_BYTES_MAX : 0);
        if (ready.needsWrite() || !ready.committed().isEmpty()) {
            busyTick = tick;
        }
        checkLogLoss();
        checkDivergence();
        send(ready.messages());
        install(ready.snapshot());
        boolean isDeferred = writer.tryDefer(ready);
        if (isDeferred) {
            send(raft.deferWrite(ready));
        }
        // A leader, or a server with pending reads, applies entries before it writes the log, because clients are
        // waiting. Other servers write and acknowledge first, because the leader is waiting.
        boolean appliesFirst = raft.isLeader() || reads.size() > 0;
        if (appliesFirst) {
            applyAndServe(ready);
        }
        boolean blocks = isDeferred ? writer.isOverdue() : ready.needsWrite() || writer.isFlushing();
        return new Turn(ready, isDeferred, blocks, appliesFirst, startedAt, inputs.size());
    }

    /** Writes the batch, completes the iteration, and returns whether work remains. */
    boolean finishTurn(Turn turn) {
        Ready ready = turn.ready();
        if (!turn.isDeferred()) {
            writer.write(ready);
            send(ready.messagesAfterWrite());
            raft.written();
        } else if (turn.blocks()) {
            writer.completeFlush();
        }
        if (!turn.hasApplied()) {
            applyAndServe(ready);
        }
        startTasksAndNotify(ready);
        storage.prepare();
        trackLeader();
        observer.turn(nanoClock.getAsLong() - turn.startedAtNanos(), turn.inputs());
        boolean hasBacklog =
                applier.hasWork() || renewals.hasWork() || readyReads.hasWork() || admission.pacer.hasWork();
        return hasBacklog || raft.hasReady(applier.wantsEntries()) || (leader.hasFoundLeader() && reads.size() > 0);
    }

    private void send(List<Envelope> envelopes) {
        if (!isDataMissing) {
            transport.send(envelopes);
        }
    }

    private void startTasksAndNotify(Ready ready) {
        for (SnapshotTask task : ready.snapshotTasks()) {
            snapshots.start(task);
        }
        for (Transition transition : ready.transitions()) {
            leader.transition(transition);
            observer.transition(transition);
        }
        for (Vote vote : ready.votes()) {
            observer.vote(vote);
        }
    }

    /**
     * Installs a snapshot: atomically replaces the state, then resets the log. After a crash between the two steps,
     * {@link Storage#finishInstall} completes the installation.
     */
    private void install(Ready.@Nullable Snapshot snapshot) {
        if (snapshot == null) {
            return;
        }
        writer.awaitFlush();
        long startedAt = nanoClock.getAsLong();
        applier.clear();
        snapshots.install(snapshot.transfer(), snapshot.lastIncluded());
        storage.reset(snapshot.lastIncluded());
        stateMachine.reload();
        raft.digests().replaced(snapshot.lastIncluded().index(), stateMachine.stateHash());
        KvStateMachine.RecordedMembership recorded = stateMachine.membership();
        raft.snapshotResults()
                .installed(
                        snapshot.lastIncluded(),
                        recorded == null ? null : MembershipCodec.decode(recorded.index(), recorded.command()));
        writes.snapshotInstalled(snapshot.lastIncluded().index(), raft.leader(), raft.currentTerm());
        observer.snapshotInstalled(snapshot.lastIncluded(), nanoClock.getAsLong() - startedAt);
    }

    private void compact() {
        long lastCompactedIndex = storage.lastCompacted().index();
        // The compaction threshold grows with the state's size. On a nearly full disk, pass a size of 0 to compact as
        // early as possible, so that the log file does not grow.
        long stateBytes =
                stateMachine.storage().isDiskLow() ? 0 : stateMachine.storage().liveBytes();
        long neededIndex = raft.replication().neededIndex();
        long upTo = compaction.compactUpTo(
                tick,
                new Compaction.Log(
                        lastCompactedIndex,
                        storage.last().index(),
                        storage.entryBytes(),
                        stateBytes,
                        stateMachine.storage().durableIndex(),
                        neededIndex,
                        storage.retainableBytes()));
        if (upTo > lastCompactedIndex) {
            storage.truncateBefore(upTo + 1);
            if (upTo > neededIndex) {
                observer.neededEntriesCompacted(storage.entryBytes());
            }
        }
    }

    private void applyAndServe(Ready ready) {
        stateMachine.storage().limitCheckpoints(storage.last().index());
        if (raft.isLeader()) {
            recentCommits.leaderCommitted(raft.currentTerm(), raft.commitIndex(), true, nanoClock.getAsLong());
        }
        applier.apply(ready.committed());
        renewals.complete(nanoClock.getAsLong());
        admission.pacer.endTurn(stateMachine.lastApplied(), applier.isBehind());
        if (raft.isLeader()) {
            catchUp.leaderCommitted(raft.commitIndex(), tick);
        }
        catchUp.applied(stateMachine.lastApplied());
        if (!stateMachine.isApplying()) {
            revisionListener.stateAdvanced(stateMachine.revision());
        }
        for (Ready.ReadState read : ready.reads()) {
            reads.confirmed(read.id(), read.readIndex());
        }
        reads.serve(stateMachine.lastApplied(), nanoClock.getAsLong());
        admission.pacer.listingWindow.historyRead(readyReads.historyWork());
        lockWaits.respondToChanged();
        notices.update(nanoClock.getAsLong());
    }

    /**
     * Reports state hash mismatches between servers, and throws if this server has diverged. Called before the loop
     * iteration sends or serves anything.
     */
    private void checkDivergence() {
        for (Divergence found : raft.digests().takeDivergences()) {
            observer.statesDiffer(found);
        }
        Divergence own = raft.digests().ownDivergence();
        if (own != null) {
            throw new CorruptStoreException("this server's state has diverged from the majority of voters: " + own
                    + " (reported by " + raft.leader() + " in term " + raft.currentTerm() + ").");
        }
    }

    private void checkLogLoss() {
        if (raft.lostIndex() > 0) {
            throw new CorruptStoreException(
                    "this server has lost the end of its log: it acknowledged entry " + raft.lostIndex()
                            + " to the leader, but no longer has it. Its disk was damaged, or it was started from an older copy.");
        }
    }

    private void trackLeader() {
        if (leader.endTurn()) {
            // A leader that lost its quorum cannot learn the outcome of its pending writes. In that case they time out
            // sooner than after an ordinary leader change, so that their clients can try another server.
            writes.leadershipLost(tick + (leader.hasLostQuorum() ? reconnectTicks : leaderChangeTicks));
            lockWaits.rejectAll(Refusal.NOT_LEADER);
        }
    }

    private void trackMembership() {
        Membership now = raft.membership();
        if (!now.equals(membership)) {
            versions.checkSupported(now);
            membership = now;
            transport.membership(now);
            voterRecorder.recordVoters(now);
            observer.membership(now);
        }
    }

    public void tick() {
        tick++;
        admission.advance(1);
        raft.tick();
        trimmer.tick();
        proposals.tick();
        if (tick >= nextExpiryTick) {
            nextExpiryTick = tick + EXPIRE_TICKS;
            admission.expire();
            reads.expire(tick);
            lockWaits.expire(tick);
            compact();
        }
    }

    /**
     * Reports ticks that passed while the loop was blocked or paused, so that deadlines and reported ages follow the
     * clock. It must precede the iteration's other inputs.
     */
    public void missedTicks(int ticks) {
        tick += ticks;
        admission.advance(ticks);
        raft.missedTicks(ticks);
    }

    /**
     * Returns how many of the next ticks may run late, because nothing is due at them unless an input arrives first. Call it only after a
     * turn that has left no work. Housekeeping, such as compaction, may wait for the end of that sleep.
     */
    public int idleTicks() {
        if (busyTick == tick
                || writer.isFlushing()
                || stateMachine.lastApplied() < raft.lastLog().index()
                || writes.size() + admission.size() + reads.size() > 0) {
            return 0;
        }
        long untilLeaseClock = (leaseClock.nanosUntilDue() - 1) / TimeUnit.MILLISECONDS.toNanos(Timeouts.TICK_MILLIS);
        long untilLockWait = lockWaits.firstDeadlineTick() - tick - 1;
        return Math.clamp(Math.min(raft.idleTicks(), Math.min(untilLeaseClock, untilLockWait)), 0, IDLE_TICKS_MAX);
    }

    /** Returns the time until a turn must get the input {@link #sendCommitNotice}. Each turn may change it. */
    public long nanosUntilCommitNotice() {
        return notices.nanosUntilDue(nanoClock.getAsLong());
    }

    /** Tells the peers of the latest change; see {@link CommitNotices}. */
    public void sendCommitNotice() {
        notices.send();
    }

    /** Returns the receiver for the results of {@link SnapshotTask}s. */
    public SnapshotResults snapshotResults() {
        return raft.snapshotResults();
    }

    /**
     * Stops accepting writes, and leaves the cluster as if partitioned, because nothing that this server stores is durable
     * any more. It keeps running, because its open files may be the last copy of the data.
     */
    void dataMissing() {
        isDataMissing = true;
        admission.rejectNew(Refusal.NO_LEADER);
    }

    public void receive(List<Envelope> envelopes) {
        if (isDataMissing) {
            return;
        }
        for (Envelope envelope : envelopes) {
            raft.step(envelope);
            if (envelope.message() instanceof Message.ReadIndex) {
                busyTick = tick;
            }
            if (!heardFromLeader
                    && envelope.message() instanceof Message.AppendEntries request
                    && isFromLeader(envelope)) {
                heardFromLeader = true;
                catchUp.leaderCommitted(request.leaderCommit(), tick);
                recentCommits.leaderCommitted(request.term(), request.leaderCommit(), false, nanoClock.getAsLong());
                observer.heardFromLeader(request.term());
            }
        }
    }

    private boolean isFromLeader(Envelope envelope) {
        return envelope.message().term() == raft.currentTerm()
                && envelope.from().equals(raft.leader());
    }

    public void connectionClosed(NodeId peer) {
        raft.connectionClosed(peer);
    }

    /** Proposes a command whose {@link WriteRequest#since} revision is not set. */
    public void write(ByteBuffer command, int timeoutTicks, Consumer<WriteResult> reply) {
        write(command, WriteRequest.NO_SINCE, timeoutTicks, reply);
    }

    /** Proposes a command; see {@link WriteRequest}. */
    public void write(ByteBuffer command, long since, int timeoutTicks, Consumer<WriteResult> reply) {
        admission.add(command, since, timeoutTicks, reply);
    }

    /** Changes the membership; see {@code Node.change}. */
    public void change(MembershipChange change, long expectedRevision, int timeoutTicks, Consumer<ChangeResult> reply) {
        admission.change(change, expectedRevision, timeoutTicks, reply);
    }

    /** Sets the initial membership of a new cluster; see {@link Raft#initializeMembership}. */
    public void initializeMembership(Membership first) {
        raft.initializeMembership(first);
    }

    /** Serves a read; see {@code Node.read}. */
    public void read(Query query, Consistency consistency, int timeoutTicks, Consumer<ReadResult> reply) {
        if (stopped) {
            reply.accept(new ReadResult.Refused(Refusal.STOPPING, raft.leader(), raft.currentTerm()));
        } else {
            busyTick = tick;
            reads.add(query, consistency, nanoClock.getAsLong(), tick + timeoutTicks, reply);
        }
    }

    /** Waits for a lock; see {@code Node.awaitLock}. */
    public void awaitLock(long lease, LockWait kind, int timeoutTicks, Consumer<ReadResult> reply) {
        if (stopped) {
            reply.accept(new ReadResult.Refused(Refusal.STOPPING, raft.leader(), raft.currentTerm()));
        } else {
            lockWaits.add(lease, kind, tick, timeoutTicks, reply);
        }
    }

    /**
     * Returns the log index for which further acknowledgements from followers are redundant; see
     * {@link io.balsa.raft.Replication#settledIndex}.
     */
    long settledIndex() {
        return raft.replication().settledIndex();
    }

    public boolean transferLeadership(@Nullable NodeId target) {
        return raft.transferLeadership(target);
    }

    /** Completes all pending requests and rejects later ones. The loop must not run again afterwards. */
    public void stop() {
        stopped = true;
        admission.stop();
        reads.stop();
        lockWaits.rejectAll(Refusal.STOPPING);
    }

    /**
     * Returns whether the entry that is being applied was committed in the last few seconds, unlike one that this server
     * replays or catches up on. Only a listener of the state machine may call it.
     */
    public boolean isApplyingRecentEntry() {
        LogEntry entry = applier.current();
        return recentCommits.contains(entry.term(), entry.index(), nanoClock.getAsLong());
    }

    /** Like {@link #isApplyingRecentEntry}, for any entry that was committed since this server started. */
    public boolean isApplyingNewEntry() {
        LogEntry entry = applier.current();
        return recentCommits.isSinceStart(entry.term(), entry.index());
    }

    NodeStatus.Leadership leadership() {
        return leader.status();
    }

    public NodeStatus status() {
        NodeStatus.Pending pending = new NodeStatus.Pending(
                writes.size() + admission.size(),
                reads.size(),
                lockWaits.size(),
                raft.replication().unappliedBytes());
        return NodeStatus.of(
                raft, leadership(), storage.entryBytes(), NodeStatus.State.of(stateMachine), pending, data());
    }

    private NodeStatus.Data data() {
        if (isDataMissing) {
            return NodeStatus.Data.MISSING;
        }
        return catchUp.isCaughtUp(tick) ? NodeStatus.Data.CURRENT : NodeStatus.Data.BEHIND;
    }
}
