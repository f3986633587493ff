package io.balsa.sim;

import static io.balsa.raft.RaftInternals.entryAt;
import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Credential;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.node.WriteResult;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Stops the leader from applying entries for up to two TTLs, as a huge delete would, and checks that a lease can be
 * renewed meanwhile. The other clients' renewals, revocations and access changes join the same backlog.
 */
final class Backlogs {
    /** A single server commits at the end of a turn, and responds in the next. */
    private static final int TURNS_AFTER_COMMIT_MAX = 1;

    private static final int TIMEOUT_TICKS = 500;

    private record Renewal(SimulatedServer.Incarnation process, EntryId id) {}

    private final Simulation simulation;
    private final SplittableRandom random;

    /** The number of turns that have ended since each open renewal was committed. */
    private final Map<Renewal, Integer> open = new LinkedHashMap<>();

    Backlogs(Simulation simulation) {
        this.simulation = simulation;
        this.random = new SplittableRandom(83 * simulation.seed);
    }

    void start() {
        if (simulation.allows(Feature.BACKLOGS) && !simulation.blackBox && random.nextInt(3) == 0) {
            grant();
        }
    }

    private void grant() {
        if (simulation.healed()) {
            return;
        }
        simulation.scheduler.in(random.nextLong(Simulation.SECOND, 4 * Simulation.SECOND), this::grant);
        ByteBuffer grant = simulation.encode(new LeaseCommand.Grant(LeaseCommand.TTL_MILLIS_MIN));
        for (SimulatedServer server : simulation.servers()) {
            SimulatedServer.Incarnation process = server.process();
            if (process != null && server.isLeader()) {
                server.receive(loop -> loop.write(grant, TIMEOUT_TICKS, result -> {
                    if (result instanceof WriteResult.Applied applied
                            && applied.outcome() instanceof Outcome.Granted granted
                            && !server.diverged()) {
                        simulation.scheduler.in(1, () -> renew(server, process, granted.lease(), random.nextInt(6)));
                    }
                }));
            }
        }
    }

    private void renew(SimulatedServer server, SimulatedServer.Incarnation process, long lease, int remaining) {
        boolean continues = remaining > 0 && !simulation.healed() && server.process() == process;
        process.state.setFull(continues);
        if (!continues) {
            return;
        }
        long pauseMicros = random.nextInt(8) == 0 ? 1_100_000 : random.nextLong(500_000);
        simulation.scheduler.in(pauseMicros, () -> renew(server, process, lease, remaining - 1));
        ByteBuffer command = simulation.encode(
                simulation.allows(Feature.COMBINED_RENEWALS) && random.nextBoolean()
                        ? new LeaseCommand.KeepAliveAll(List.of(lease, lease - 1, lease + 1))
                        : new LeaseCommand.KeepAlive(lease, 0));
        server.receive(loop -> {
            List<Renewal> proposed = new ArrayList<>();
            long before = process.raft.lastLog().index();
            loop.write(command, TIMEOUT_TICKS, result -> {
                proposed.forEach(open::remove);
                if (result instanceof WriteResult.Applied applied && !server.diverged()) {
                    simulation.committed.checkApplied(
                            new LogEntry(applied.index(), applied.term(), command), applied.outcome());
                    if (process.state.lastApplied() < applied.index()) {
                        simulation.count("renewal completed early");
                    }
                }
            });
            EntryId last = process.raft.lastLog();
            boolean hasAccessChanges = !simulation.caller().equals(Credential.ANONYMOUS);
            if (last.index() > before
                    && entryAt(process.raft, last.index()).command().equals(command)
                    && !hasAccessChanges) {
                proposed.add(new Renewal(process, last));
                open.put(proposed.get(0), 0);
            }
        });
    }

    private static boolean renewsFirstLease(@Nullable Outcome outcome) {
        return outcome instanceof Outcome.Granted
                || (outcome instanceof Outcome.Renewed renewed
                        && renewed.ttlMillis().get(0) > 0);
    }

    void turnEnded(SimulatedServer server, SimulatedServer.Incarnation process) {
        open.replaceAll((renewal, turns) -> {
            long index = renewal.id().index();
            if (renewal.process() != process
                    || server.diverged()
                    || process.raft.commitIndex() < index
                    || !simulation.committed.entry(index).id().equals(renewal.id())
                    || !renewsFirstLease(simulation.committed.outcome(index))) {
                return turns;
            }
            require(
                    turns < TURNS_AFTER_COMMIT_MAX,
                    "RenewalsDoNotWait",
                    "%s has not responded to the committed renewal %s, with %d entries applied",
                    server.id,
                    renewal.id(),
                    process.state.lastApplied());
            return turns + 1;
        });
    }
}
