package io.balsa.kv.machine;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import org.jspecify.annotations.Nullable;

/** A query at a {@link PastReader}'s revision that is evaluated in slices. Owned by the state machine's thread. */
interface PastRead {
    /**
     * Continues the query and returns its result. Returns null if it paused because {@link MeteredState#work} reached
     * {@code workEnd}.
     */
    @Nullable
    QueryResult proceed(long workEnd);

    /** Starts a get, a page or a count. */
    static PastRead of(Query query, MeteredState state, PastReader reader) {
        if (query instanceof Query.Page page) {
            return new Page(page, state, reader);
        }
        if (query instanceof Query.Count count) {
            return new Count(count, state, reader);
        }
        Query.Get get = (Query.Get) query;
        return workEnd -> {
            byte[] version = reader.find(get.key(), null, PastReader.Need.VALUE, workEnd);
            return version == null
                    ? null
                    : new QueryResult.One(
                            reader.revision,
                            RecordedChange.isRecord(version) ? Tables.keyValue(get.key(), version, true) : null);
        };
    }

    /** Reads a page at a past revision by passing the old records to a {@link PageReader}. */
    final class Page implements PastRead {
        /** A page ends early after this much work, so that keys with many versions cannot make it time out. */
        private static final long WORK_MAX = 64 << 20;

        private final Query.Page query;
        private final MeteredState state;
        private final PastReader reader;
        private final PageReader page;
        private PastRange range;
        private long work;

        private Page(Query.Page query, MeteredState state, PastReader reader) {
            this.query = query;
            this.state = state;
            this.reader = reader;
            this.page = new PageReader(state, query);
            this.range = page.remainingRange(state, reader);
        }

        @Override
        public @Nullable QueryResult proceed(long workEnd) {
            long before = state.work();
            while (range.proceed(this::need, page::visit, workEnd)) {
                if (!page.needsAnotherScan()) {
                    return page.result(reader.revision);
                }
                range = page.remainingRange(state, reader);
                if (state.work() >= workEnd) {
                    break;
                }
            }
            work += state.work() - before;
            return work >= WORK_MAX && page.endEarly() ? page.result(reader.revision) : null;
        }

        private PastReader.Need need(byte[] record) {
            if (page.isInFolder(record)) {
                return PastReader.Need.EXISTENCE;
            }
            return query.keysOnly() ? PastReader.Need.METADATA : PastReader.Need.VALUE;
        }
    }

    /** Counts the keys that a range had at a past revision. */
    final class Count implements PastRead {
        private final long countMax;
        private final long revision;
        private final PastRange range;
        private long count;

        private Count(Query.Count query, MeteredState state, PastReader reader) {
            this.countMax = query.countMax();
            this.revision = reader.revision;
            this.range = PastRange.forCount(state, reader, query.range());
        }

        @Override
        public @Nullable QueryResult proceed(long workEnd) {
            return range.proceed(record -> PastReader.Need.EXISTENCE, (record, version) -> ++count <= countMax, workEnd)
                    ? new QueryResult.Count(revision, Math.min(count, countMax), count > countMax)
                    : null;
        }
    }
}
