package io.balsa.report.locks;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One page of the recorded holds of a range of locks. The hold that started or ended last comes first, and holds without
 * a known time come last.
 *
 * @param next where the next page begins, or null if this is the last one
 * @param completeSinceMillis every hold in the range that ended after this time is recorded
 * @param knownTimes the number of start and end times that are recorded for the entire range
 */
public record HistoryPage(List<Entry> entries, @Nullable Position next, long completeSinceMillis, int knownTimes) {
    private static final Comparator<Entry> NEWEST_FIRST = Comparator.comparingLong(Entry::millis)
            .thenComparingLong(entry -> entry.hold().fence())
            .reversed();

    /** A hold, with the time by which it is ordered. */
    public record Entry(Key lock, Hold hold, long millis) {}

    /**
     * Where a page begins: after the entry with this time and fencing token.
     *
     * @param untilMillis later changes do not affect the order, so a hold that ends between two pages keeps its position
     */
    public record Position(long untilMillis, long millis, long fence) {
        /** Returns the position of the first page, which omits the holds that started after this time. */
        public static Position first(long untilMillis) {
            return new Position(untilMillis, Long.MAX_VALUE, Long.MAX_VALUE);
        }

        private boolean precedes(Entry entry) {
            return entry.millis < millis || (entry.millis == millis && entry.hold.fence() < fence);
        }
    }

    /** Reads a page. A hold that it lists as held may have ended in a gap; see {@link LockHistory#of}. */
    public static HistoryPage of(LockHistory history, KeyRange range, Position from, int limit) {
        LockHistory.Contents contents = history.contents(range);
        TreeSet<Entry> newest = new TreeSet<>(NEWEST_FIRST);
        long completeSince = contents.completeSinceMillis();
        long latest = Hold.UNKNOWN;
        int knownTimes = 0;
        for (Map.Entry<Key, LockHistory.View> lock : contents.locks().entrySet()) {
            completeSince = Math.max(completeSince, lock.getValue().completeSinceMillis());
            for (Hold hold : lock.getValue().holds()) {
                knownTimes += (hold.startMillis() == Hold.UNKNOWN ? 0 : 1) + (hold.endMillis() == Hold.UNKNOWN ? 0 : 1);
                Entry entry = new Entry(lock.getKey(), hold, lastChange(hold, from.untilMillis));
                if (hold.startMillis() > from.untilMillis) {
                    continue;
                }
                latest = Math.max(latest, entry.millis);
                if (from.precedes(entry) && newest.add(entry) && newest.size() > limit + 1) {
                    newest.removeLast();
                }
            }
        }
        Position next = null;
        if (newest.size() > limit) {
            newest.removeLast();
            next = new Position(latest, newest.last().millis, newest.last().hold.fence());
        }
        return new HistoryPage(List.copyOf(newest), next, completeSince, knownTimes);
    }

    private static long lastChange(Hold hold, long untilMillis) {
        return hold.endMillis() > untilMillis ? hold.startMillis() : Math.max(hold.startMillis(), hold.endMillis());
    }
}
