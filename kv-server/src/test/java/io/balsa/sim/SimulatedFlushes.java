package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.node.Storage;
import io.balsa.raft.LogEntry;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One server's background flushes. Each completes at any later time, and a crash before then may lose it. Some servers
 * always block instead, as on a fast disk, and some alternate.
 */
final class SimulatedFlushes {
    private static final List<Double> BACKGROUND_SHARES = List.of(0.0, 0.7, 1.0, 1.0);
    private static final List<Double> LEADER_STALL_SHARES = List.of(0.0, 0.1, 0.5, 1.0);

    private final Simulation simulation;
    private final SimulatedServer server;
    private final SplittableRandom random;
    private final double backgroundShare;
    private final double leaderStallShare;
    private @Nullable Flush inFlight;
    private boolean isLastWriteInBackground;

    SimulatedFlushes(Simulation simulation, SimulatedServer server) {
        this.simulation = simulation;
        this.server = server;
        this.random = new SplittableRandom(107 * simulation.seed + server.id.value());
        this.backgroundShare = simulation.allows(Feature.BACKGROUND_FLUSHES)
                ? BACKGROUND_SHARES.get(random.nextInt(BACKGROUND_SHARES.size()))
                : 0;
        this.leaderStallShare = simulation.allows(Feature.LEADER_STALLS)
                ? LEADER_STALL_SHARES.get(random.nextInt(LEADER_STALL_SHARES.size()))
                : 0;
    }

    Storage.@Nullable Flush start(List<LogEntry> entries) {
        requireIdle();
        if (random.nextDouble() >= backgroundShare) {
            return null;
        }
        require(
                entries.get(0).index() == server.disk.last().index() + 1,
                "OnlyAppendsAreDeferred",
                "%s flushes %s in the background, but its disk ends at %s",
                server.id,
                entries.get(0).id(),
                server.disk.last());
        simulation.checks.writing(server, null, entries);
        Flush flush = new Flush(entries, server.flushMicros() + Math.max(spikeMicros(), leaderStallMicros()));
        inFlight = flush;
        isLastWriteInBackground = true;
        simulation.scheduler.in(flush.micros, () -> {
            if (inFlight == flush) {
                flush.store();
                server.receive(woken -> {});
            }
        });
        server.mayCrash(true);
        return flush;
    }

    /** Returns an occasional delay, between a few messages' and many elections' worth, that ends with the faults. */
    private long spikeMicros() {
        long untilHealed = Simulation.FAULTS_MICROS - simulation.scheduler.nowMicros();
        return untilHealed <= 0 || random.nextInt(100) > 0
                ? 0
                : Math.min(untilHealed, random.nextLong(4_000L << random.nextInt(10)));
    }

    /** Returns a delay that lets the followers overtake their leader, but is too short to depose it. */
    private long leaderStallMicros() {
        long untilHealed = Simulation.FAULTS_MICROS - simulation.scheduler.nowMicros();
        boolean stalls =
                untilHealed > 0 && leaderStallShare > 0 && server.isLeader() && random.nextDouble() < leaderStallShare;
        return stalls
                ? Math.min(untilHealed, random.nextLong(1_000L * simulation.faults.timeouts.electionMillisMin()))
                : 0;
    }

    void blockingWrite() {
        requireIdle();
        isLastWriteInBackground = false;
    }

    private void requireIdle() {
        require(inFlight == null, "OneFlushAtATime", "%s writes its log during a flush", server.id);
    }

    /** Returns whether the server may have entries in memory that are not on its disk yet. */
    boolean mayLag() {
        return isLastWriteInBackground;
    }

    void turnEnded() {
        if (inFlight == null) {
            return;
        }
        long ageMicros = simulation.scheduler.nowMicros() - inFlight.startMicros;
        if (ageMicros > 0) {
            simulation.count("turn during a flush");
        }
        // Twice the limit allows for the drift of the server's clock.
        require(
                ageMicros <= 2_000L * simulation.faults.timeouts.electionMillisMin(),
                "HungDiskSilencesServer",
                "%s still runs although its flush began %d us ago",
                server.id,
                ageMicros);
    }

    void crash() {
        if (inFlight != null && !inFlight.isDone) {
            if (random.nextBoolean()) {
                inFlight.store();
            }
            simulation.count(inFlight.isDone ? "flush survived a crash" : "flush lost in a crash");
        }
        inFlight = null;
        isLastWriteInBackground = false;
    }

    private final class Flush implements Storage.Flush {
        private final List<LogEntry> entries;
        private final long startMicros = simulation.scheduler.nowMicros();
        private final long micros;
        private boolean isDone;

        Flush(List<LogEntry> entries, long micros) {
            this.entries = entries;
            this.micros = micros;
        }

        void store() {
            server.disk.store(entries);
            isDone = true;
            simulation.trace.add(() -> server.id + " has flushed up to " + server.disk.last());
        }

        @Override
        public boolean isDone() {
            return isDone;
        }

        @Override
        public long finish() {
            if (!isDone) {
                simulation.count("flush awaited");
                server.blockUntil(startMicros + micros);
                store();
            }
            inFlight = null;
            server.disk.compactUpTo(entries.get(0).index());
            server.mayCrash(false);
            return micros * 1_000;
        }
    }
}
