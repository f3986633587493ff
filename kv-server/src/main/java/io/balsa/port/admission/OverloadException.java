package io.balsa.port.admission;

/** Rejects a request because a budget or a rate limit is used up. Nothing has been applied. It has no stack trace. */
public final class OverloadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * How long a rate limit rejection is delayed. Without the delay, a client that retries immediately would cost as
     * much as if it were served.
     */
    private static final long RATE_LIMIT_DELAY_MILLIS = 1_000;

    private static final long RATE_LIMITED = -1;

    private final long limit;
    private final long actual;

    OverloadException(String reason, long limit, long actual) {
        super(reason, null, false, false);
        this.limit = limit;
        this.actual = actual;
    }

    static OverloadException rateLimited(String reason, long limit) {
        return new OverloadException(reason, limit, RATE_LIMITED);
    }

    public long limit() {
        return limit;
    }

    /** Returns the requested amount that exceeded the budget, or a negative number if a rate limit was exceeded. */
    public long actual() {
        return actual;
    }

    /** Returns how long the port waits before it sends the rejection. */
    public long delayMillis() {
        return actual == RATE_LIMITED ? RATE_LIMIT_DELAY_MILLIS : 0;
    }
}
