package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * In half of the seeds, an operator asks holders to step down: the {@link LockContender}s, and those of its own locks,
 * which always have a waiter.
 */
final class StepDowns {
    private final Simulation simulation;
    private final LongSupplier lastFence;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private final Set<Long> requested = new HashSet<>();
    private final Map<Long, Long> acceptedAtMicros = new HashMap<>();
    private int moves;

    StepDowns(Simulation simulation, long seed, LongSupplier lastFence) {
        this.simulation = simulation;
        this.lastFence = lastFence;
        this.random = new SplittableRandom(131 * seed + 7);
        this.caller = new SimulatedCaller(simulation, "the lock operator", random);
    }

    void start() {
        if (simulation.allows(Feature.STEP_DOWN) && random.nextBoolean()) {
            later();
        }
    }

    private void later() {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 2), this::request);
    }

    private void request() {
        if (simulation.healed()) {
            return;
        }
        long sentMicros = simulation.scheduler.nowMicros();
        if (random.nextInt(4) == 0) {
            ask(LockWorkload.LOCK, lastFence.getAsLong(), this::later);
            return;
        }
        Key lock = Key.of("moved" + moves++);
        caller.write(
                join(lock),
                outcome -> {
                    if (outcome instanceof Outcome.Granted held) {
                        caller.write(join(lock), waiting -> move(lock, held.lease(), sentMicros), this::later);
                    } else {
                        later();
                    }
                },
                this::later);
    }

    private static LeaseCommand join(Key lock) {
        return new LeaseCommand.Acquire(lock, LeaseCommand.TTL_MILLIS_MIN, 1, ByteBuffer.allocate(0));
    }

    /** Sends a request, at times with a wrong fencing token, adds another waiter, and then renews as the holder. */
    private void move(Key lock, long fence, long acquiredMicros) {
        ask(
                lock,
                random.nextInt(3) == 0 ? fence - 1 : fence,
                () -> caller.write(join(lock), waiting -> renew(fence, acquiredMicros), this::later));
    }

    private void renew(long fence, long acquiredMicros) {
        long sentMicros = simulation.scheduler.nowMicros();
        caller.write(
                new LeaseCommand.KeepAlive(fence, 0),
                outcome -> {
                    checkRenewal(fence, sentMicros, outcome);
                    long ageMicros = simulation.scheduler.nowMicros() - acquiredMicros;
                    require(
                            !(outcome instanceof Outcome.LeaseNotFound)
                                    || ageMicros >= LeaseCommand.TTL_MILLIS_MIN * 2_000 / 3,
                            "OneHolder",
                            "lease %d lost its lock after %d us, while it considered itself the holder",
                            fence,
                            ageMicros);
                    later();
                },
                () -> {
                    if (!simulation.healed()) {
                        simulation.scheduler.in(Simulation.SECOND / 10, () -> renew(fence, acquiredMicros));
                    }
                });
    }

    private void ask(Key lock, long fence, Runnable next) {
        requested.add(fence);
        caller.write(
                new LeaseCommand.StepDown(lock, fence),
                outcome -> {
                    if (outcome instanceof Outcome.Ended) {
                        simulation.count("holder asked to step down");
                        acceptedAtMicros.putIfAbsent(fence, simulation.scheduler.nowMicros());
                    }
                    next.run();
                },
                next);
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
