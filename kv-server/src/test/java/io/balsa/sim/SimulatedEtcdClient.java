package io.balsa.sim;

import io.balsa.kv.Command;
import io.balsa.kv.RandomEtcdCommands;
import java.util.SplittableRandom;

/**
 * Sends the commands of the etcd port, on keys that other clients write, delete, list and watch as well. {@link CommittedLog} checks
 * every outcome against the model.
 */
final class SimulatedEtcdClient {
    private final Simulation world;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private final RandomEtcdCommands commands;

    SimulatedEtcdClient(Simulation world, SplittableRandom random, boolean readsThePast, boolean hasLargeValues) {
        this.world = world;
        this.random = random;
        this.caller = new SimulatedCaller(world, "an etcd client", random);
        this.commands = new RandomEtcdCommands(random, Simulation.RANGE_KEYS, readsThePast);
        if (hasLargeValues) {
            commands.useLargeValues();
        }
        commands.keys().forEach(world::known);
    }

    void start() {
        world.scheduler.in(1 + random.nextLong(Simulation.SECOND / 50), this::send);
    }

    private void send() {
        if (world.healed()) {
            return;
        }
        if (world.resting()) {
            start();
            return;
        }
        Command command = commands.next(world.committed.revision());
        caller.write(
                command,
                outcome -> {
                    world.count("etcd " + command.getClass().getSimpleName() + " "
                            + outcome.getClass().getSimpleName());
                    commands.observe(outcome);
                    start();
                },
                this::start);
    }
}
