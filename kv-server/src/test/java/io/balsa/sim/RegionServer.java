package io.balsa.sim;

import io.balsa.kv.machine.Reference;
import io.balsa.node.Observer;
import io.balsa.node.RevisionListener;
import io.balsa.node.Snapshots;
import io.balsa.node.Timeouts;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.node.loop.Compaction;
import io.balsa.node.loop.Input;
import io.balsa.node.loop.RaftLoop;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A server in {@link Regions}: the production Raft loop on a disk that flushes in 0.5 ms and never fails. */
final class RegionServer implements SimulatedDisk.Hooks {
    private static final long TICK_MICROS = Timeouts.TICK_MILLIS * 1_000L;
    private static final long TURN_MICROS = 50;
    private static final long FLUSH_MICROS = 500;

    final NodeId id;
    private final Scheduler scheduler;
    private final Raft raft;
    private final RaftLoop loop;
    private List<Input> inbox = new ArrayList<>();
    private boolean isTurnScheduled;
    private boolean isDead;
    private long freeAtMicros;
    private long turnMicros;

    RegionServer(
            Scheduler scheduler, NodeId id, Membership all, Timeouts timeouts, long seed, Consumer<Envelope> network) {
        this.id = id;
        this.scheduler = scheduler;
        SimulatedDisk disk = new SimulatedDisk(this);
        SplittableRandom random = new SplittableRandom(seed);
        raft = new Raft(id, "", all, timeouts.toConfig(), random, HardState.INITIAL, disk, 0);
        loop = new RaftLoop(
                raft,
                Reference.machine(),
                new RaftLoop.Disk(
                        disk,
                        Snapshots.NONE,
                        new Compaction(new Compaction.Limits(1_000_000, 1 << 30, 1 << 30, 1_000_000, 0, 1 << 30)),
                        VoterRecorder.NONE),
                envelopes -> envelopes.forEach(network),
                RevisionListener.NONE,
                Observer.NONE,
                new RaftLoop.Clocks(() -> scheduler.nowMicros() * 1_000, () -> 0),
                timeouts,
                TurnBudget.DEFAULT,
                seed);
        tick();
    }

    boolean isLeader() {
        return !isDead && raft.isLeader();
    }

    /** Returns the virtual time spent so far in the current turn, which delays outgoing messages. */
    long turnMicros() {
        return turnMicros;
    }

    void kill() {
        isDead = true;
    }

    void receive(Input input) {
        if (!isDead) {
            inbox.add(input);
            scheduleTurn();
        }
    }

    private void tick() {
        scheduler.in(TICK_MICROS, () -> {
            if (!isDead) {
                receive(RaftLoop::tick);
                tick();
            }
        });
    }

    private void scheduleTurn() {
        if (!isTurnScheduled) {
            isTurnScheduled = true;
            scheduler.at(Math.max(freeAtMicros, scheduler.nowMicros()), this::turn);
        }
    }

    private void turn() {
        isTurnScheduled = false;
        if (isDead) {
            return;
        }
        List<Input> inputs = inbox;
        inbox = new ArrayList<>();
        turnMicros = TURN_MICROS;
        boolean more = loop.turn(inputs);
        freeAtMicros = scheduler.nowMicros() + turnMicros;
        turnMicros = 0;
        if (more || !inbox.isEmpty()) {
            scheduleTurn();
        }
    }

    @Override
    public void writing(SimulatedDisk disk, @Nullable HardState hardState, List<LogEntry> entries) {
        turnMicros += FLUSH_MICROS;
    }

    @Override
    public void mayCrash(boolean beforeCommit) {}
}
