package io.balsa.clientsim;

import io.balsa.client.ManualClock;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The time of the clients, the network and the leases. It runs ahead while they are idle, and waits while a server works on a
 * request, so a slow machine causes few timeouts. Only the scenario's thread advances it.
 */
final class SimulatedTime {
    private static final Duration TICK = Duration.ofMillis(25);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(300);

    /** How long a tick waits for the servers. */
    private static final Duration BUSY_MAX = Duration.ofMillis(100);

    /** The same without a quorum, when the servers keep requests waiting for longer than is worth simulating. */
    private static final Duration STALLED_MAX = Duration.ofMillis(2);

    final ManualClock clock = new ManualClock();
    boolean areServersStalled;
    private final BooleanSupplier isBusy;
    private final BooleanSupplier awaitsRealTimeout;
    private final LeaseTime leaseTime;

    /** Creates a time that runs no faster than real time while a client {@code awaitsRealTimeout}. */
    SimulatedTime(BooleanSupplier isBusy, BooleanSupplier awaitsRealTimeout, LeaseTime leaseTime) {
        this.isBusy = isBusy;
        this.awaitsRealTimeout = awaitsRealTimeout;
        this.leaseTime = leaseTime;
    }

    long millis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    void tick() {
        TimeLimit wait = new TimeLimit(areServersStalled ? STALLED_MAX : BUSY_MAX);
        TimeLimit realTick = new TimeLimit(TICK);
        do {
            LockSupport.parkNanos(POLL_NANOS);
        } while ((isBusy.getAsBoolean() && !wait.isExpired())
                || (awaitsRealTimeout.getAsBoolean() && !realTick.isExpired()));
        clock.advance(TICK);
        if (millis() % LeaseTime.STEP_MILLIS == 0) {
            leaseTime.step();
        }
    }

    void run(long duration) {
        long end = millis() + duration;
        while (millis() < end) {
            tick();
        }
    }

    /** Returns whether the condition became true before both a simulated minute and ten real seconds had passed. */
    boolean runUntil(BooleanSupplier condition) {
        long end = millis() + 60_000;
        TimeLimit real = new TimeLimit(Duration.ofSeconds(10));
        while (!condition.getAsBoolean()) {
            if (millis() > end && real.isExpired()) {
                return false;
            }
            tick();
        }
        return true;
    }

    /** Returns whether the condition became true within the duration. It may be costly, so it is checked twice a second. */
    boolean runUntil(BooleanSupplier condition, long duration) {
        long end = millis() + duration;
        while (!condition.getAsBoolean()) {
            if (millis() >= end) {
                return false;
            }
            run(500);
        }
        return true;
    }

    /** Blocks a thread other than the scenario's. */
    void pause(long duration) throws InterruptedException {
        CountDownLatch due = new CountDownLatch(1);
        clock.arm(Duration.ofMillis(duration), due::countDown);
        due.await();
    }
}
