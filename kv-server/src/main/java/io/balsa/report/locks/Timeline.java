package io.balsa.report.locks;

import io.balsa.kv.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The most recent holds of one lock. Not thread-safe. */
final class Timeline {
    private static final int OVERHEAD_BYTES = 208;

    /** Newest first. */
    private final ArrayDeque<Hold> holds = new ArrayDeque<>(1);

    private long completeSinceMillis;
    private long changedMillis;
    private int heapBytes;
    private boolean hadNotableHold;
    private boolean mayBeOutdated;

    Timeline(Key name, long completeSinceMillis) {
        this.completeSinceMillis = completeSinceMillis;
        this.heapBytes = OVERHEAD_BYTES + name.length();
    }

    /** Returns the hold that has not ended, or null. */
    @Nullable
    Hold current() {
        Hold newest = holds.peekFirst();
        return newest != null && newest.state() == Hold.State.HELD ? newest : null;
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
        hadNotableHold |= hold.isNotable();
        mayBeOutdated = false;
    }

    /** Returns whether the hold with this fencing token is known to have ended, so that its events are replayed ones. */
    boolean isPast(long fence) {
        Hold newest = holds.peekFirst();
        return newest != null && (fence < newest.fence() || (fence == newest.fence() && current() == null));
    }

    /** Notes that holds may have begun or ended unseen until now. */
    void markGap(long nowMillis) {
        completeSinceMillis = nowMillis;
        mayBeOutdated = true;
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

    /** Like {@link #view()}, but after a gap, only the hold with the fencing token {@code holder} counts as held. */
    LockHistory.View view(long holder) {
        List<Hold> shown = new ArrayList<>(holds);
        Hold current = current();
        if (mayBeOutdated && current != null && current.fence() != holder) {
            shown.set(0, current.endedUnseen());
        }
        return new LockHistory.View(shown, completeSinceMillis);
    }

    /** Recreates a saved timeline, whose current hold may have ended in an earlier gap. */
    static Timeline of(Key name, LockHistory.View saved, long nowMillis) {
        Timeline timeline = new Timeline(name, saved.completeSinceMillis());
        for (int i = saved.holds().size() - 1; i >= 0; i--) {
            timeline.put(saved.holds().get(i), nowMillis);
        }
        timeline.mayBeOutdated = true;
        return timeline;
    }
}
