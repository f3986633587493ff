package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for conditions that other threads bring about. */
public final class Await {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Planted-bug runs lower this timeout, because they expect tests to fail. */
    private static final int SECONDS_MAX = Integer.getInteger("balsa.await.seconds", 30);

    private Await() {}

    public static void until(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - end)
                    .as("nanoseconds past the timeout")
                    .isNegative();
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Sleeps for 400 ms, before a test asserts that something did not happen. */
    public static void gracePeriod() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(400);
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
