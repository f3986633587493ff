package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Handover;
import io.balsa.report.health.Speed;
import io.balsa.server.handover.HandoverPolicy;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Runs the {@link HandoverPolicy} on every server, with delayed reports. During the faults, its transfers must break no
 * invariant. Afterwards, some seeds check that it moves leadership when it should, and only then.
 */
final class Handovers {
    private static final long STEP_MICROS = 200_000;
    private static final long SLOW_FLUSH_MICROS = 40_000;
    private static final int STEPS_MAX = 60;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean enabled;
    private final IdentityHashMap<SimulatedServer.Incarnation, HandoverPolicy> policies = new IdentityHashMap<>();
    private final Map<NodeId, Integer> priorities = new TreeMap<>();
    private final Map<NodeId, HandoverPolicy.Peer> reports = new TreeMap<>();
    private int decisions;
    private int writes;

    Handovers(Simulation simulation) {
        this.simulation = simulation;
        this.random = new SplittableRandom(97 * simulation.seed);
        this.enabled = simulation.allows(Feature.SLOW_SERVERS) && random.nextBoolean();
    }

    void start() {
        if (!enabled) {
            return;
        }
        simulation.servers().forEach(server -> priorities.put(server.id, random.nextInt(3)));
        simulation.scheduler.in(
                random.nextLong(Simulation.FAULTS_MICROS / 2),
                () -> simulation.servers().stream()
                        .filter(SimulatedServer::isLeader)
                        .forEach(
                                leader -> leader.slowDisk(random.nextLong(30_000, 150_000), Simulation.FAULTS_MICROS)));
        stepUntilHealed();
    }

    private void stepUntilHealed() {
        if (!simulation.healed()) {
            step();
            simulation.scheduler.in(STEP_MICROS, this::stepUntilHealed);
        }
    }

    private void step() {
        long nowMillis = simulation.scheduler.nowMicros() / 1_000;
        // Reports claim that all links work, as outdated ones can, so that transfers also start during partitions.
        List<NodeId> reachable =
                simulation.servers().stream().map(server -> server.id).toList();
        for (SimulatedServer server : simulation.servers()) {
            SimulatedServer.Incarnation process = server.process();
            if (process == null) {
                continue;
            }
            HandoverPolicy policy = policies.computeIfAbsent(
                    process, started -> new HandoverPolicy(priorities.getOrDefault(server.id, 0)));
            Speed speed = process.speed.speed(simulation.scheduler.nowMicros() * 1_000);
            HandoverPolicy.Peer report =
                    new HandoverPolicy.Peer(server.id, speed, policy.offeredPriority(nowMillis), reachable, nowMillis);
            simulation.scheduler.in(random.nextLong(2 * Simulation.SECOND), () -> reports.put(server.id, report));
            List<HandoverPolicy.Peer> peers = reports.values().stream()
                    .filter(peer -> !peer.id().equals(server.id))
                    .toList();
            Handover handover = policy.decide(nowMillis, process.loop.status(), speed, false, peers);
            if (handover != null) {
                decisions++;
                simulation.count("handover for " + handover.reason());
                simulation.trace.add(() -> server.id + " decides on " + handover);
                process.journal.handingOver(handover);
                server.receive(loop -> loop.transferLeadership(handover.target()));
            }
        }
    }

    /** Checks the policy's decisions in a healthy, idle cluster whose disks and links are fast. */
    void checkPlacement() {
        List<SimulatedServer> voters = simulation.committed.membership().voters().stream()
                .map(simulation::server)
                .toList();
        if (!enabled
                || random.nextInt(4) > 0
                || voters.size() < 3
                || Math.max(simulation.diskMicrosMax(), simulation.faults.healedDelayMicros) > SLOW_FLUSH_MICROS / 8) {
            return;
        }
        simulation.count("placement checked");
        priorities.clear();
        restartPolicies();
        voters.forEach(voter -> voter.slowDisk(SLOW_FLUSH_MICROS, Long.MAX_VALUE));
        runUntil(STEPS_MAX / 3, () -> decisions > 0);
        require(decisions == 0, "EquallySlowLeaderStays", "a leader handed over although all disks are equally slow");

        SimulatedServer slow =
                voters.stream().filter(SimulatedServer::isLeader).findFirst().orElseThrow();
        voters.stream().filter(voter -> voter != slow).forEach(voter -> voter.slowDisk(0, 0));
        runUntil(STEPS_MAX, () -> !slow.isLeader());
        require(!slow.isLeader(), "SlowLeaderHandsOver", "%s still leads with the only slow disk", slow.id);

        slow.slowDisk(0, 0);
        priorities.put(slow.id, 1);
        restartPolicies();
        runUntil(STEPS_MAX, slow::isLeader);
        require(slow.isLeader(), "PreferredServerLeads", "%s is healthy and preferred, but does not lead", slow.id);
        simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + Simulation.SECOND);
    }

    /** Lets the speed measurements of earlier faults age out, and resets all cooldowns. */
    private void restartPolicies() {
        for (int step = 0; step < STEPS_MAX / 4; step++) {
            writeAndWait();
        }
        policies.clear();
        reports.clear();
        decisions = 0;
    }

    private void runUntil(int stepsMax, BooleanSupplier isDone) {
        for (int step = 0; step < stepsMax && !isDone.getAsBoolean(); step++) {
            step();
            writeAndWait();
        }
    }

    private void writeAndWait() {
        ByteBuffer command =
                simulation.encode(new Command.Delete(Key.of("absent/" + writes++), Precondition.NONE, false));
        simulation.servers().stream()
                .filter(SimulatedServer::isLeader)
                .forEach(leader -> leader.receive(loop -> loop.write(command, 100, result -> {})));
        simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + STEP_MICROS);
    }
}
