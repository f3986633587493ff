package io.balsa.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * Polls a condition on the calling thread. Unlike Awaitility, it is also available to the tools, which run without test libraries.
 * An exception from the condition, or an interrupt, ends the wait with an {@link AssertionError}.
 */
public final class Wait {
    /** The limit of {@link #until(String, Callable)}. */
    public static final Duration DEFAULT_MAX = Duration.ofMinutes(2);

    private static final long PAUSE_MILLIS_MIN = 5;
    private static final long PAUSE_MILLIS_MAX = 50;

    private Wait() {}

    /** Waits for a condition, and throws {@link AssertionError} after {@link #DEFAULT_MAX}. */
    public static void until(String what, Callable<Boolean> condition) {
        until(what, DEFAULT_MAX, condition);
    }

    /** Waits for a condition, and throws {@link AssertionError} after the limit. */
    public static void until(String what, Duration limit, Callable<Boolean> condition) {
        if (!becomesTrue(limit, condition)) {
            throw new AssertionError("timed out waiting for: " + what);
        }
    }

    /** Returns whether the condition holds within the limit. A long wait polls less often, to leave the CPU to the servers. */
    public static boolean becomesTrue(Duration limit, Callable<Boolean> condition) {
        long start = System.nanoTime();
        try {
            while (!condition.call()) {
                Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                if (elapsed.compareTo(limit) > 0) {
                    return false;
                }
                Thread.sleep(Math.clamp(elapsed.toMillis() / 20, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }
}
