package io.balsa.storage.log;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects a heavy load of large entries. Such a load is limited by disk bandwidth, so it is slowed by the extra writes
 * that otherwise shorten a flush. Used only by the log's thread.
 */
final class BulkLoad {
    private static final int ENTRY_BYTES_MIN = 4 << 10;
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WINDOW_BYTES_MIN = 8 << 20;

    private final LongSupplier nanoClock;
    private long windowStartNanos;
    private long windowBytes;
    private long activeUntilNanos;

    BulkLoad(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.windowStartNanos = nanoClock.getAsLong();
        this.activeUntilNanos = windowStartNanos;
    }

    /** Records a write of {@code entries} entries with a total size of {@code bytes}. */
    void written(int entries, long bytes) {
        if (bytes < (long) ENTRY_BYTES_MIN * entries) {
            return;
        }
        long now = nanoClock.getAsLong();
        if (now - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = now;
            windowBytes = 0;
        }
        windowBytes += bytes;
        if (windowBytes >= WINDOW_BYTES_MIN) {
            activeUntilNanos = now + WINDOW_NANOS;
            windowStartNanos = now;
            windowBytes = 0;
        }
    }

    boolean isActive() {
        return nanoClock.getAsLong() - activeUntilNanos < 0;
    }
}
