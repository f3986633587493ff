package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.unless;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.List;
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

    private final Simulation world;
    private final SplittableRandom random;
    private String damagedDirectory = "";

    LogLosses(Simulation world) {
        this.world = world;
        this.random = new SplittableRandom(101 * world.seed);
    }

    void checkRepair() {
        List<SimulatedServer> members = world.members();
        SimulatedServer follower = members.get(random.nextInt(members.size()));
        if (!world.allows(Feature.LOG_LOSS)
                || world.blind
                || random.nextBoolean()
                || follower.isLeader()
                || !world.isMinority(follower)) {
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
        if (first > last || !world.isMinority(follower)) {
            return;
        }
        damagedDirectory = follower.directoryId;
        follower.crash("and loses the end of its log");
        follower.disk.loseFrom(random.nextLong(first, last + 1));
        world.startAll();
        if (random.nextBoolean()) {
            write(leader);
        }
        await(
                "replace its store",
                () -> !follower.directoryId.equals(damagedDirectory)
                        || follower.disk.last().index() >= last);
        if (follower.directoryId.equals(damagedDirectory)) {
            world.count("lost log restored by a message in flight");
            return;
        }
        await("rejoin", () -> follower.life() != null && world.isIntact(world.committed.membership()));
        new Recovery(world).catchUp();
        await("become a voter", () -> world.committed.membership().isVoter(follower.id));
        world.count("lost log repaired");
    }

    /** Handles a server that has stopped because the leader reported a loss. */
    void quarantine(SimulatedServer server) {
        unless(server.directoryId.equals(damagedDirectory), "NoFalseLogLoss", "%s has lost nothing", server.id);
        world.replaceDisks(server);
        world.scheduler.in(random.nextLong(500_000), world::startAll);
    }

    private void write(SimulatedServer leader) {
        ByteBuffer command =
                world.encode(new Command.Delete(Key.of("absent/" + random.nextLong()), Precondition.NONE, false));
        leader.receive(loop -> loop.write(command, 100, result -> {}));
    }

    private void await(String what, BooleanSupplier isDone) {
        for (int step = 0; !isDone.getAsBoolean(); step++) {
            unless(step < STEPS_MAX, "LostLogIsRepaired", "the follower does not %s", what);
            world.scheduler.runUntil(world.scheduler.nowMicros() + STEP_MICROS);
        }
    }
}
