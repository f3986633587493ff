package io.balsa.port.admission;

import java.util.concurrent.TimeUnit;

/**
 * Computes how much of a TTL a response can promise. The TTL starts when the leader logs the grant or renewal, which
 * may be as early as the request's arrival. A delay below half a second counts as rounding.
 */
public final class RemainingTtl {
    private static final long ROUNDING_MILLIS = 500;

    private RemainingTtl() {}

    public static boolean isDelayed(long requestNanos) {
        return delayMillis(requestNanos) >= ROUNDING_MILLIS;
    }

    public static long millis(long ttlMillis, long requestNanos) {
        return isDelayed(requestNanos) ? Math.max(0, ttlMillis - delayMillis(requestNanos)) : ttlMillis;
    }

    public static long seconds(long ttlMillis, long requestNanos) {
        return TimeUnit.MILLISECONDS.toSeconds(millis(ttlMillis, requestNanos) + ROUNDING_MILLIS);
    }

    private static long delayMillis(long requestNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - requestNanos);
    }
}
