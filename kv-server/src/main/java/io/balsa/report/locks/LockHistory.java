package io.balsa.report.locks;

import io.balsa.kv.HolderListener;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseEnd;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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

    private long changes;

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

    /**
     * Returns a lock's holds. The current one is missing if this server has not seen it start.
     *
     * @param holder the fencing token that the state machine has just reported for the lock, or 0 if it is free
     */
    public synchronized View of(Key lock, long holder) {
        Timeline timeline = notable.timelines.getOrDefault(lock, routine.timelines.get(lock));
        return timeline == null ? new View(List.of(), completeSinceMillis) : timeline.view(holder);
    }

    @Override
    public void acquired(Key lock, long fence, ByteBuffer value, @Nullable String owner) {
        long now = wallMillis.getAsLong();
        update(lock, fence, () -> Hold.started(fence, value, owner, observed(now)), hold -> hold, now);
    }

    @Override
    public void askedToStepDown(Key lock, long fence, ByteBuffer value, @Nullable String owner, String user) {
        update(
                lock,
                fence,
                () -> Hold.started(fence, value, owner, Hold.UNKNOWN),
                hold -> hold.asked(user),
                wallMillis.getAsLong());
    }

    @Override
    public void ended(LeaseEnd end) {
        ByteBuffer value = end.holderValue();
        if (end.lock() != null && value != null) {
            long now = wallMillis.getAsLong();
            update(
                    end.lock(),
                    end.lease(),
                    () -> Hold.started(end.lease(), value, end.owner(), Hold.UNKNOWN),
                    hold -> hold.ended(end, observed(now)),
                    now);
        }
    }

    /** Changes the hold with this fencing token, which {@code unrecorded} supplies if it is new. */
    private synchronized void update(
            Key lock, long fence, Supplier<Hold> unrecorded, UnaryOperator<Hold> change, long nowMillis) {
        Timeline timeline = take(lock);
        if (!timeline.isPast(fence)) {
            Hold current = timeline.current();
            if (current != null && current.fence() != fence) {
                timeline.put(current.endedUnseen(), nowMillis);
                current = null;
            }
            timeline.put(change.apply(current == null ? unrecorded.get() : current), nowMillis);
            changes++;
        }
        add(lock, timeline);
    }

    @Override
    public synchronized void replaced() {
        completeSinceMillis = wallMillis.getAsLong();
        notable.timelines.values().forEach(timeline -> timeline.markGap(completeSinceMillis));
        routine.timelines.values().forEach(timeline -> timeline.markGap(completeSinceMillis));
    }

    /** The holds of each lock, in the order of their eviction. */
    record Contents(Map<Key, View> locks, long completeSinceMillis) {}

    synchronized long changes() {
        return changes;
    }

    Contents contents() {
        return contents(KeyRange.ofPrefix(new byte[0]));
    }

    /** Copies the history of a range one lock at a time, so that the Raft thread never waits long. */
    Contents contents(KeyRange range) {
        List<Map.Entry<Key, Timeline>> all = new ArrayList<>();
        long since;
        synchronized (this) {
            routine.timelines.forEach((lock, timeline) -> all.add(Map.entry(lock, timeline)));
            notable.timelines.forEach((lock, timeline) -> all.add(Map.entry(lock, timeline)));
            since = completeSinceMillis;
        }
        all.removeIf(lock -> !range.contains(lock.getKey()));
        Map<Key, View> locks = new LinkedHashMap<>();
        for (Map.Entry<Key, Timeline> lock : all) {
            synchronized (this) {
                locks.put(lock.getKey(), lock.getValue().view());
            }
        }
        return new Contents(locks, since);
    }

    /** Fills an empty history. */
    synchronized void restore(Contents saved) {
        completeSinceMillis = saved.completeSinceMillis;
        saved.locks.forEach((lock, view) -> add(lock, Timeline.of(lock, view, wallMillis.getAsLong())));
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

    private void add(Key lock, Timeline timeline) {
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
            while (bytes > bytesMax) {
                Iterator<Timeline> oldest = timelines.values().iterator();
                Timeline evicted = oldest.next();
                oldest.remove();
                bytes -= evicted.heapBytes();
                completeSinceMillis = Math.max(completeSinceMillis, evicted.changedMillis());
            }
        }
    }
}
