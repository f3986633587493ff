package io.balsa.server.auth;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Follows the wall clock, but accepts a forward jump only after it has lasted for {@link #GRACE_MILLIS} on the
 * monotonic clock. To that end, it adds the smallest recent offset between the two clocks to the monotonic time. Not
 * thread-safe.
 */
final class SteadyClock {
    static final long GRACE_MILLIS = 10 * 60_000;

    /** A difference between the clocks, and the monotonic time until which it may have held. */
    private record Offset(long millis, long untilMillis) {}

    /** The candidates for the smallest offset in the grace period, oldest and smallest first. */
    private final Deque<Offset> offsets = new ArrayDeque<>();

    private long lastOffsetMillis = Long.MAX_VALUE;

    /** Records a reading of both clocks, and returns the steady time since the epoch. */
    long advance(long epochMillis, long monotonicMillis) {
        while (!offsets.isEmpty() && offsets.getLast().millis() >= lastOffsetMillis) {
            offsets.removeLast();
        }
        offsets.addLast(new Offset(lastOffsetMillis, monotonicMillis));
        while (monotonicMillis - offsets.getFirst().untilMillis() >= GRACE_MILLIS) {
            offsets.removeFirst();
        }
        lastOffsetMillis = epochMillis - monotonicMillis;
        return monotonicMillis + Math.min(lastOffsetMillis, offsets.getFirst().millis());
    }
}
