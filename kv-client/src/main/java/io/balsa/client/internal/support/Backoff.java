package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Computes the retry delays of an application's call or listener, by exponential backoff with jitter. */
public final class Backoff {
    /**
     * The first retry delay. It is short because followers redirect to a dead leader for only a few milliseconds. After
     * that, they queue writes until a new leader is elected.
     */
    private static final long FIRST_NANOS = Duration.ofMillis(5).toNanos();

    private static final long MAX_NANOS = Duration.ofMillis(500).toNanos();
    /**
     * The longest {@code Retry-After} delay that the client honors. The header counts whole seconds, and even one
     * second is far longer than an election takes.
     */
    private static final long RETRY_AFTER_MAX_NANOS = Duration.ofMillis(500).toNanos();

    private static final int DOUBLINGS_MAX = 10;

    private final long maxNanos;
    private int rounds;

    public Backoff() {
        this(MAX_NANOS);
    }

    public Backoff(long maxNanos) {
        this.maxNanos = maxNanos;
    }

    public long nextNanos(Duration retryAfter) {
        long own = Math.min(maxNanos, FIRST_NANOS << Math.min(rounds++, DOUBLINGS_MAX));
        long requested = Math.min(RETRY_AFTER_MAX_NANOS, retryAfter.toNanos());
        long nanos = Math.max(own, requested);
        return ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1);
    }
}
