package io.balsa.client;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The time that a caller is willing to wait, counted from construction. Any duration is safe from overflow. Immutable. */
final class TimeLimit {
    /** Longer waits are cut to this, which leaves headroom for arithmetic in nanoseconds. */
    static final Duration FOREVER = Duration.ofDays(36_500);

    private final long beginNanos = System.nanoTime();
    private final Duration total;

    /** @param wait a negative one counts as zero */
    TimeLimit(Duration wait) {
        total = Objects.requireNonNull(wait, "wait is null").isNegative() ? Duration.ZERO : min(wait, FOREVER);
    }

    static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    Duration left() {
        return Duration.ofNanos(Math.max(0, total.toNanos() - (System.nanoTime() - beginNanos)));
    }

    boolean isOver() {
        return left().isZero();
    }

    /** Returns whether the future completed in time, in any way. Preserves the interrupt flag. */
    boolean awaitUninterruptibly(CompletableFuture<?> future) {
        boolean interrupted = false;
        while (!future.isDone() && !isOver()) {
            try {
                future.get(left().toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException deferred) {
                interrupted = true;
            } catch (ExecutionException | CancellationException | TimeoutException over) {
                break;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return future.isDone();
    }

    @Override
    public String toString() {
        return total.toMillis() + " ms";
    }
}
