package io.balsa.sim;

import io.balsa.kv.ChangeListener;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.port.watch.CheckedWatcher;
import io.balsa.port.watch.MachineNode;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchEvent;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watcher;
import io.balsa.port.watch.Watches;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link Watches} of one process on a simulated event loop. Events from a diverged server are not
 * checked.
 */
final class SimulatedWatches {
    private static final long LOG_BYTES = 4 << 10;
    /** The usual maximum delay of a task, which models other work on the event loop. */
    private static final long TASK_MICROS_MAX = 2_000;

    private static final long BUSY_MICROS_MAX = 20_000;
    /** Speeds up the watches' clock, so that short-lived watches still receive progress notifications. */
    private static final int CLOCK_RATE = 20;

    private static final long READ_MICROS = 1_000;
    private static final long TICK_MICROS = WatchLoop.TICK_MILLIS * 1_000L;

    private final Simulation simulation;
    private final SimulatedServer server;
    private final SplittableRandom random;
    private final Watches watches;
    private SimulatedServer.@Nullable Incarnation process;
    private @Nullable KvStateMachine machine;
    private @Nullable WatchLoop loop;
    /** The time at which the event loop finishes its queued tasks. */
    private long idleMicros;

    private boolean hasDiverged;
    private int leaderlessTicks;

    SimulatedWatches(Simulation simulation, SimulatedServer server) {
        this.simulation = simulation;
        this.server = server;
        this.random = simulation.watchRandom(server.id);
        this.watches = new Watches(
                LOG_BYTES,
                (long) CLOCK_RATE * simulation.faults.timeouts.electionMillisMax(),
                () -> simulation.scheduler.nowMicros() * CLOCK_RATE / 1_000);
    }

    ChangeListener changes() {
        return watches.log();
    }

    void started(SimulatedServer.Incarnation started) {
        process = started;
        machine = started.machine;
        MachineNode node = new MachineNode(started.machine, this::readLater);
        loop = watches.on(this::onLoop, node);
        tick(started, node);
    }

    private void tick(SimulatedServer.Incarnation ticking, MachineNode node) {
        later(TICK_MICROS, () -> {
            boolean hasLeader = ticking.raft.leader() != null;
            leaderlessTicks = hasLeader ? 0 : leaderlessTicks + 1;
            node.setHasLeader(hasLeader);
            onLoop(Objects.requireNonNull(loop)::tick);
            tick(ticking, node);
        });
    }

    /** Runs a task after a random delay, preserving submission order. */
    private void onLoop(Runnable task) {
        long now = simulation.scheduler.nowMicros();
        long micros = random.nextLong(random.nextInt(50) == 0 ? BUSY_MICROS_MAX : TASK_MICROS_MAX);
        idleMicros = Math.max(idleMicros, now) + micros;
        later(idleMicros - now, task);
    }

    private void later(long micros, Runnable task) {
        simulation.scheduler.in(micros, () -> {
            if (!hasCrashed()) {
                task.run();
            }
        });
    }

    /** Emulates a linearizable read by waiting until the state has reached the currently committed revision. */
    private void readLater(Runnable read) {
        long revision = simulation.committed.revision();
        later(READ_MICROS, () -> readFrom(revision, read));
    }

    private void readFrom(long revision, Runnable read) {
        // This bypasses the loop, which serves no read in the middle of an entry.
        if (Objects.requireNonNull(machine).revision() >= revision && !machine.isApplying()) {
            read.run();
        } else {
            later(READ_MICROS, () -> readFrom(revision, read));
        }
    }

    void stateAdvanced(long revision) {
        hasDiverged |= server.diverged();
        watches.stateAdvanced(revision);
    }

    boolean isMember() {
        return simulation.members().contains(server);
    }

    /** Returns whether the server has had no leader for so long that every watch must have been notified. */
    boolean isLeaderless() {
        return leaderlessTicks > 3 + simulation.faults.timeouts.electionMillisMax() / WatchLoop.TICK_MILLIS;
    }

    boolean hasCrashed() {
        return process == null || server.process() != process;
    }

    /** Returns whether this process's state has ever diverged. */
    boolean hasDiverged() {
        hasDiverged |= server.diverged();
        return hasDiverged;
    }

    Watch open(Selection selection, long from, boolean initial, CheckedWatcher watcher) {
        Watch watch = Objects.requireNonNull(loop).watch(selection, from, initial, new DivergenceFilter(watcher));
        Objects.requireNonNull(watch).start(-1);
        return watch;
    }

    /** Forwards events to a {@link CheckedWatcher} until the server diverges. */
    private final class DivergenceFilter implements Watcher {
        private final CheckedWatcher watcher;

        DivergenceFilter(CheckedWatcher watcher) {
            this.watcher = watcher;
        }

        private void unlessDiverged(Runnable call) {
            if (hasDiverged()) {
                return;
            }
            try {
                call.run();
            } catch (CheckedWatcher.Violation violation) {
                throw new SimulationFailure("WatchesFollowTheLog", server.id + ": " + violation.getMessage());
            }
        }

        @Override
        public boolean isReady() {
            return watcher.isReady();
        }

        @Override
        public void changed(WatchEvent change, boolean more) {
            simulation.count("watch event delivered");
            if (watcher.position() >= 0
                    && change.change().revision() <= watches.log().evictedRevision()) {
                simulation.count("watch event replayed from history");
            }
            unlessDiverged(() -> watcher.changed(change, more));
        }

        @Override
        public void progress(long revision) {
            unlessDiverged(() -> watcher.progress(revision));
        }

        @Override
        public void compacted(long oldest) {
            simulation.count("watch position compacted");
            HistoryStatus history = Objects.requireNonNull(machine).history().status();
            SimulationFailure.require(
                    hasDiverged()
                            || !history.enabled()
                            || watcher.position() < history.changesAfter()
                            || mayNeedUnrecordedValue(history),
                    "HistoryIsKept",
                    "a watch at revision %d was lost despite %s",
                    watcher.position(),
                    history);
            unlessDiverged(() -> watcher.compacted(oldest));
        }

        /** Returns whether a large put is still to be replayed, whose value a small history may have left unrecorded. */
        private boolean mayNeedUnrecordedValue(HistoryStatus history) {
            return simulation.allows(Feature.UNRECORDED_VALUES)
                    && history.bytesMax() < HistoryCommand.Enable.BYTES_DEFAULT
                    && LongStream.range(watcher.position() + 1, simulation.committed.revision())
                            .anyMatch(revision -> simulation.committed.keysAt(revision).values().stream()
                                    .anyMatch(item -> item.modRevision() == revision
                                            && item.value().remaining() >= 1 << 10));
        }

        @Override
        public void denied() {
            unlessDiverged(watcher::denied);
        }

        @Override
        public void leaderless() {
            unlessDiverged(watcher::leaderless);
        }
    }
}
