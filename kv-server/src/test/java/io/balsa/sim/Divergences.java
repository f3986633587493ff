package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.raft.Divergence;
import io.balsa.raft.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Corrupts the state of a minority of servers in ways that checksums cannot detect, and checks that only those servers
 * are reported and quarantined. It has a separate random generator, so it does not affect runs without this fault.
 */
final class Divergences {
    private static final int TIMES_MAX = 4;

    private final Simulation simulation;
    private final SplittableRandom random;

    /** The IDs of all data directories whose state has ever diverged. */
    private final Set<String> divergedDirectories = new HashSet<>();

    /** The servers named by an alarm without a majority hash since they last diverged. */
    private final Set<NodeId> disputed = new HashSet<>();

    /** The server that first lost each write, by log index. */
    private final Map<Long, NodeId> lostWrites = new HashMap<>();

    Divergences(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
    }

    void start() {
        if (simulation.faults.diverges && !simulation.blackBox) {
            int times = random.nextInt(1, TIMES_MAX);
            for (int i = 0; i < times; i++) {
                simulation.scheduler.in(random.nextLong(Simulation.FAULTS_MICROS), this::inject);
            }
        }
    }

    private void inject() {
        List<SimulatedServer> members = simulation.members();
        SimulatedServer chosen = members.get(random.nextInt(members.size()));
        if (simulation.healed() || chosen.process() == null || !simulation.toleratesLossOf(chosen)) {
            return;
        }
        if (random.nextInt(3) > 0) {
            chosen.loseNextWrite();
        } else if (chosen.crashWithIndexAhead()) {
            simulation.scheduler.in(random.nextLong(500_000), simulation::startAll);
        }
    }

    /**
     * Returns whether the server may lose the write that it is applying. Only the first server to ask may lose a given
     * write: two that lost the same one would report the same wrong hash, and could outvote the correct server. That
     * holds even after a crash has repaired the first, because the others remember the hash that it reported.
     */
    boolean claimLostWrite(SimulatedServer server) {
        long index = Recovery.running(server).state.lastApplied() + 1;
        return simulation.toleratesLossOf(server)
                && lostWrites.computeIfAbsent(index, first -> server.id).equals(server.id);
    }

    void recordDivergence(SimulatedServer server) {
        simulation.trace.add(() -> "the state of " + server.id + " has diverged");
        simulation.count("state diverged");
        divergedDirectories.add(server.directoryId);
        disputed.remove(server.id);
    }

    /** Returns whether an alarm has reported that this server's state differs and that no hash has a majority. */
    boolean isDisputed(SimulatedServer server) {
        return disputed.contains(server.id);
    }

    /** Handles a server that stopped because it detected its own divergence. */
    void quarantine(SimulatedServer server, String reason) {
        require(
                divergedDirectories.contains(server.directoryId),
                "NoDivergence",
                "%s quarantined a correct state: %s",
                server.id,
                reason);
        simulation.count("diverged server quarantined");
        simulation.replaceDisks(server);
        simulation.scheduler.in(random.nextLong(500_000), simulation::startAll);
    }

    /** Wipes a diverged server, as an operator must when no hash has a majority. */
    void replaceManually(SimulatedServer server) {
        simulation.count("divergence resolved by the operator");
        server.crash("wiped by the operator");
        simulation.replaceDisks(server);
        simulation.scheduler.in(random.nextLong(500_000), simulation::startAll);
    }

    /** Checks that a divergence reported by a leader was really injected. */
    void checkReport(SimulatedServer leader, Divergence report) {
        simulation.trace.add(() -> leader.id + " finds that the states differ " + report);
        simulation.count("divergence detected");
        List<NodeId> suspects =
                report.majorityHash() == null ? List.copyOf(report.hashes().keySet()) : report.diverged();
        boolean justified = report.majorityHash() == null
                ? suspects.stream().anyMatch(this::hasEverDiverged)
                : suspects.stream().allMatch(this::hasEverDiverged);
        require(justified, "NoDivergence", "%s reported a divergence that was not injected: %s", leader.id, report);
        if (report.majorityHash() == null) {
            disputed.addAll(suspects);
        }
    }

    private boolean hasEverDiverged(NodeId server) {
        return divergedDirectories.stream().anyMatch(directoryId -> directoryId.startsWith(server + "."));
    }
}
