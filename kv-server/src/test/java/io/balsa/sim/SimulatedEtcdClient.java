package io.balsa.sim;

import io.balsa.kv.Command;
import io.balsa.kv.RandomEtcdCommands;
import java.util.SplittableRandom;

/**
 * Sends the commands of the etcd port, on keys that other clients write, delete, list and watch as well. {@link CommittedLog} checks
 * every outcome against the model.
 */
final class SimulatedEtcdClient {
    private final Simulation simulation;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private final RandomEtcdCommands commands;

    SimulatedEtcdClient(Simulation simulation, SplittableRandom random, boolean readsThePast, boolean hasLargeValues) {
        this.simulation = simulation;
        this.random = random;
        this.caller = new SimulatedCaller(simulation, "an etcd client", random);
        this.commands = new RandomEtcdCommands(random, Simulation.RANGE_KEYS, readsThePast);
        if (hasLargeValues) {
            commands.useLargeValues();
        }
        commands.keys().forEach(simulation::registerKey);
    }

    void start() {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 50), this::send);
    }

    private void send() {
        if (simulation.healed()) {
            return;
        }
        if (simulation.clientsPaused()) {
            start();
            return;
        }
        Command command = commands.next(simulation.committed.revision());
        caller.write(
                command,
                outcome -> {
                    simulation.count("etcd " + command.getClass().getSimpleName() + " "
                            + outcome.getClass().getSimpleName());
                    commands.observe(outcome);
                    start();
                },
                this::start);
    }
}
