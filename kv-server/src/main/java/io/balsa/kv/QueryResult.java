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
     * @param attached those keys, if {@link Query.Lease#withKeys}
     */
    record Lease(long revision, long ttlMillis, long remainingMillis, int keys, List<Key> attached)
            implements QueryResult {
        public Lease(long revision, long ttlMillis, long remainingMillis, int keys) {
            this(revision, ttlMillis, remainingMillis, keys, List.of());
        }
    }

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

    /**
     * The result of {@link Query.At}.
     *
     * @param result a {@link One}, {@link Page} or {@link Count}, whose own revision is the one that was read
     */
    record At(long revision, QueryResult result) implements QueryResult {}

    /**
     * The result of {@link Query.Versions}.
     *
     * @param items newest first, without {@link Change#previous}. The last one may be older than {@code oldestRevision}: it is
     *     the value that the key had then
     * @param next the {@link Query.Versions#revision} of the next page; 0 if there is none
     * @param oldestRevision see {@link HistoryStatus#oldestRevision}
     * @param endedLeases the leases of the items that no longer exist
     */
    record Versions(long revision, List<Change> items, long next, long oldestRevision, List<Long> endedLeases)
            implements QueryResult {}

    /**
     * The result of {@link Query.Changes}. To continue, pass {@code through} as {@code after}, along with {@code position}.
     *
     * @param items in order; the last ones may be the first part of a revision after {@code through}
     * @param through all matching changes up to this revision have been returned
     * @param position the next change to examine; valid on every server
     */
    record Changes(long revision, List<Change> items, long through, long position) implements QueryResult {
        /** Returns whether there are no further changes at present. */
        public boolean isCaughtUp() {
            return through >= revision;
        }
    }

    /** The result of {@link Query.History}. */
    record History(long revision, HistoryStatus status) implements QueryResult {}

    /**
     * History cannot serve the requested revision.
     *
     * @param oldest the smallest revision, or {@link Query.Changes#after}, that this query accepts; 0 while history is off
     */
    record NoHistory(long revision, Reason reason, long oldest) implements QueryResult {
        /** Why the revision is unavailable. */
        public enum Reason {
            DISABLED,
            /** It was compacted, or dropped because of the size or age limit. */
            COMPACTED,
            /** It is after this server's revision, which is final only for a linearizable read. */
            FUTURE
        }
    }

    /** Of {@link Query.EarlierAttempt}. */
    record EarlierAttempt(long revision, IdempotencyLookup precedent) implements QueryResult {}
}
