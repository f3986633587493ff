package io.balsa.report.elections;

/** The end times and durations of recent pauses. Thread-safe. */
public final class PauseHistory {
    private static final int CAPACITY = 64;

    private final long[] endedAtNanos = new long[CAPACITY];
    private final long[] nanos = new long[CAPACITY];
    private long count;

    /** Records a pause of {@code durationNanos} nanoseconds that ended at {@code endedAt} on the monotonic clock. */
    public synchronized void add(long endedAt, long durationNanos) {
        int slot = (int) (count++ % CAPACITY);
        endedAtNanos[slot] = endedAt;
        nanos[slot] = durationNanos;
    }

    /** Returns the longest pause that ended at or after {@code since}, in nanoseconds, or 0 if there is none. */
    public synchronized long longestSince(long since) {
        long longest = 0;
        for (int slot = 0; slot < Math.min(count, CAPACITY); slot++) {
            if (endedAtNanos[slot] - since >= 0) {
                longest = Math.max(longest, nanos[slot]);
            }
        }
        return longest;
    }
}
