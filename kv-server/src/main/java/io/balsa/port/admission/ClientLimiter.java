package io.balsa.port.admission;

/** Enforces the connection and rate limits of one client address. Thread-safe. */
final class ClientLimiter {
    final String address;
    private final ClientLimits limits;
    final boolean isRateLimited;
    private final TokenBucket requests;
    private final TokenBucket bytes;
    /** The client's open connections, maintained by {@link ClientLimiters}. */
    int connections;
    /** Those of them that count toward the limit. */
    int admitted;

    ClientLimiter(String address, ClientLimits limits) {
        this.address = address;
        this.limits = limits;
        this.isRateLimited = limits.requestsPerSecondMax() > 0 || limits.bytesPerSecondMax() > 0;
        long now = System.nanoTime();
        this.requests = new TokenBucket(limits.requestsPerSecondMax(), now);
        this.bytes = new TokenBucket(limits.bytesPerSecondMax(), now);
    }

    /** Returns whether a new limiter would allow no more than this one. */
    boolean isRefilled(long nowNanos) {
        return requests.isFull(nowNanos) && bytes.isFull(nowNanos);
    }

    /** Counts a new request against the rate limits, or throws {@link OverloadException} and counts nothing. */
    void countRequest() {
        if (!isRateLimited) {
            return;
        }
        long nowNanos = System.nanoTime();
        if (requests.isOverdrawn(nowNanos)) {
            throw tooFast("requests", limits.requestsPerSecondMax());
        }
        if (bytes.isOverdrawn(nowNanos)) {
            throw tooFast("bytes", limits.bytesPerSecondMax());
        }
        requests.spend(1, nowNanos);
    }

    private OverloadException tooFast(String what, long limit) {
        return OverloadException.rateLimited(
                "client " + address + " exceeded the rate limit of " + limit + " " + what + " per second", limit);
    }

    /** Counts the additional operations of an admitted batch against the request rate. */
    void countMoreRequests(int more) {
        if (isRateLimited) {
            requests.spend(more, System.nanoTime());
        }
    }

    /** Counts bytes received from or sent to the client against its bandwidth limit. */
    void countBytes(long size) {
        if (isRateLimited) {
            bytes.spend(size, System.nanoTime());
        }
    }
}
