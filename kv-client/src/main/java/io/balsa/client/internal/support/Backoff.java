package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Computes retry delays by exponential backoff with jitter. */
public final class Backoff {
    /** When a leader dies the others send its clients to it for some milliseconds more; then they keep a write until there is another. */
    private static final long FIRST_NANOS = Duration.ofMillis(5).toNanos();

    private static final long LAST_NANOS = Duration.ofMillis(500).toNanos();
    /** A whole second, the least that Retry-After can say, is long beside an election. */
    private static final long SERVER_WISH_MAX_NANOS = Duration.ofMillis(500).toNanos();

    private static final int DOUBLINGS_MAX = 10;

    private final long lastNanos;
    private int rounds;

    public Backoff() {
        this(LAST_NANOS);
    }

    /**
     * Creates a backoff with a custom maximum.
     *
     * @param lastNanos the longest wait
     */
    public Backoff(long lastNanos) {
        this.lastNanos = lastNanos;
    }

    /** Returns the default backoff, with no pause longer than {@code nanos}. */
    public static Backoff atMost(long nanos) {
        return new Backoff(Math.min(LAST_NANOS, nanos));
    }

    public long nextNanos(Duration serverWish) {
        long own = Math.min(lastNanos, FIRST_NANOS << Math.min(rounds++, DOUBLINGS_MAX));
        long wish = Math.min(SERVER_WISH_MAX_NANOS, serverWish.toNanos());
        long nanos = Math.max(own, wish);
        return ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1);
    }
}
