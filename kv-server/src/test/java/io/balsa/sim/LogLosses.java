package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.raft.Member;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Makes a follower lose acknowledged entries, and requires it to rejoin as a replaced disk. This happens after the other
 * faults, because an election before the loss is detected may lose writes. During those faults, delayed and duplicated
 * rejections must not cause a false detection.
 */
final class LogLosses {
    private static final long STEP_MICROS = 50_000;
    private static final int STEPS_MAX = 400;

    private final Simulation simulation;
    private final SplittableRandom random;
    private String damagedDirectory = "";

    LogLosses(Simulation simulation) {
        this.simulation = simulation;
        this.random = new SplittableRandom(101 * simulation.seed);
    }

    void checkRepair() {
        List<SimulatedServer> members = simulation.members();
        SimulatedServer follower = members.get(random.nextInt(members.size()));
        if (!simulation.allows(Feature.LOG_LOSS)
                || simulation.blackBox
                || random.nextBoolean()
                || follower.isLeader()
                || !simulation.toleratesLossOf(follower)) {
            return;
        }
        SimulatedServer leader =
                members.stream().filter(SimulatedServer::isLeader).findFirst().orElseThrow();
        Raft leading = Recovery.running(leader).raft;
        long before = leading.lastLog().index();
        write(leader);
        await(
                "replicate",
                () -> leading.lastLog().index() > before
                        && members.stream()
                                .allMatch(member -> leading.replication().matchIndexOf(member.id)
                                        == leading.lastLog().index()));
        long first = 1
                + Math.max(
                        Recovery.running(follower).state.durableIndex(),
                        leading.membership().revision());
        long last = follower.disk.last().index();
        if (first > last || !simulation.toleratesLossOf(follower)) {
            return;
        }
        Member.Role role = roleOf(follower) == Member.Role.LEARNER ? Member.Role.LEARNER : Member.Role.VOTER;
        damagedDirectory = follower.directoryId;
        follower.crash("and loses the end of its log");
        follower.disk.loseFrom(random.nextLong(first, last + 1));
        simulation.startAll();
        if (random.nextBoolean()) {
            write(leader);
        }
        await(
                "replace its store",
                () -> !follower.directoryId.equals(damagedDirectory)
                        || follower.disk.last().index() >= last);
        if (follower.directoryId.equals(damagedDirectory)) {
            simulation.count("lost log restored by a message in flight");
            return;
        }
        await("rejoin", () -> follower.process() != null && simulation.isIntact(simulation.committed.membership()));
        new Recovery(simulation).catchUp();
        await("return as a " + role, () -> roleOf(follower) == role);
        simulation.count("lost log repaired");
    }

    private Member.Role roleOf(SimulatedServer server) {
        return Objects.requireNonNull(simulation.committed.membership().member(server.id))
                .role();
    }

    /** Handles a server that has stopped because the leader reported a loss. */
    void quarantine(SimulatedServer server) {
        require(
                server.directoryId.equals(damagedDirectory),
                "NoFalseLogLoss",
                "%s reported a log loss that was not injected",
                server.id);
        simulation.replaceDisks(server);
        simulation.scheduler.in(random.nextLong(500_000), simulation::startAll);
    }

    private void write(SimulatedServer leader) {
        ByteBuffer command =
                simulation.encode(new Command.Delete(Key.of("absent/" + random.nextLong()), Precondition.NONE, false));
        leader.receive(loop -> loop.write(command, 100, result -> {}));
    }

    private void await(String what, BooleanSupplier isDone) {
        for (int step = 0; !isDone.getAsBoolean(); step++) {
            require(step < STEPS_MAX, "LostLogIsRepaired", "the follower does not %s", what);
            simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + STEP_MICROS);
        }
    }
}
