package io.balsa.client.internal.call;

import io.balsa.client.internal.net.HttpTransport;
import java.time.Duration;

/** How long an {@link Invocation} waits for an attempt, and what it does with one that is late. */
enum AttemptPolicy {
    /** An attempt is late after half of the call's remaining time. */
    ORDINARY,
    /** An attempt is late after half of the deadline, so there is no third. Nobody waits, and the work is repeated anyway. */
    BACKGROUND,
    /** Like {@link #ORDINARY}, but the response waits for an event, so its time says nothing about the server. */
    LONG_POLL,
    /** Like {@link #ORDINARY}, up to a limit, because the lease is lost unless another server responds in time. */
    RENEWAL,

    /**
     * A renewal that is late much sooner. A single address may be a balancer, where only several short attempts get past a
     * server that hangs. And a long poll has only the renewals to show that its server hangs.
     */
    PROBING_RENEWAL;

    /** The first overdue attempt may be at a hung leader, and the second at its slow successor. */
    private static final int OVERDUE_MAX = 2;

    /** Leaves time to confirm all leases within five seconds of a recovery. */
    private static final long RENEWAL_NANOS_MAX = Duration.ofMillis(3_500).toNanos();

    private static final long PROBING_NANOS_MAX = Duration.ofMillis(750).toNanos();

    /** Returns when an attempt is late. That is never before {@link #expectedNanos}. */
    long timeoutNanos(long deadlineNanos, long leftNanos, long responseNanos) {
        long nanos = switch (this) {
            case ORDINARY, LONG_POLL -> leftNanos / 2;
            case BACKGROUND -> deadlineNanos / 2;
            case RENEWAL -> Math.min(Math.max(leftNanos / 2, deadlineNanos / 3), RENEWAL_NANOS_MAX);

            case PROBING_RENEWAL -> Math.min(leftNanos / 4, PROBING_NANOS_MAX);
        };
        return Math.max(nanos, expectedNanos(deadlineNanos, responseNanos));
    }

    /** Returns how long an attempt may take after a response that took this long. A renewal keeps time for a second one. */
    long expectedNanos(long deadlineNanos, long responseNanos) {
        long nanos = responseNanos * 3 / 2;
        return this == RENEWAL || this == PROBING_RENEWAL ? Math.min(nanos, deadlineNanos / 3 * 2) : nanos;
    }

    /** Returns whether an attempt that is late gets more time if a retry would only compete with it. */
    boolean mayExtendTimeout() {
        return this == ORDINARY || this == BACKGROUND || this == LONG_POLL;
    }

    /** Returns how many attempts that are late may stay open. */
    int overdueMax(HttpTransport.Transfer transfer) {
        return !mayExtendTimeout() || transfer == HttpTransport.Transfer.LARGE ? 1 : OVERDUE_MAX;
    }
}
