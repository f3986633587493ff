package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** In a third of the seeds, an operator asks the last known holder to step down, which may be a former one. */
final class StepDowns {
    private final Simulation simulation;
    private final LongSupplier lastFence;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private final Set<Long> requested = new HashSet<>();
    private final Map<Long, Long> acceptedAtMicros = new HashMap<>();

    StepDowns(Simulation simulation, long seed, LongSupplier lastFence) {
        this.simulation = simulation;
        this.lastFence = lastFence;
        this.random = new SplittableRandom(131 * seed + 7);
        this.caller = new SimulatedCaller(simulation, "the lock operator", random);
    }

    void start() {
        if (simulation.allows(Feature.STEP_DOWN) && random.nextInt(3) == 0) {
            later();
        }
    }

    private void later() {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND), this::request);
    }

    private void request() {
        if (simulation.healed()) {
            return;
        }
        long fence = lastFence.getAsLong();
        requested.add(fence);
        caller.write(
                new LeaseCommand.StepDown(LockWorkload.LOCK, fence),
                outcome -> {
                    if (outcome instanceof Outcome.Ended) {
                        simulation.count("holder asked to step down");
                        acceptedAtMicros.putIfAbsent(fence, simulation.scheduler.nowMicros());
                    }
                    later();
                },
                this::later);
    }

    void checkRenewal(long fence, long sentMicros, Outcome outcome) {
        require(
                !(outcome instanceof Outcome.Granted)
                        || sentMicros <= acceptedAtMicros.getOrDefault(fence, Long.MAX_VALUE),
                "StepDownStopsRenewals",
                "lease %d was renewed after it was asked to step down",
                fence);
        require(
                !(outcome instanceof Outcome.SteppingDown) || requested.contains(fence),
                "StepDownNamesOneHolder",
                "lease %d must step down, but no request named it",
                fence);
    }
}
