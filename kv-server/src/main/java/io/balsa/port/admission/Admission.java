package io.balsa.port.admission;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the requests in flight and their memory, across the HTTP and etcd ports. Thread-safe. */
final class Admission {
    private static final int SMALL_BODY_BYTES = 4 << 10;
    /**
     * The maximum size of a request, including its parsed objects, that may use the memory reserved for small requests.
     */
    private static final int SMALL_REQUEST_BYTES = 16 << 10;

    private static final String SPREAD_LOAD = "spread the clients over all servers, or set --client-requests-per-s";
    private static final String LIMIT_UPLOADS = "send fewer large requests at once, or set --client-mb-per-s";

    private final int requestsMax;
    private final long bytesMax;
    private final RefusalLog refusals;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    Admission(int requestsMax, long bytesMax, RefusalLog refusals) {
        this.refusals = refusals;
        this.requestsMax = requestsMax;
        this.bytesMax = bytesMax;
    }

    /** Admits a request with a body of {@code size} bytes, or throws {@link OverloadException} and counts nothing. */
    void enter(long size, boolean mayRenew) {
        enterMore(1, mayRenew);
        try {
            grow(size, size <= SMALL_BODY_BYTES ? reserveBytesMax() : bytesMax);
        } catch (OverloadException tooMuch) {
            requests.decrementAndGet();
            throw tooMuch;
        }
    }

    /**
     * Admits {@code more} operations, or throws {@link OverloadException} and counts nothing. Lease renewals may exceed
     * the limit by half, so other requests are rejected first.
     */
    void enterMore(int more, boolean mayRenew) {
        long limit = mayRenew ? requestsMax + requestsMax / 2L : requestsMax;
        int now = requests.addAndGet(more);
        if (now > limit) {
            requests.addAndGet(-more);
            throw overload("too many requests are in flight", limit, now, SPREAD_LOAD);
        }
    }

    /**
     * Returns the memory limit for small requests. It includes a reserve, so that large uploads cannot block lock
     * acquisitions or lease renewals.
     */
    private long reserveBytesMax() {
        return bytesMax + bytesMax / 16;
    }

    /**
     * Adds {@code size} bytes to a request that already holds {@code held}, or throws {@link OverloadException} and
     * counts nothing.
     */
    void addBytes(long held, long size) {
        grow(size, held + size <= SMALL_REQUEST_BYTES ? reserveBytesMax() : bytesMax);
    }

    /**
     * Counts a gRPC stream's buffered requests against the request memory. Because they may be lease renewals, they may
     * also use half of the memory that is reserved for small requests.
     */
    void addBacklog(long size) {
        grow(size, (bytesMax + reserveBytesMax()) / 2);
    }

    private void grow(long size, long max) {
        long now = bytes.addAndGet(size);
        if (now > max && size > 0) {
            bytes.addAndGet(-size);
            throw overload("too many bytes are in flight", bytesMax, now, LIMIT_UPLOADS);
        }
    }

    private OverloadException overload(String reason, long limit, long actual, String remedy) {
        refusals.warn("rejected a request because " + reason, remedy);
        return new OverloadException(reason, limit, actual);
    }

    /** Releases {@code count} completed requests with a total of {@code size} bytes. */
    void leave(int count, long size) {
        requests.addAndGet(-count);
        bytes.addAndGet(-size);
    }

    int requests() {
        return requests.get();
    }

    long bytes() {
        return bytes.get();
    }
}
