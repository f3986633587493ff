package io.balsa.sim;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.MemoryState;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.kv.machine.Reference;
import io.balsa.kv.machine.StateHash;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.Storage;
import io.balsa.node.Transport;
import io.balsa.node.VoterRecorder;
import io.balsa.node.loop.Compaction;
import io.balsa.node.loop.Input;
import io.balsa.node.loop.RaftLoop;
import io.balsa.node.loop.Ticker;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipCodec;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.ReadLeaseConfig;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.report.elections.PauseHistory;
import io.balsa.report.health.SpeedMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a persistent disk and a process that runs the production {@link RaftLoop}. Turns are scheduled as in
 * {@code RaftThread}: on input and when the {@link Ticker} wakes up, never overlapping, with one late tick after a pause.
 */
final class SimulatedServer implements SimulatedDisk.Hooks {
    /** The volatile state of one server process, from its start to its crash. */
    static final class Incarnation {
        final Raft raft;
        final RaftLoop loop;
        final KvStateMachine machine;
        final SimulatedState state;
        final ElectionJournal journal;
        final SimulatedSnapshots snapshots;
        final SimulatedWatches watches;
        final int number;

        /** The members whose removal was requested here and has no result yet. It may still wait for the voters. */
        final List<NodeId> requestedRemovals = new ArrayList<>();

        private List<Input> inbox = new ArrayList<>();
        final SpeedMeter speed = new SpeedMeter();
        private Ticker ticker;
        private long freeAtMicros;
        private long nextTurnMicros = Long.MAX_VALUE;
        private boolean hasMoreWork;

        Incarnation(
                Raft raft,
                RaftLoop loop,
                KvStateMachine machine,
                SimulatedState state,
                ElectionJournal journal,
                SimulatedSnapshots snapshots,
                SimulatedWatches watches,
                Ticker ticker,
                int number) {
            this.raft = raft;
            this.loop = loop;
            this.machine = machine;
            this.state = state;
            this.journal = journal;
            this.snapshots = snapshots;
            this.watches = watches;
            this.ticker = ticker;
            this.number = number;
        }
    }

    private static final int INBOX_MAX = 2_000;
    private static final int HASH_EVERY_ENTRIES = 32;
    private static final long TURN_MICROS = 20;
    private static final long TICK_MICROS = 10_000;

    final NodeId id;
    final SimulatedFlushes flushes;
    SimulatedDisk disk = new SimulatedDisk(this);
    String directoryId;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final long tickMicros;

    private final PauseHistory pauses = new PauseHistory();
    private final TreeMap<Long, Election> savedElections = new TreeMap<>();
    private MemoryState memory = new MemoryState();
    private EntryId installed = EntryId.NONE;
    private @Nullable Incarnation process;
    private int processes;
    private int wipes;

    /** Whether the in-memory state differs from the result of applying the log. */
    private boolean diverged;

    private boolean durablyDiverged;
    private long turnMicros;
    private long slowUntilMicros;
    private long slowDiskMicros;

    SimulatedServer(Simulation simulation, NodeId id, SplittableRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        long drift = TICK_MICROS * simulation.faults.clockDriftPercent / 100;
        this.tickMicros = TICK_MICROS
                - drift
                + (simulation.faults.extremeClocks ? 2 * drift * random.nextInt(2) : random.nextLong(2 * drift + 1));
        this.directoryId = directoryId(id, 0);
        this.flushes = new SimulatedFlushes(simulation, this);
    }

    /** Returns the ID of a server's data directory after the given number of wipes. */
    static String directoryId(NodeId id, int wipes) {
        return id + "." + wipes;
    }

    /** Returns the running process, or null if the server is down. */
    @Nullable
    Incarnation process() {
        return process;
    }

    boolean isLeader() {
        return process != null && process.raft.isLeader();
    }

    long receivedSnapshotBytes() {
        return process == null ? 0 : process.snapshots.receivedBytes();
    }

    /** Returns the heartbeat interval, including this server's clock drift. */
    long heartbeatMicros() {
        return simulation.faults.config.heartbeatTicks() * tickMicros;
    }

    /**
     * Starts a process from the durable state. It may crash during startup.
     *
     * @param first the cluster's initial membership, which only its original members know
     */
    void start(Membership first) {
        try {
            disk.finishInstall(installed);
        } catch (Crash crash) {
            simulation.trace.add(() -> id + " crashes as it starts");
            simulation.count("crash during startup");
            return;
        }
        SimulatedState state = new SimulatedState(
                memory, this::applied, () -> simulation.divergences.claimLostWrite(this), this::writeLost);
        SimulatedWatches watches = new SimulatedWatches(simulation, this);
        KvStateMachine machine = Reference.machine(state, watches.changes(), simulation.faults.idempotencyRecordsMax);
        SimulatedSnapshots snapshots = new SimulatedSnapshots(simulation, this, state);
        Raft raft = new Raft(
                id,
                directoryId,
                membership(machine, first),
                simulation.faults.config.with(readLeases()),
                random.split(),
                disk.hardState(),
                disk,
                machine.lastApplied());
        ElectionJournal journal = new ElectionJournal(
                id,
                simulation.faults.timeouts,
                List.copyOf(savedElections.values()),
                () -> simulation.scheduler.nowMicros() * 1_000,
                () -> simulation.scheduler.nowMicros() / 1_000,
                pauses,
                new PauseHistory(),
                (election, amended) -> savedElections.put(election.number(), election));
        RaftLoop loop = new RaftLoop(
                raft,
                machine,
                new RaftLoop.Disk(disk, snapshots, new Compaction(simulation.faults.compaction), VoterRecorder.NONE),
                transport(),
                watches::stateAdvanced,
                new SimulatedObserver(simulation, this, journal),
                new RaftLoop.Clocks(this::clockNanos, () -> simulation.wallClocks.millis(id)),
                simulation.faults.timeouts,
                simulation.budget,
                random.nextLong(Long.MAX_VALUE / 2));
        long now = simulation.scheduler.nowMicros();
        Incarnation started = new Incarnation(
                raft, loop, machine, state, journal, snapshots, watches, new Ticker(now, tickMicros), ++processes);
        process = started;
        watches.started(started);
        turnMicros = 0;
        simulation.trace.add(() -> id + " starts with " + disk.hardState() + ", log " + disk.last() + ", applied "
                + machine.lastApplied());
        simulation.checks.started(this, started);
        schedule(started, now);
    }

    private ReadLeaseConfig readLeases() {
        ReadLeaseConfig config = simulation.faults.readLeases(random, disk.recordLeaseGrant(0));
        disk.recordLeaseGrant(config.leaseGrantNanos());
        return config;
    }

    /** Returns the server's monotonic clock, which has its own origin and drifts like its ticks. */
    private long clockNanos() {
        return simulation.scheduler.nowMicros() * 1_000 * TICK_MICROS / tickMicros - id.value() * 1_000_000_000_000L;
    }

    /** Returns whether the server's read lease is valid now, even if the server is paused. */
    boolean holdsLease() {
        if (process == null) {
            return false;
        }
        process.raft.readLeases().advanceClock(clockNanos());
        return process.raft.readLeases().readIndex() >= 0;
    }

    private Membership membership(KvStateMachine machine, Membership first) {
        KvStateMachine.RecordedMembership recorded = machine.membership();
        if (recorded != null) {
            return MembershipCodec.decode(recorded.index(), recorded.command());
        }
        Member self = first.member(id);
        return self != null && self.directoryId().equals(directoryId) ? first : Membership.NONE;
    }

    /** Kills the process and replaces its disks with empty ones. */
    void wipe() {
        crash("wiped");
        wipes++;
        directoryId = directoryId(id, wipes);
        disk = new SimulatedDisk(this);
        memory = new MemoryState();
        installed = EntryId.NONE;
        durablyDiverged = false;
        diverged = false;
        savedElections.clear();
        simulation.trace.add(() -> id + " has an empty disk now, " + directoryId);
    }

    /** Kills the process, discarding everything that is not durable. */
    void crash(String reason) {
        Incarnation ended = process;
        if (ended == null) {
            return;
        }
        simulation.trace.add(() -> id + " crashes: " + reason);
        process = null;
        flushes.crash();
        if (ended.state.lastApplied() > Math.max(disk.last().index(), installed.index())) {
            simulation.count("crash ahead of the disk");
        }
        memory = ended.state.memory().crash();
        diverged = durablyDiverged;
        simulation.crashed(this);
    }

    /** Returns whether the in-memory state has diverged, so that responses may be wrong. */
    boolean diverged() {
        return diverged;
    }

    /** Returns whether the last checkpoint has diverged. */
    boolean durablyDiverged() {
        return durablyDiverged;
    }

    /** Returns whether the state has diverged or is about to, in which case the disk counts as lost. */
    boolean isSuspect() {
        return diverged || durablyDiverged || (process != null && process.state.isLossPending());
    }

    /** Records that the state is correct again, and checkpoints it. */
    void markReconverged() {
        diverged = false;
        checkpoint();
    }

    /** Makes this server's state silently drop the next write. */
    void loseNextWrite() {
        if (process != null) {
            process.state.loseNextWrite();
        }
    }

    private void writeLost() {
        diverged = true;
        simulation.divergences.recordDivergence(this);
    }

    /**
     * Crashes the server so that its stored applied index is ahead of its stored records.
     *
     * @return false if nothing was done, for example because no record would be lost
     */
    boolean crashWithIndexAhead() {
        Incarnation running = process;
        if (running == null || running.state.awaitsLog()) {
            return false;
        }
        MemoryState inconsistent = running.state.memory().crashWithIndexAhead();
        boolean membershipMissing = disk.membershipsAfter(running.state.durableIndex()).stream()
                .anyMatch(index -> index <= running.state.lastApplied());
        if (membershipMissing || StateHash.of(inconsistent) == StateHash.of(running.state)) {
            return false;
        }
        crash("with its applied index ahead of its records");
        memory = inconsistent;
        diverged = true;
        durablyDiverged = true;
        simulation.divergences.recordDivergence(this);
        return true;
    }

    /**
     * Makes the applied state durable, unless an entry is partly applied or not logged. The production state follows the same rules.
     */
    void checkpoint() {
        if (process != null && process.state.awaitsLog()) {
            simulation.count("checkpoint waited for the log");
        } else if (process != null && !process.machine.isApplying()) {
            durablyDiverged = diverged;
            if (process.state.durableIndex() < process.state.lastApplied()) {
                process.state.memory().checkpoint();
                simulation.checks.checkpointed(this, process);
            }
        }
    }

    /** Pauses the process until the given time. Inputs queue up in the meantime. */
    void pauseUntil(long micros) {
        if (process != null) {
            simulation.trace.add(() -> id + " is paused until " + micros + " us");
            process.freeAtMicros = Math.max(process.freeAtMicros, micros);
            pauses.add(micros * 1_000, (micros - simulation.scheduler.nowMicros()) * 1_000);
        }
    }

    /** Adds {@code writeMicros} to each write until {@code untilMicros}. */
    void slowDisk(long writeMicros, long untilMicros) {
        slowDiskMicros = writeMicros;
        slowUntilMicros = untilMicros;
    }

    /** Ends any pause, slow disk or full disk. */
    void recover() {
        slowUntilMicros = 0;
        if (process != null) {
            process.state.setFull(false);
            process.freeAtMicros = Math.min(process.freeAtMicros, simulation.scheduler.nowMicros());
            schedule(process, simulation.scheduler.nowMicros());
        }
    }

    /** Queues an input. Returns false if the server is down or its inbox is full. */
    boolean receive(Input input) {
        Incarnation running = process;
        if (running == null || running.inbox.size() >= INBOX_MAX) {
            return false;
        }
        running.inbox.add(input);
        schedule(running, simulation.scheduler.nowMicros());
        return true;
    }

    /** Queues the result of a snapshot task. Returns false if the process that started the task has crashed. */
    boolean report(SimulatedSnapshots reporter, Input outcome) {
        Incarnation running = process;
        if (running == null || running.snapshots != reporter) {
            return false;
        }
        running.inbox.add(outcome);
        schedule(running, simulation.scheduler.nowMicros());
        return true;
    }

    /** Replaces the state with a snapshot, both on disk and in memory. */
    void install(EntryId lastIncluded, MemoryState snapshot, long micros) {
        Incarnation running = process;
        if (running == null) {
            throw new AssertionError(id + " installs a snapshot while it is down");
        }
        maybeCrashDuringInstall();
        long appliedBefore = running.state.lastApplied();
        running.state.replaceWith(snapshot);
        durablyDiverged = false;
        diverged = false;
        installed = lastIncluded;
        turnMicros += micros;
        simulation.count("snapshot installed");
        simulation.fingerprint.add(lastIncluded.index());
        simulation.trace.add(() -> id + " installs a snapshot up to " + lastIncluded);
        simulation.checks.installed(this, running, lastIncluded, appliedBefore);
        maybeCrashDuringInstall();
    }

    private void maybeCrashDuringInstall() {
        if (!simulation.healed() && random.nextDouble() < simulation.faults.crashDuringInstall) {
            throw new Crash();
        }
    }

    private void schedule(Incarnation running, long micros) {
        long at = Math.max(micros, running.freeAtMicros);
        if (at < running.nextTurnMicros) {
            running.nextTurnMicros = at;
            simulation.scheduler.at(at, () -> turnIfDue(running, at));
        }
    }

    private void turnIfDue(Incarnation running, long scheduledMicros) {
        if (running != process || running.nextTurnMicros != scheduledMicros) {
            return; // The process crashed, or the turn was rescheduled.
        }
        running.nextTurnMicros = Long.MAX_VALUE;
        if (running.freeAtMicros > scheduledMicros) {
            schedule(running, running.freeAtMicros); // Paused after this turn was scheduled.
            return;
        }
        turn(running);
    }

    private void turn(Incarnation running) {
        long now = simulation.scheduler.nowMicros();
        List<Input> inputs = running.inbox;
        running.inbox = new ArrayList<>();
        addTicks(running, inputs, now);
        if (noticeDueMicros(running) == now) {
            inputs.add(RaftLoop::sendCommitNotice);
            simulation.count("commit notice");
        }
        turnMicros = TURN_MICROS;
        if (!inputs.isEmpty() || running.hasMoreWork) {
            try {
                running.hasMoreWork = running.loop.turn(inputs);
            } catch (Crash crash) {
                simulation.checks.turnEnded(this, running, false);
                crash("during a write");
                return;
            } catch (CorruptStoreException found) {
                simulation.checks.turnEnded(this, running, false);
                crash(String.valueOf(found.getMessage()));
                if (running.raft.lostIndex() > 0) {
                    simulation.logLosses.quarantine(this);
                } else {
                    simulation.divergences.quarantine(this, String.valueOf(found.getMessage()));
                }
                return;
            }
            simulation.checks.turnEnded(this, running, true);
            flushes.turnEnded();
            simulation.backlogs.turnEnded(this, running);
            running.freeAtMicros = now + turnMicros;
        }
        boolean busy = running.hasMoreWork || !running.inbox.isEmpty();
        if (!running.hasMoreWork && simulation.allows(Feature.SLEEP)) {
            running.ticker.sleep(running.loop.idleTicks());
        }
        schedule(running, busy ? now : Math.min(running.ticker.wakeUp(), noticeDueMicros(running)));
        turnMicros = 0;
    }

    private void addTicks(Incarnation running, List<Input> inputs, long now) {
        long wakeUp = running.ticker.wakeUp();
        if (!simulation.allows(Feature.SLOW_SERVERS)) {
            if (now >= wakeUp) {
                inputs.add(RaftLoop::tick);
                running.ticker = new Ticker(Math.max(wakeUp, now - tickMicros), tickMicros);
            }
            return;
        }
        int slept = running.ticker.sleptTicks(now);
        running.ticker.addTicks(inputs, now, 1);
        if (slept > 0) {
            String role = running.raft.role();
            NodeId leader = running.raft.leader();
            simulation.count(role + " slept");
            inputs.add(
                    slept,
                    _ -> SimulationFailure.require(
                            role.equals(running.raft.role()) && Objects.equals(leader, running.raft.leader()),
                            "NoTimeoutDuringSleep",
                            "%s has slept through a timeout as a %s",
                            id,
                            role));
        }
    }

    /** Returns when the process needs a turn for a commit notice, or {@link Long#MAX_VALUE}. */
    long noticeDueMicros(Incarnation running) {
        long nanos = running.loop.nanosUntilCommitNotice();
        return nanos == RaftLoop.NEVER || !simulation.allows(Feature.COMMIT_NOTICES)
                ? Long.MAX_VALUE
                : simulation.scheduler.nowMicros() + (nanos + 999) / 1_000;
    }

    private void send(List<Envelope> envelopes) {
        Incarnation running = process;
        if (running == null) {
            throw new AssertionError(id + " sends while it is down");
        }
        simulation.checks.observe(this, running);
        for (Envelope envelope : envelopes) {
            simulation.checks.sending(this, envelope);
            simulation.trace.add(() -> id + " -> " + envelope.to() + " " + envelope.message());
            simulation.network.send(envelope, turnMicros);
        }
        simulation.sent(this, envelopes);
    }

    @Override
    public void writing(SimulatedDisk written, @Nullable HardState hardState, List<LogEntry> entries) {
        simulation.checks.writing(this, hardState, entries);
        turnMicros += flushMicros();
    }

    /** Picks the duration of a flush, and reports it to the server's speed meter. */
    long flushMicros() {
        long micros = 100 + random.nextLong(simulation.diskMicrosMax());
        if (simulation.scheduler.nowMicros() < slowUntilMicros) {
            micros += slowDiskMicros;
        }
        if (process != null) {
            process.speed.flushed(simulation.scheduler.nowMicros() * 1_000, micros * 1_000);
        }
        return micros;
    }

    /** Extends the current turn to at least the given time. */
    void blockUntil(long micros) {
        turnMicros = Math.max(turnMicros, micros - simulation.scheduler.nowMicros());
    }

    @Override
    public void blocks() {
        flushes.blockingWrite();
    }

    @Override
    public Storage.@Nullable Flush startFlush(List<LogEntry> entries) {
        return flushes.start(entries);
    }

    @Override
    public void mayCrash(boolean beforeCommit) {
        double probability = beforeCommit ? simulation.faults.crashBeforeWrite : simulation.faults.crashAfterWrite;
        if (!simulation.healed() && probability > 0 && random.nextDouble() < probability) {
            throw new Crash();
        }
    }

    private void applied(long index) {
        Incarnation running = process;
        if (running != null) {
            simulation.checks.applied(this, running, index);
            if (index % HASH_EVERY_ENTRIES == 0 && !simulation.blackBox) {
                simulation.committed.checkStateHash(this, running, index);
            }
        }
    }

    /** Returns a transport that reports command version 12 only after the first seconds, as in a rolling upgrade. */
    private Transport transport() {
        return new Transport() {
            @Override
            public void send(List<Envelope> envelopes) {
                SimulatedServer.this.send(envelopes);
            }

            @Override
            public int commandVersionOf(NodeId server) {
                return simulation.allows(Feature.UNRECORDED_VALUES)
                                && simulation.scheduler.nowMicros() > 2 * Simulation.SECOND
                        ? CommandVersions.NEWEST
                        : CommandVersions.UNRECORDED_VALUES - 1;
            }
        };
    }
}
