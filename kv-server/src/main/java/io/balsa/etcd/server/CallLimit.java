package io.balsa.etcd.server;

import java.util.concurrent.atomic.AtomicInteger;

/** Bounds the open calls of all connections, since even an idle one occupies heap. Streams may take half. Thread-safe. */
final class CallLimit {
    private static final int CALLS_MAX = 40_000;
    private static final int BYTES_PER_CALL = 8 << 10;

    private final int max;
    private final AtomicInteger open = new AtomicInteger();

    /** Scales with {@code budgetBytes}, the response memory, which is half of the heap by default. */
    CallLimit(long budgetBytes) {
        max = (int) Math.min(CALLS_MAX, budgetBytes / BYTES_PER_CALL);
    }

    /** Counts a call, or returns false if there are too many. */
    boolean tryEnter(boolean longLived) {
        if (open.incrementAndGet() <= (longLived ? max / 2 : max)) {
            return true;
        }
        leave();
        return false;
    }

    void leave() {
        open.decrementAndGet();
    }

    int open() {
        return open.get();
    }
}
