package io.balsa.kv.machine;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import org.jspecify.annotations.Nullable;

/** Counts the keys of a range in slices. A count restarts if the store has changed between two of its slices. */
final class KeyCounter {

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Progress(Query.Count query, long revision, byte[] nextRecord, long keys) {}

    private final MeteredState state;
    private @Nullable Progress progress;

    KeyCounter(MeteredState state) {
        this.state = state;
    }

    /** Returns the count, or {@link #isUnfinished only a part of it} if that took {@code workMax}. */
    QueryResult.Count count(Query.Count query, long revision, long workMax) {
        Progress from = progress != null
                        && progress.revision() == revision
                        && progress.query().equals(query)
                ? progress
                : new Progress(query, revision, Tables.keysFrom(query.range().start()), 0);
        progress = null;
        long workBefore = state.work();
        long[] keys = {from.keys()};
        Queries.scan(state, from.nextRecord(), Tables.keysTo(query.range().end()), false, 0, (record, none) -> {
            if (++keys[0] > query.countMax()) {
                return false;
            }
            // The next slice begins with this record, so it must not be the first of this one.
            if (state.work() - workBefore >= workMax && keys[0] > from.keys() + 1) {
                progress = new Progress(query, revision, record.clone(), keys[0] - 1);
            }
            return progress == null;
        });
        return new QueryResult.Count(revision, Math.min(keys[0], query.countMax()), keys[0] > query.countMax());
    }

    /** Whether the last call of {@link #count} has to be repeated. */
    boolean isUnfinished() {
        return progress != null;
    }
}
