package io.balsa.kv.machine;

import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.QueryResult.NoHistory.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the queries that read history, in slices of bounded work. A method returns null if its query is unfinished
 * and must be passed again; the progress of only one query is kept. Past revisions do not change, so entries may be
 * applied between slices. Owned by the state machine's thread.
 */
final class HistoryQueries {
    /** Comparing a key with one range takes about as long as copying this many bytes. */
    private static final int MATCH_WORK = 16;

    private record Unfinished(Query query, long revision, PastRead read) {}

    private final MeteredState state;
    private final History history;
    private final Revision revision;
    private final LeaseTable leases;
    private @Nullable Unfinished unfinished;

    HistoryQueries(MeteredState state, History history, Revision revision, LeaseTable leases) {
        this.state = state;
        this.history = history;
        this.revision = revision;
        this.leases = leases;
    }

    void abandon() {
        unfinished = null;
    }

    QueryResult status() {
        return new QueryResult.History(revision.last(), history.status());
    }

    QueryResult timeOf(long requested) {
        long at = requested == Query.At.NOW ? revision.last() : requested;
        QueryResult unavailable = unavailable(at);
        return unavailable != null ? unavailable : new QueryResult.Timed(revision.last(), at, history.times.timeOf(at));
    }

    QueryResult revisionAt(long timeMillis) {
        if (!history.isEnabled()) {
            return new QueryResult.NoHistory(revision.last(), Reason.DISABLED, 0);
        }
        long earliest = history.times.earliestTime(history.oldestRevision());
        return earliest == HistoryTimes.UNKNOWN || timeMillis < earliest
                ? new QueryResult.TimeUnknown(revision.last(), history.oldestRevision(), earliest)
                : timeOf(history.times.revisionAt(timeMillis, revision.last()));
    }

    /** Returns why a revision cannot be read, or null if it can. */
    private @Nullable QueryResult unavailable(long at) {
        if (!history.isEnabled()) {
            return new QueryResult.NoHistory(revision.last(), Reason.DISABLED, 0);
        }
        if (at < history.oldestRevision() || at > revision.last()) {
            Reason reason = at > revision.last() ? Reason.FUTURE : Reason.COMPACTED;
            return new QueryResult.NoHistory(revision.last(), reason, history.oldestRevision());
        }
        return null;
    }

    @Nullable
    QueryResult at(Query.At query, long workEnd) {
        QueryResult result =
                slice(query, query.revision(), reader -> PastRead.of(query.query(), state, reader), workEnd);
        return result == null || result instanceof QueryResult.NoHistory
                ? result
                : new QueryResult.At(revision.last(), result);
    }

    @Nullable
    QueryResult versions(Query.Versions query, long workEnd) {
        return slice(query, query.revision(), reader -> startVersions(query, reader), workEnd);
    }

    // Only the same object resumes a read: an equal query may mean a later revision.
    @SuppressWarnings("ReferenceEquality")
    private @Nullable QueryResult slice(
            Query query, long requested, Function<PastReader, PastRead> start, long workEnd) {
        Unfinished resumed = unfinished != null && unfinished.query() == query ? unfinished : null;
        unfinished = null;
        long at = resumed != null ? resumed.revision() : requested == Query.At.NOW ? revision.last() : requested;
        QueryResult unavailable = unavailable(at);
        if (unavailable != null) {
            return unavailable;
        }
        PastRead read = resumed != null ? resumed.read() : start.apply(new PastReader(state, history.blocks, at));
        try {
            QueryResult result = read.proceed(workEnd);
            if (result == null) {
                unfinished = new Unfinished(query, at, read);
            }
            return result;
        } catch (UnrecordedValueException unrecorded) {
            return availableFrom(unrecorded.replacedAt);
        } catch (PastReader.BrokenChainException diverged) {
            return availableFrom(revision.last());
        }
    }

    private QueryResult availableFrom(long oldest) {
        return new QueryResult.NoHistory(revision.last(), Reason.COMPACTED, oldest);
    }

    private PastRead startVersions(Query.Versions query, PastReader reader) {
        // Each page after the first starts at the revision of one of the key's changes, which can be looked up
        // directly.
        RecordedChange exact = query.revision() == Query.At.NOW ? null : reader.changeAt(query.key(), reader.revision);
        return workEnd -> {
            byte[] first;
            if (exact == null) {
                first = reader.find(query.key(), null, PastReader.Need.VALUE, workEnd);
            } else {
                first = exact.omitsValue() && !query.keysOnly() ? findOmitted(exact, reader, workEnd) : exact.after();
            }
            return first == null ? null : listVersions(query, reader, first, workEnd);
        };
    }

    /**
     * Returns the record that a change at the reader's revision wrote, or null after pausing. Walking back from the
     * current record is quick for a rarely written key, and reading ahead for a frequently written one, so the two
     * searches take turns.
     */
    private byte @Nullable [] findOmitted(RecordedChange change, PastReader reader, long workEnd) {
        byte[] record;
        do {
            record = reader.find(change.key(), null, PastReader.Need.VALUE, Long.MIN_VALUE);
            if (record == null) {
                record = history.omittedValues.find(change, Long.MIN_VALUE);
            }
        } while (record == null && state.work() < workEnd);
        return record;
    }

    private QueryResult listVersions(Query.Versions query, PastReader reader, byte[] first, long workEnd) {
        Key key = query.key();
        long oldest = history.oldestRevision();
        List<Change> items = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        long bytes = 0;
        long next = 0;
        byte[] version = first;
        while (RecordedChange.isRecord(version) || RecordedChange.revisionOf(version) > history.changesAfter()) {
            long changedAt = RecordedChange.revisionOf(version);
            if (!items.isEmpty()
                    && !query.keysOnly()
                    && RecordedChange.isRecord(version)
                    && Tables.isUnrecorded(version, 0)) {
                next = Math.max(changedAt, oldest); // The newer versions are returned, and only the next page can fail.
                break;
            }
            KeyValue value = RecordedChange.isRecord(version) ? Tables.keyValue(key, version, !query.keysOnly()) : null;
            bytes += key.length() + (value == null ? 0 : value.value().remaining());
            if (!items.isEmpty()
                    && (items.size() >= query.limit() || bytes > query.bytesMax() || state.work() >= workEnd)) {
                next = Math.max(changedAt, oldest);
                break;
            }
            items.add(
                    value == null
                            ? reader.changeOf(key, version).decode(version, false)
                            : new Change(changedAt, key, value));
            times.add(history.times.timeOf(changedAt));
            version = changedAt > oldest ? reader.changeOf(key, version).before() : RecordedChange.NO_VERSION;
            state.addWork(version.length);
        }
        return new QueryResult.Versions(revision.last(), items, next, oldest, endedLeases(items), times);
    }

    private List<Long> endedLeases(List<Change> versions) {
        return versions.stream()
                .map(Change::current)
                .filter(Objects::nonNull)
                .map(KeyValue::lease)
                .distinct()
                .filter(lease -> lease != 0 && leases.findAlive(lease) == null)
                .toList();
    }

    /**
     * Reads recorded changes until the state's work counter reaches {@code workEnd}. The result has the position at
     * which to resume.
     */
    QueryResult changes(Query.Changes query, long workEnd) {
        if (!history.isEnabled()) {
            return new QueryResult.NoHistory(revision.last(), Reason.DISABLED, 0);
        }
        if (query.after() < history.changesAfter()) {
            return new QueryResult.NoHistory(revision.last(), Reason.COMPACTED, history.changesAfter());
        }
        try {
            return listChanges(query, workEnd);
        } catch (UnrecordedValueException unrecorded) {
            return availableFrom(unrecorded.replacedAt);
        } catch (PastReader.BrokenChainException diverged) {
            return availableFrom(revision.last());
        }
    }

    private QueryResult listChanges(Query.Changes query, long workEnd) {
        HistoryBlocks blocks = history.blocks;
        List<Change> items = new ArrayList<>();
        long bytes = 0;
        boolean advanced = false;
        long first = blocks.firstBlockReaching(Math.min(query.after(), revision.last()) + 1);
        for (long number = Math.max(first, HistoryBlocks.blockOf(query.position()));
                number <= blocks.openNumber();
                number++) {
            for (RecordedChange change : blocks.read(number)) {
                if (change.revision() <= query.after() || change.position() < query.position()) {
                    continue;
                }
                boolean wanted = isIn(change, change.isLockChange() ? query.locks() : query.keys());
                bytes += wanted ? change.decodedBytes(query.withPrevious()) : 0;
                if ((advanced && state.work() >= workEnd) || (!items.isEmpty() && bytes > query.bytesMax())) {
                    return pageBefore(change, items);
                }
                if (wanted) {
                    byte[] after = change.omitsValue() ? history.omittedValues.find(change, workEnd) : change.after();
                    if (after == null) {
                        return pageBefore(change, items);
                    }
                    items.add(change.decode(after, query.withPrevious()));
                }
                advanced = true;
            }
        }
        return new QueryResult.Changes(
                revision.last(), items, Math.max(query.after(), revision.last()), query.position());
    }

    private QueryResult pageBefore(RecordedChange next, List<Change> items) {
        return new QueryResult.Changes(revision.last(), items, next.revision() - 1, next.position());
    }

    private boolean isIn(RecordedChange change, List<KeyRange> ranges) {
        state.addWork((long) MATCH_WORK * ranges.size());
        for (KeyRange range : ranges) {
            if (change.isIn(range)) {
                return true;
            }
        }
        return false;
    }

    long bytesMax() {
        return history.status().bytesMax();
    }

    boolean isEnabled() {
        return history.isEnabled();
    }
}
