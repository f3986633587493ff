package io.balsa.admission;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A token-bucket rate limiter. What a quiet second has saved may be spent at once, and whatever is begun may be
 * finished: the client then waits until that is paid for. Thread-safe.
 */
final class TokenBucket {
    private static final long SAVED_NANOS_MAX = 1_000_000_000;

    private final double nanosEach;
    /** Until when all that was spent is paid for. */
    private final AtomicLong paidAt;

    /** @param perSecond 0: no limit */
    TokenBucket(long perSecond, long nowNanos) {
        nanosEach = perSecond == 0 ? 0 : 1e9 / perSecond;
        paidAt = new AtomicLong(nowNanos - SAVED_NANOS_MAX);
    }

    boolean isSpent(long nowNanos) {
        return nanosEach > 0 && paidAt.get() - nowNanos > 0;
    }

    void spend(long amount, long nowNanos) {
        if (nanosEach > 0 && amount > 0) {
            long nanos = (long) (amount * nanosEach);
            paidAt.updateAndGet(paid -> Math.max(paid - nowNanos, -SAVED_NANOS_MAX) + nowNanos + nanos);
        }
    }
}
