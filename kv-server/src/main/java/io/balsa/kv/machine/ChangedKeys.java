package io.balsa.kv.machine;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import java.util.Arrays;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@link Query.Since}: finds the changed keys in the {@link ChangeLog}, and reads them from the state. It works
 * in slices, and starts again if the store changes between two. Owned by the state machine's thread.
 */
final class ChangedKeys {
    /** Bounds the time for which one query holds back writes, however large the log is. */
    static final long SEARCHED_BYTES_MAX = 64 << 20;

    /** Examining a change takes about as long as copying this many bytes, besides its own. */
    private static final int CHANGE_WORK = 64;

    /** @param records the first changed keys in the page's order, with one more than fit, to show that a page follows */
    private record Search(Query.Since query, long revision, ChangeReader reader, TreeSet<byte[]> records) {}

    private final MeteredState state;
    private final @Nullable ChangeLog log;
    private @Nullable Search unfinished;

    /** @param log null if the state machine's changes are not kept */
    ChangedKeys(MeteredState state, @Nullable ChangeLog log) {
        this.state = state;
        this.log = log;
    }

    /** Returns the result at the store's {@code revision}, or null if the work has reached {@code workEnd} first. */
    @Nullable
    QueryResult read(Query.Since query, long revision, long workEnd) {
        if (query.revision() > revision) {
            return new QueryResult.NoHistory(revision, QueryResult.NoHistory.Reason.FUTURE, 0);
        }
        Search search = unfinished != null
                        && unfinished.revision() == revision
                        && unfinished.query().equals(query)
                ? unfinished
                : begin(query, revision);
        unfinished = null;
        if (log == null || search == null) {
            return new QueryResult.Evicted(revision, log == null ? revision : oldestSearchable(log, revision));
        }
        PageReader page = new PageReader(state, query.page());
        ChangeReader reader = search.reader();
        while (reader.next(log.written())) {
            state.addWork(CHANGE_WORK + reader.nextPosition() - reader.position());
            if (reader.revision() > query.revision() && !reader.isLockChange()) {
                add(search, page, reader.keyRecord());
            }
            if (state.work() >= workEnd && reader.nextPosition() < log.written()) {
                unfinished = search;
                return null;
            }
        }
        return reader.isLost()
                ? new QueryResult.Evicted(revision, oldestSearchable(log, revision))
                : page.readChanged(search.records(), revision);
    }

    /** Returns null if the log does not reach back far enough. */
    private @Nullable Search begin(Query.Since query, long revision) {
        if (log == null || query.revision() < oldestSearchable(log, revision)) {
            return null;
        }
        ChangeReader reader = new ChangeReader(log);
        Comparator<byte[]> order = Arrays::compareUnsigned;
        return reader.moveAfter(query.revision())
                ? new Search(query, revision, reader, new TreeSet<>(query.page().reverse() ? order.reversed() : order))
                : null;
    }

    private static long oldestSearchable(ChangeLog log, long revision) {
        return Math.min(revision, log.revisionBeforeLast(SEARCHED_BYTES_MAX));
    }

    private static void add(Search search, PageReader page, byte[] record) {
        if (page.covers(record)
                && search.records().add(record)
                && search.records().size() - 1
                        > Math.max(1, search.query().page().limit())) {
            search.records().pollLast();
        }
    }
}
