package io.balsa.sim;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * A client that repeatedly acquires a lock, writes under it, and releases or abandons it. It considers itself the
 * holder for two thirds of the TTL after sending the last successful renewal.
 */
final class LockContender {
    static final int WAIT_MILLIS_MAX = 500;

    /** Short, so that an abandoned lock soon becomes free. */
    private static final long TTL_MILLIS_MAX = LeaseCommand.TTL_MILLIS_MIN + 200;

    private static final int WRITES_MAX = 12;

    private final Simulation simulation;
    private final LockWorkload workload;
    private final int number;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private long ttlMillis;
    private long fence;
    private long heldUntilMicros;
    private int writes;

    LockContender(Simulation simulation, LockWorkload workload, int number, SplittableRandom random) {
        this.simulation = simulation;
        this.workload = workload;
        this.number = number;
        this.random = random;
        this.caller = new SimulatedCaller(simulation, toString(), random);
    }

    @Override
    public String toString() {
        return "contender " + number;
    }

    boolean considersItselfHolder() {
        return simulation.scheduler.nowMicros() < heldUntilMicros;
    }

    void start() {
        later(() -> {
            if (!simulation.healed()) {
                acquire();
            }
        });
    }

    private void later(Runnable next) {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 10), next);
    }

    private void acquire() {
        ttlMillis = random.nextLong(LeaseCommand.TTL_MILLIS_MIN, TTL_MILLIS_MAX + 1);
        int waitMillis = random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(WAIT_MILLIS_MAX);
        long sentMicros = simulation.scheduler.nowMicros();
        ByteBuffer value = ByteBuffer.wrap(new byte[] {(byte) number});
        caller.write(
                new LeaseCommand.Acquire(LockWorkload.LOCK, ttlMillis, waitMillis, value),
                outcome -> {
                    if (outcome instanceof Outcome.Granted granted) {
                        onAcquired(granted.lease(), granted.revision(), sentMicros);
                    } else if (outcome instanceof Outcome.Waiting waiting) {
                        await(waiting.lease(), waitMillis);
                    } else {
                        start();
                    }
                },
                this::start);
    }

    private void await(long lease, int waitMillis) {
        caller.awaitLock(
                lease,
                waitMillis,
                found -> {
                    if (found.holds()) {
                        simulation.count("lock passed to a waiter");
                        renew(lease, found.revision());
                    } else {
                        release(lease);
                    }
                },
                () -> release(lease));
    }

    /** Renews a lock that was acquired by waiting, because the client does not know when its TTL started. */
    private void renew(long lease, long revision) {
        long sentMicros = simulation.scheduler.nowMicros();
        caller.write(
                new LeaseCommand.KeepAlive(lease, 0),
                outcome -> {
                    workload.stepDowns.checkRenewal(lease, sentMicros, outcome);
                    if (outcome instanceof Outcome.Granted) {
                        onAcquired(lease, revision, sentMicros);
                    } else {
                        start();
                    }
                },
                this::start);
    }

    private void onAcquired(long granted, long revision, long sentMicros) {
        fence = granted;
        writes = random.nextInt(WRITES_MAX);
        heldUntilMicros = sentMicros + ttlMillis * 2_000 / 3;
        if (considersItselfHolder()) {
            simulation.count("lock taken");
            workload.checkAcquired(this, fence, revision);
        }
        later(this::use);
    }

    /** Writes or renews without checking that the lock is still held, so that fencing is exercised. */
    private void use() {
        if (writes-- <= 0 || simulation.healed()) {
            heldUntilMicros = 0;
            if (random.nextBoolean()) {
                release(fence);
            } else {
                start();
            }
            return;
        }
        long sentMicros = simulation.scheduler.nowMicros();
        if (random.nextInt(3) == 0) {
            caller.write(
                    new LeaseCommand.KeepAlive(fence, 0),
                    outcome -> {
                        workload.stepDowns.checkRenewal(fence, sentMicros, outcome);
                        if (outcome instanceof Outcome.Granted) {
                            heldUntilMicros = sentMicros + ttlMillis * 2_000 / 3;
                        } else if (outcome instanceof Outcome.SteppingDown && number > 0) {
                            writes = 0; // The first contender ignores the request.
                        }
                        later(this::use);
                    },
                    () -> later(this::use));
            return;
        }
        Key key = simulation.registerKey(Key.of("e/l"));
        ByteBuffer value = ByteBuffer.wrap(new byte[] {(byte) number, (byte) writes});
        caller.write(
                new Command.Fenced(LockWorkload.LOCK, fence, new Command.Put(key, value, Precondition.NONE, false)),
                outcome -> {
                    if (outcome instanceof Outcome.Written written) {
                        workload.checkFencedWrite(fence, written.revision());
                    } else {
                        simulation.count("write with a stale fence rejected");
                    }
                    later(this::use);
                },
                () -> later(this::use));
    }

    private void release(long lease) {
        caller.write(new LeaseCommand.Revoke(lease), outcome -> start(), this::start);
    }
}
