package io.balsa.admission;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the requests in flight and their memory, over all event loops of both ports. Thread-safe. */
final class Admission {
    private static final int SMALL_BODY_BYTES = 4 << 10;
    /** A small request with the objects that it is parsed into. */
    private static final int SMALL_REQUEST_BYTES = 16 << 10;

    private static final String SPREAD_LOAD = "spread the clients over all servers, or set --client-requests-per-s";
    private static final String LIMIT_UPLOADS = "send fewer large requests at once, or set --client-mb-per-s";

    private final int requestsMax;
    private final long bytesMax;
    private final RefusalLog refusals;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger renewals = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    Admission(int requestsMax, long bytesMax, RefusalLog refusals) {
        this.refusals = refusals;
        this.requestsMax = requestsMax;
        this.bytesMax = bytesMax;
    }

    /** One more request with {@code size} bytes of body. Throws {@link OverloadException}, having counted nothing. */
    void enter(long size) {
        int now = requests.incrementAndGet();
        if (now > requestsMax) {
            requests.decrementAndGet();
            throw overload("too many requests are in flight", requestsMax, now, SPREAD_LOAD);
        }
        try {
            grow(size, size <= SMALL_BODY_BYTES ? reserveBytesMax() : bytesMax);
        } catch (OverloadException tooMuch) {
            requests.decrementAndGet();
            throw tooMuch;
        }
    }

    /** {@code more} requests without a body of their own. Throws {@link OverloadException}, having counted nothing. */
    void enterMore(int more) {
        int now = requests.addAndGet(more);
        if (now > requestsMax) {
            requests.addAndGet(-more);
            throw overload("too many requests are in flight", requestsMax, now, SPREAD_LOAD);
        }
    }

    /** Like {@link #enterMore}, for batched lease renewals. They have a separate budget, which other batches cannot use up. */
    void enterRenewals(int count) {
        int now = renewals.addAndGet(count);
        if (now > requestsMax / 2) {
            leaveRenewals(count);
            throw overload("too many lease renewals are in flight", requestsMax / 2, now, SPREAD_LOAD);
        }
    }

    void leaveRenewals(int count) {
        renewals.addAndGet(-count);
    }

    /** Small requests have a reserve, so that large uploads cannot keep a lock from being taken or renewed. */
    private long reserveBytesMax() {
        return bytesMax + bytesMax / 16;
    }

    /** Adds to a request that has {@code held} bytes. Throws {@link OverloadException}, having counted nothing. */
    void addBytes(long held, long size) {
        grow(size, held + size <= SMALL_REQUEST_BYTES ? reserveBytesMax() : bytesMax);
    }

    /** Like {@link #addBytes}, for the requests that wait in a stream. They may be renewals, and get half of the reserve. */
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

    /** {@code count} requests with {@code size} bytes in all have been answered. */
    void leave(int count, long size) {
        requests.addAndGet(-count);
        bytes.addAndGet(-size);
    }

    /** Whether there is room for one more request without a body. */
    boolean hasRoom() {
        return requests.get() < requestsMax && bytes.get() <= bytesMax;
    }

    int requests() {
        return requests.get();
    }

    long bytes() {
        return bytes.get();
    }
}
