package io.balsa.port.admission;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A token-bucket rate limiter that allows bursts of one second's worth of tokens. Spending can overdraw the bucket,
 * which then stays empty until the debt is repaid, but for at most three seconds. Thread-safe.
 */
final class TokenBucket {
    private static final long BURST_NANOS = 1_000_000_000;

    /** One large response must not lock its client out. A retry still fits into the Java client's default deadline. */
    private static final long DEBT_NANOS_MAX = 3 * BURST_NANOS;

    private final double nanosPerToken;
    /** The time at which the bucket's balance is zero. It is in the future while the bucket is overdrawn. */
    private final AtomicLong emptyAtNanos;

    /** Creates a full bucket. A rate of 0 means no limit. */
    TokenBucket(long perSecond, long nowNanos) {
        nanosPerToken = perSecond == 0 ? 0 : 1e9 / perSecond;
        emptyAtNanos = new AtomicLong(nowNanos - BURST_NANOS);
    }

    boolean isOverdrawn(long nowNanos) {
        return nanosPerToken > 0 && emptyAtNanos.get() - nowNanos > 0;
    }

    boolean isFull(long nowNanos) {
        return nowNanos - emptyAtNanos.get() >= BURST_NANOS;
    }

    void spend(long amount, long nowNanos) {
        if (nanosPerToken > 0 && amount > 0) {
            long nanos = (long) (amount * nanosPerToken);
            emptyAtNanos.updateAndGet(paid ->
                    nowNanos + Math.min(Math.max(paid - nowNanos, -BURST_NANOS) + nanos, DEBT_NANOS_MAX));
        }
    }
}
