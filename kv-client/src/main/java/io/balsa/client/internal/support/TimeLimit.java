package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The time that a caller is willing to wait, counted from construction. Immutable and safe from overflow. */
public final class TimeLimit {
    /** The maximum time limit, which leaves headroom for arithmetic in nanoseconds. */
    public static final Duration FOREVER = Duration.ofDays(36_500);

    private final LongSupplier nanoTime;
    private final long beginNanos;
    private final Duration total;

    /** Starts a limit in real time. A negative duration counts as zero. */
    public TimeLimit(Duration wait) {
        this(wait, System::nanoTime);
    }

    public TimeLimit(Duration wait, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        beginNanos = nanoTime.getAsLong();
        total = Objects.requireNonNull(wait, "wait is null").isNegative() ? Duration.ZERO : min(wait, FOREVER);
    }

    public static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    public Duration left() {
        return Duration.ofNanos(Math.max(0, total.toNanos() - (nanoTime.getAsLong() - beginNanos)));
    }

    public boolean isExpired() {
        return left().isZero();
    }

    /** Waits for the future within this limit, and returns whether it is done. Preserves the interrupt flag. */
    public boolean awaitUninterruptibly(CompletableFuture<?> future) {
        CountDownLatch done = new CountDownLatch(1);
        var _ = future.whenComplete((result, failure) -> done.countDown());
        boolean interrupted = false;
        while (!future.isDone() && !isExpired()) {
            try {
                boolean unusedToo = done.await(left().toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException deferred) {
                interrupted = true;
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
