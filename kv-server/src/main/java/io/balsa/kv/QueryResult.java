package io.balsa.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link Query} found. */
public sealed interface QueryResult {
    /** The store's revision when it was read. */
    long revision();

    /** Of {@link Query.Get}; null when the key does not exist. */
    record One(long revision, @Nullable KeyValue keyValue) implements QueryResult {}

    /**
     * Of {@link Query.Page}.
     *
     * @param folders common prefixes, in order; empty without a delimiter
     * @param last where the next page continues ({@link Query.Page#after}); null when there is no more
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Page(long revision, List<KeyValue> items, List<Key> folders, byte @Nullable [] last) implements QueryResult {
        public boolean more() {
            return last != null;
        }
    }

    /**
     * Of {@link Query.Lease}.
     *
     * @param ttlMillis 0: there is no such lease
     * @param remainingMillis before it ends, unless it is kept alive
     * @param keys how many end with it
     */
    record Lease(long revision, long ttlMillis, long remainingMillis, int keys) implements QueryResult {}

    /**
     * Of {@link Query.Leases}.
     *
     * @param last where the next page continues ({@link Query.Leases#after}); 0 when there is no more
     */
    record Leases(long revision, List<Item> items, long last) implements QueryResult {
        /** One lease, with the user who created it and the lock that it holds or waits for, if any. */
        public record Item(
                long id,
                long ttlMillis,
                long remainingMillis,
                int keys,
                @Nullable String owner,
                @Nullable Key lock,
                boolean waiting) {}
    }

    /** Of {@link Query.Lock}; null when nobody holds it. */
    record Lock(long revision, @Nullable Holder holder) implements QueryResult {}

    /**
     * Of {@link Query.Locks}.
     *
     * @param last where the next page continues ({@link Query.Locks#after}); null when there is no more
     */
    record Locks(
            long revision, List<Holder> holders, @Nullable Key last) implements QueryResult {}

    /**
     * Of {@link Query.Place}.
     *
     * @param lease the one that was asked for
     * @param ttlMillis 0: there is no such place any more
     * @param remainingMillis before the place is given up, unless it is kept alive
     * @param holder of the lock; null: nobody, or not for sure before the next command
     */
    record Place(
            long revision,
            long lease,
            long ttlMillis,
            long remainingMillis,
            @Nullable Holder holder) implements QueryResult {
        /** The lock is held by whom the place was. */
        public boolean holds() {
            return holder != null && holder.fence() == lease;
        }

        public boolean waits() {
            return ttlMillis > 0 && !holds();
        }
    }

    /**
     * Who has asked may not know.
     *
     * @param known whether it is known who that is
     */
    record Denied(long revision, boolean known) implements QueryResult {}

    /** Of {@link Query.May}: yes. */
    record Allowed(long revision) implements QueryResult {}

    /** Of {@link Query.AccessNow}. */
    record AccessNow(long revision, Access access) implements QueryResult {}

    /** Of {@link Query.Count}; {@code capped} when there are more than were counted. */
    record Count(long revision, long count, boolean capped) implements QueryResult {}

    /** Of {@link Query.EarlierAttempt}. */
    record EarlierAttempt(long revision, IdempotencyLookup precedent) implements QueryResult {}
}
