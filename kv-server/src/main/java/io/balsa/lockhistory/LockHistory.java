package io.balsa.lockhistory;

import io.balsa.kv.HolderListener;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the recent holders of locks in bounded memory. A busy lock displaces only its own holds, and locks that were
 * released quickly displace only each other. Thread-safe.
 */
public final class LockHistory implements HolderListener {
    static final int HOLDS_PER_LOCK_MAX = 32;
    static final int HEAP_BYTES_MAX = 4 << 20;

    private static final int ROUTINE_BYTES_MAX = HEAP_BYTES_MAX / 4;

    /**
     * The recorded holds of one lock, newest first.
     *
     * @param completeSinceMillis every hold that ended after this time is included
     */
    public record View(List<Hold> holds, long completeSinceMillis) {}

    private final LongSupplier wallMillis;
    private final BooleanSupplier isRecent;
    private final Share notable = new Share(HEAP_BYTES_MAX - ROUTINE_BYTES_MAX);
    private final Share routine = new Share(ROUTINE_BYTES_MAX);

    /** Since when no hold has ended on any lock that has no timeline. */
    private long completeSinceMillis;

    /**
     * Creates an empty history.
     *
     * @param isRecent whether the event that is being reported has just happened. If not, it is recorded without a time
     */
    public LockHistory(LongSupplier wallMillis, BooleanSupplier isRecent) {
        this.wallMillis = wallMillis;
        this.isRecent = isRecent;
        this.completeSinceMillis = wallMillis.getAsLong();
    }

    /** Returns a lock's holds. If there are none, it may still have a holder, whose start was not recorded. */
    public synchronized View of(Key lock) {
        Timeline timeline = notable.timelines.getOrDefault(lock, routine.timelines.get(lock));
        return timeline == null ? new View(List.of(), completeSinceMillis) : timeline.view();
    }

    @Override
    public synchronized void acquired(Key lock, long fence, ByteBuffer value, @Nullable String owner) {
        long now = wallMillis.getAsLong();
        put(lock, take(lock), Hold.started(fence, value, owner, observed(now)), now);
    }

    @Override
    public void ended(LeaseEnd end) {
        if (end.lock() != null && end.holderValue() != null) {
            holdEnded(end.lock(), end.holderValue(), end);
        }
    }

    private synchronized void holdEnded(Key lock, ByteBuffer value, LeaseEnd end) {
        long now = wallMillis.getAsLong();
        Timeline timeline = take(lock);
        Hold hold = timeline.current();
        if (hold == null) {
            hold = Hold.started(end.lease(), value, end.owner(), Hold.UNKNOWN);
        }
        put(lock, timeline, hold.ended(end, observed(now)), now);
    }

    @Override
    public synchronized void replaced() {
        notable.shrinkTo(0);
        routine.shrinkTo(0);
        completeSinceMillis = wallMillis.getAsLong();
    }

    private long observed(long nowMillis) {
        return isRecent.getAsBoolean() ? nowMillis : Hold.UNKNOWN;
    }

    /** Removes the lock's timeline from its share, or creates one. */
    private Timeline take(Key lock) {
        Timeline timeline = notable.remove(lock);
        if (timeline == null) {
            timeline = routine.remove(lock);
        }
        return timeline == null ? new Timeline(lock, completeSinceMillis) : timeline;
    }

    private void put(Key lock, Timeline timeline, Hold hold, long nowMillis) {
        timeline.put(hold, nowMillis);
        (timeline.isNotable() ? notable : routine).add(lock, timeline);
    }

    /** A share of the memory, which evicts the timeline that has not changed for the longest time. */
    private final class Share {
        private final Map<Key, Timeline> timelines = new LinkedHashMap<>();
        private final int bytesMax;
        private int bytes;

        Share(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Nullable
        Timeline remove(Key lock) {
            Timeline removed = timelines.remove(lock);
            bytes -= removed == null ? 0 : removed.heapBytes();
            return removed;
        }

        void add(Key lock, Timeline timeline) {
            timelines.put(lock, timeline);
            bytes += timeline.heapBytes();
            shrinkTo(bytesMax);
        }

        void shrinkTo(int limit) {
            while (bytes > limit) {
                Iterator<Timeline> oldest = timelines.values().iterator();
                Timeline evicted = oldest.next();
                oldest.remove();
                bytes -= evicted.heapBytes();
                completeSinceMillis = Math.max(completeSinceMillis, evicted.changedMillis());
            }
        }
    }
}
