package io.balsa.kv.machine;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.State;
import java.util.ArrayList;
import java.util.List;

/**
 * Records when the changes in history happened. The first change after a {@link HistoryCommand.Stamp} stores a mark:
 * this revision and the later ones, up to the next mark, happened at the stamp's time. A mark is removed with the block
 * that holds its change. Times are milliseconds since the epoch. Call {@link #reload} first. Owned by the state
 * machine's thread.
 */
final class HistoryTimes {
    /** The size of a mark's key and value. */
    static final int MARK_BYTES = 18;

    static final long UNKNOWN = 0;

    private record Mark(long revision, long time) {
        static Mark of(byte[] key, byte[] value) {
            return new Mark(Tables.number(key, key.length - Long.BYTES), Tables.number(value, 0));
        }
    }

    private static final Mark NONE = new Mark(0, UNKNOWN);

    /** Takes the place of {@link #first} in a restored store, until the new cluster's first stamp. */
    private static final Mark INTERRUPTED = new Mark(1, UNKNOWN);

    private final Records records;
    private final State state;

    /** Where times begin: the first stamp, or the newest removed mark. Stored marks of earlier revisions are obsolete. */
    private Mark first = NONE;

    private long stamped;
    private long marked;
    private long count;

    HistoryTimes(Records records, State state) {
        this.records = records;
        this.state = state;
    }

    void reload() {
        byte[] stored = records.get(Tables.HISTORY_TIMES);
        byte[] numbers = stored != null ? stored : Tables.numbers(0, UNKNOWN, UNKNOWN, UNKNOWN, 0);
        first = new Mark(Tables.number(numbers, 0), Tables.number(numbers, 8));
        stamped = Tables.number(numbers, 16);
        marked = Tables.number(numbers, 24);
        count = Tables.number(numbers, 32);
    }

    private void write() {
        if (first.equals(NONE) && count == 0) {
            records.remove(Tables.HISTORY_TIMES);
        } else {
            records.put(Tables.HISTORY_TIMES, Tables.numbers(first.revision(), first.time(), stamped, marked, count));
        }
    }

    boolean hasBegun() {
        return first.time() != UNKNOWN;
    }

    long marks() {
        return count;
    }

    long bytes() {
        return count * MARK_BYTES;
    }

    /** Sets the time of the revisions after {@code current}, unless that would make times run backwards. */
    void stamp(long current, long time) {
        if (!hasBegun()) {
            beginAt(new Mark(current + 1, time));
        } else if (time > stamped) {
            stamped = time;
            write();
        }
    }

    private void beginAt(Mark mark) {
        first = mark;
        stamped = mark.time();
        marked = mark.time();
        write();
    }

    /** Called for each change that history records. */
    void recorded(long revision) {
        if (stamped != marked) {
            records.put(Tables.historyMarkRecord(revision), null, Tables.numbers(stamped));
            marked = stamped;
            count++;
            write();
        }
    }

    /** Called when a revision is too large to record, and becomes the oldest one. */
    void skipped(long revision) {
        if (hasBegun()) {
            beginAt(new Mark(revision, stamped));
        }
    }

    /** Forgets all times, because history was turned off. The marks remain until {@link #dropThrough} reaches them. */
    void end() {
        if (!first.equals(NONE)) {
            beginAt(NONE);
        }
    }

    /** Called after a restore has removed all records of history. Remembers whether times were being recorded. */
    void cleared() {
        count = 0;
        beginAt(first.equals(NONE) ? NONE : INTERRUPTED);
    }

    /** Removes the marks up to a revision, whose block was dropped. */
    void dropThrough(long revision) {
        if (count == 0) {
            return;
        }
        List<Mark> dropped = new ArrayList<>();
        state.scan(
                Tables.historyMarkRecord(0),
                Tables.historyMarkRecord(revision + 1),
                false,
                (key, value) -> dropped.add(Mark.of(key, value)));
        for (Mark mark : dropped) {
            records.remove(Tables.historyMarkRecord(mark.revision()), Tables.numbers(mark.time()));
            if (hasBegun() && mark.revision() >= first.revision()) {
                first = mark;
            }
        }
        if (!dropped.isEmpty()) {
            count -= dropped.size();
            write();
        }
    }

    /** Returns the time of the last change up to a revision, or {@link #UNKNOWN}. */
    long timeOf(long revision) {
        if (!hasBegun() || revision < first.revision()) {
            return UNKNOWN;
        }
        Mark[] newest = {first};
        state.scan(
                Tables.historyMarkRecord(first.revision()),
                Tables.historyMarkRecord(revision + 1),
                true,
                (key, value) -> {
                    newest[0] = Mark.of(key, value);
                    return false;
                });
        return newest[0].time();
    }

    /** Returns the earliest time at which {@code oldest} or a later revision is known to have been current. */
    long earliestTime(long oldest) {
        return Math.max(first.time(), timeOf(oldest));
    }

    /** Returns the newest revision up to {@code current} without a change after a time, which must not precede times. */
    long revisionAt(long time, long current) {
        long low = first.revision() - 1;
        long high = current;
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (timeOf(middle) <= time) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
