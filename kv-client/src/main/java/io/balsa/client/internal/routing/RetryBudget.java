package io.balsa.client.internal.routing;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the requests that a client sends only because a response is late: second attempts and probes. Prompt responses
 * refill it quickly, so it runs out only while the servers are slow, when more requests would make them slower. Thread-safe.
 */
public final class RetryBudget {
    /** Enough for a holder's renewal to get past a hung server behind a load balancer. */
    private static final int REQUESTS_MAX = 6;

    /** The time that pays for one request. It is also the rate at which a client retries in an outage. */
    private static final long REQUEST_NANOS = Duration.ofSeconds(3).toNanos();

    /** The calls that are late together count as one request, because they share a cause, and usually a batch. */
    private static final long GROUP_NANOS = Duration.ofMillis(100).toNanos();

    private static final long PROMPT_NANOS_MAX = Duration.ofMillis(750).toNanos();

    private final LongSupplier nanoTime;

    /** When the budget will be full again. Changed under the lock. */
    private volatile long fullAtNanos;

    /** Guarded by this. */
    private long groupEndNanos;

    RetryBudget(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.fullAtNanos = nanoTime.getAsLong();
        this.groupEndNanos = fullAtNanos;
    }

    /** Returns whether a further request may be sent now, and counts it if so. */
    public boolean take() {
        return takeUpTo(REQUESTS_MAX);
    }

    /** Like {@link #take}, for a caller that asks so often that it would leave nothing for the others. */
    public boolean takeSpare() {
        return takeUpTo(REQUESTS_MAX - 2);
    }

    private synchronized boolean takeUpTo(int requests) {
        long now = nanoTime.getAsLong();
        if (now - groupEndNanos < 0) {
            return true;
        }
        long spentNanos = Math.max(0, fullAtNanos - now) + REQUEST_NANOS;
        if (spentNanos > requests * REQUEST_NANOS) {
            return false;
        }
        fullAtNanos = now + spentNanos;
        groupEndNanos = now + GROUP_NANOS;
        return true;
    }

    /** Records a response. Two prompt ones pay for a request, as a gateway with one hung server of three needs it. */
    void responded(long tookNanos, long nowNanos) {
        if (tookNanos < PROMPT_NANOS_MAX && fullAtNanos - nowNanos > 0) {
            synchronized (this) {
                fullAtNanos -= REQUEST_NANOS / 2;
            }
        }
    }
}
