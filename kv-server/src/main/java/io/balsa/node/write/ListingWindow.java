package io.balsa.node.write;

import io.balsa.node.Timeouts;

/**
 * Keeps the log's batches small while a client reads history in large pages. Each page waits for the batches ahead of it,
 * at the leader and at the followers that confirm the read, but not for writes that are still queued. Used only by the
 * Raft thread.
 */
public final class ListingWindow {
    private static final long UNAPPLIED_BYTES_MAX = 256 << 10;

    /** Always admitted, because the limit alone would starve the writers on a slow network or disk. */
    private static final long TICK_BYTES_MIN = 32 << 10;

    private static final long LARGE_READ_WORK = 1 << 20;

    /** Covers the time that a client needs to receive a page, and to request the next one. */
    private static final int DURATION_TICKS = 200 / Timeouts.TICK_MILLIS;

    private int remainingTicks;
    private long allowedBytes;

    ListingWindow() {}

    /** Reports the work that one loop iteration has spent on history reads. */
    public void historyRead(long work) {
        if (work >= LARGE_READ_WORK) {
            remainingTicks = DURATION_TICKS;
        }
    }

    void advance(int ticks) {
        remainingTicks = Math.max(0, remainingTicks - ticks);
        allowedBytes = TICK_BYTES_MIN;
    }

    void admitted(long bytes) {
        allowedBytes -= bytes;
    }

    boolean hasCapacity(long unappliedBytes) {
        return remainingTicks == 0 || allowedBytes > 0 || unappliedBytes < UNAPPLIED_BYTES_MAX;
    }
}
