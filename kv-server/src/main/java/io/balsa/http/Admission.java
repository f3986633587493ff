package io.balsa.http;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts what is in flight, over all event loops, and says when it is enough. Thread-safe. */
final class Admission {
    private static final int SMALL_BODY_BYTES = 4 << 10;

    private final int requestsMax;
    private final long bytesMax;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger renewals = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    Admission(int requestsMax, long bytesMax) {
        this.requestsMax = requestsMax;
        this.bytesMax = bytesMax;
    }

    /** One more request with {@code size} bytes of body. Throws {@link Refused}, having counted nothing. */
    void enter(long size) {
        int now = requests.incrementAndGet();
        if (now > requestsMax) {
            requests.decrementAndGet();
            throw new Refused(Problem.busy("too many requests are in flight", requestsMax, now));
        }
        try {
            // Small requests have a reserve, so that large uploads cannot keep a lock from being taken or renewed.
            grow(size, size <= SMALL_BODY_BYTES ? bytesMax + bytesMax / 16 : bytesMax);
        } catch (Refused tooMuch) {
            requests.decrementAndGet();
            throw tooMuch;
        }
    }

    /** {@code more} requests without a body of their own. Throws {@link Refused}, having counted nothing. */
    void enterMore(int more) {
        int now = requests.addAndGet(more);
        if (now > requestsMax) {
            requests.addAndGet(-more);
            throw new Refused(Problem.busy("too many requests are in flight", requestsMax, now));
        }
    }

    /** Like {@link #enterMore}, for batched lease renewals. They have a separate budget, which other batches cannot use up. */
    void enterRenewals(int count) {
        int now = renewals.addAndGet(count);
        if (now > requestsMax / 2) {
            leaveRenewals(count);
            throw new Refused(Problem.busy("too many lease renewals are in flight", requestsMax / 2, now));
        }
    }

    void leaveRenewals(int count) {
        renewals.addAndGet(-count);
    }

    /** More bytes of a body whose length was not announced. Throws {@link Refused}, having counted nothing. */
    void grow(long size) {
        grow(size, bytesMax);
    }

    private void grow(long size, long max) {
        long now = bytes.addAndGet(size);
        if (now > max && size > 0) {
            bytes.addAndGet(-size);
            throw new Refused(Problem.busy("too many bytes are in flight", bytesMax, now));
        }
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
