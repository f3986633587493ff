package io.balsa.lockhistory;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The most recent holds of one lock. Not thread-safe. */
final class Timeline {
    private static final int OVERHEAD_BYTES = 208;
    private static final long LONG_HOLD_MILLIS = 60_000;

    /** Newest first. */
    private final ArrayDeque<Hold> holds = new ArrayDeque<>(1);

    private long completeSinceMillis;
    private long changedMillis;
    private int heapBytes;
    private boolean hadNotableHold;

    Timeline(Key name, long completeSinceMillis) {
        this.completeSinceMillis = completeSinceMillis;
        this.heapBytes = OVERHEAD_BYTES + name.length();
    }

    /** Returns the hold that has not ended, or null. */
    @Nullable
    Hold current() {
        Hold newest = holds.peekFirst();
        return newest != null && newest.end() == null ? newest : null;
    }

    /** Adds a hold, in place of the current one if there is one. */
    void put(Hold hold, long nowMillis) {
        if (current() != null) {
            heapBytes -= holds.removeFirst().heapBytes();
        } else if (holds.size() == LockHistory.HOLDS_PER_LOCK_MAX) {
            Hold dropped = holds.removeLast();
            heapBytes -= dropped.heapBytes();
            completeSinceMillis = Math.max(
                    completeSinceMillis, dropped.endMillis() == Hold.UNKNOWN ? nowMillis : dropped.endMillis());
        }
        holds.addFirst(hold);
        heapBytes += hold.heapBytes();
        changedMillis = nowMillis;
        hadNotableHold |= hold.end() == LeaseEnd.Reason.EXPIRED
                || hold.end() == LeaseEnd.Reason.REVOKED
                || (hold.startMillis() != Hold.UNKNOWN && hold.endMillis() - hold.startMillis() >= LONG_HOLD_MILLIS);
    }

    /** Returns whether the lock is held, was held for long, or was lost: an operator is then likely to ask about it. */
    boolean isNotable() {
        return hadNotableHold || current() != null;
    }

    long changedMillis() {
        return changedMillis;
    }

    int heapBytes() {
        return heapBytes;
    }

    LockHistory.View view() {
        return new LockHistory.View(List.copyOf(holds), completeSinceMillis);
    }
}
