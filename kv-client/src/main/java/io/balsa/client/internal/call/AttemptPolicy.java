package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.RetryPacer;
import java.time.Duration;

/** How long an {@link Invocation} waits for an attempt, and what it does with one that has timed out. */
enum AttemptPolicy {
    /** An attempt gets half of the call's remaining time, and more while a retry would not help. */
    ORDINARY,
    /** Like {@link #ORDINARY}, but the response time also sets the timeouts of the new lease's renewals. */
    GRANT,
    /** The {@link RetryPacer} sets a short timeout, because the lease is lost unless another server responds in time. */
    RENEWAL;

    /** The first overdue attempt may be at a hung leader, and the second at its slow successor. */
    private static final int OVERDUE_MAX = 2;

    static AttemptPolicy of(Operation<?> operation) {
        return operation.isRenewal() ? RENEWAL : operation.grantsLease() ? GRANT : ORDINARY;
    }

    /** Returns the timeout of an attempt at {@code server}, for a call that has {@code leftNanos} until its deadline. */
    long timeoutNanos(Endpoint server, Duration deadline, long leftNanos, Endpoints endpoints, RetryPacer pacer) {
        if (this != RENEWAL) {
            return leftNanos / 2;
        }
        long deadlineNanos = deadline.toNanos();
        // A single address may be a balancer, where only many short attempts get past a server that hangs.
        return endpoints.hasSeveral()
                ? pacer.timeoutNanos(server, pacer.ageNanos(deadlineNanos - leftNanos), deadlineNanos)
                : pacer.timeoutNanos(server, 0, leftNanos);
    }

    /** Returns whether an attempt that has timed out gets more time if a retry would only compete with it. */
    boolean mayExtendTimeout() {
        return this != RENEWAL;
    }

    /** Returns whether an attempt that has timed out stays open while it is still connecting. */
    boolean keepsConnecting() {
        return this != RENEWAL;
    }

    /** Returns how many attempts that have timed out may stay open. */
    int overdueMax(HttpTransport.Transfer transfer) {
        return this == RENEWAL || transfer == HttpTransport.Transfer.LARGE ? 1 : OVERDUE_MAX;
    }

    /** Returns whether the {@link RetryPacer} must learn how long each response took. */
    boolean reportsResponseTime() {
        return this != ORDINARY;
    }
}
