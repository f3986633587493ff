package io.balsa.node.write;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides when the {@link LeaseClock} is held because the cluster cannot serve renewals: while the event loops of the
 * leader or of several followers lag, and while clients reconnect after an outage. Expiring leases then would only add
 * to the load.
 *
 * <p>Clients can cause lag, so holds draw on a budget. It refills so slowly that the expiry of a lease with a TTL of up
 * to ten minutes is delayed by at most 60 s. Used by the Raft thread, apart from the public methods.
 */
public final class LeaseHold {
    /** Outlasts the longest pause between the Java client's retries. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A shorter interruption is an ordinary election, which must not delay the replacement of a crashed holder. */
    private static final long OUTAGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    /** An event loop lags if a task waits this long for it. So does a request. */
    private static final long LAG_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long BUDGET_NANOS_MAX = TimeUnit.SECONDS.toNanos(40);

    /** The budget grows by one second for this many that count toward expiry. */
    private static final int REFILL_DIVISOR = 40;

    private final AtomicInteger openProbes = new AtomicInteger();
    private volatile List<Executor> eventLoops = List.of();
    private volatile boolean isLagging;
    private volatile boolean areFollowersLagging;
    private volatile long currentNanos;
    private volatile long totalNanos;
    private long budgetNanos = BUDGET_NANOS_MAX;
    private long probedAtNanos;
    private long lagsUntilNanos;
    private long servedAtNanos;
    private long holdUntilNanos;
    private boolean isNew;

    /** @param isNew whether this is the server's first start, which ends no outage */
    LeaseHold(long nowNanos, boolean isNew) {
        this.isNew = isNew;
        probedAtNanos = nowNanos;
        lagsUntilNanos = nowNanos;
        holdUntilNanos = nowNanos;
        servedAtNanos = nowNanos - OUTAGE_NANOS_MIN;
    }

    /** Sets the event loops that serve the client ports. */
    public void watch(List<Executor> loops) {
        eventLoops = loops;
    }

    /** Returns whether this server's event loops have lagged in the last second. Measured only while leases exist. */
    public boolean isLagging() {
        return isLagging;
    }

    /** Sets whether so many followers lag that this leader must hold the clock. */
    public void setFollowersLagging(boolean lagging) {
        areFollowersLagging = lagging;
    }

    /** Returns for how long the clock has been held without a break, or 0 if it runs. */
    public long currentMillis() {
        return TimeUnit.NANOSECONDS.toMillis(currentNanos);
    }

    public double totalSeconds() {
        return totalNanos / 1e9;
    }

    /** Notes that this server has a leader. A follower may have been down alone, so only a leader assumes an outage. */
    void serving(long nowNanos, boolean isLeader) {
        if (!isLeader) {
            cancel(nowNanos);
        } else if (!isNew && nowNanos - servedAtNanos >= OUTAGE_NANOS_MIN) {
            holdUntilNanos = nowNanos + RECONNECT_NANOS;
        }
        isNew = false;
        servedAtNanos = nowNanos;
    }

    /** Measures the lag of this server's event loops, in any role. */
    void probe(long nowNanos, boolean hasLeases) {
        if (hasLeases && lags(nowNanos)) {
            // Lasts until the next probe can show whether the loops still lag.
            lagsUntilNanos = nowNanos + 2 * LAG_NANOS_MIN;
        }
        boolean lagging = lagsUntilNanos - nowNanos > 0;
        if (lagging != isLagging) { // Avoids a volatile write in each iteration of the Raft loop.
            isLagging = lagging;
        }
    }

    /** Returns the part of the elapsed time that counts toward expiry. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the Raft thread writes.
    long discount(long nowNanos, long elapsedNanos) {
        boolean isNeeded = isLagging || areFollowersLagging || holdUntilNanos - nowNanos > 0;
        if (!isNeeded || budgetNanos < elapsedNanos) {
            budgetNanos = Math.min(BUDGET_NANOS_MAX, budgetNanos + elapsedNanos / REFILL_DIVISOR);
            release();
            return elapsedNanos;
        }
        budgetNanos -= elapsedNanos;
        currentNanos += elapsedNanos;
        totalNanos += elapsedNanos;
        return 0;
    }

    /**
     * Charges the leader's holds to this follower's budget too, so that a change of leader does not renew it.
     *
     * @param countedNanos how far the lease clock has advanced during the elapsed time
     * @param hasLeases false renews the budget, because the last lease's final second is never replicated, which would
     *     look like a hold
     */
    void follow(long elapsedNanos, long countedNanos, boolean hasLeases) {
        long left = budgetNanos - elapsedNanos + countedNanos + countedNanos / REFILL_DIVISOR;
        budgetNanos = hasLeases ? Math.clamp(left, 0, BUDGET_NANOS_MAX) : BUDGET_NANOS_MAX;
    }

    /** Stops waiting for reconnections, because no client has a lease, or another server serves them. */
    void cancel(long nowNanos) {
        holdUntilNanos = nowNanos;
    }

    /** Notes that nothing is held. */
    void release() {
        currentNanos = 0;
    }

    private boolean lags(long nowNanos) {
        if (nowNanos - probedAtNanos < LAG_NANOS_MIN) {
            return false;
        }
        if (openProbes.get() > 0) {
            return true;
        }
        probedAtNanos = nowNanos;
        for (Executor loop : eventLoops) {
            openProbes.incrementAndGet();
            loop.execute(openProbes::decrementAndGet);
        }
        return false;
    }
}
