package io.balsa.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Query}. */
public sealed interface QueryResult {
    /** Returns the store's revision at the time of the read. */
    long revision();

    /** The result of {@link Query.Get}; {@code keyValue} is null if the key does not exist. */
    record One(long revision, @Nullable KeyValue keyValue) implements QueryResult {}

    /**
     * The result of {@link Query.Page}.
     *
     * @param folders common prefixes, in order; empty without a delimiter
     * @param last the {@link Query.Page#after} of the next page; null on the last page
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared with equals().
    record Page(long revision, List<KeyValue> items, List<Key> folders, byte @Nullable [] last) implements QueryResult {
        public boolean more() {
            return last != null;
        }
    }

    /**
     * The result of {@link Query.Since}.
     *
     * @param written the changed keys that exist
     * @param deleted the others, which count toward the page's limits too
     */
    record Since(Page written, List<Key> deleted) implements QueryResult {
        @Override
        public long revision() {
            return written.revision();
        }
    }

    /**
     * This server no longer knows all the keys that a {@link Query.Since} asks for.
     *
     * @param oldest the smallest revision that the query accepts
     */
    record Evicted(long revision, long oldest) implements QueryResult {}

    /**
     * The result of {@link Query.Lease}.
     *
     * @param ttlMillis the granted TTL; 0 if the lease does not exist
     * @param remainingMillis the time until the lease expires, unless it is renewed
     * @param keys the number of attached keys
     * @param attached those keys, if {@link Query.Lease#withKeys} was set
     */
    record Lease(long revision, long ttlMillis, long remainingMillis, int keys, List<Key> attached)
            implements QueryResult {
        public Lease(long revision, long ttlMillis, long remainingMillis, int keys) {
            this(revision, ttlMillis, remainingMillis, keys, List.of());
        }
    }

    /**
     * The result of {@link Query.Leases}.
     *
     * @param last the {@link Query.Leases#after} of the next page; 0 on the last page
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

    /** The result of {@link Query.Lock}; {@code holder} is null if the lock is free. */
    record Lock(long revision, @Nullable Holder holder) implements QueryResult {}

    /**
     * The result of {@link Query.Locks}.
     *
     * @param last the {@link Query.Locks#after} of the next page; null on the last page
     */
    record Locks(
            long revision, List<Holder> holders, @Nullable Key last) implements QueryResult {}

    /**
     * The state of a lease's entry in a lock's queue; the result of {@link Query.QueueEntry}.
     *
     * @param ttlMillis the lease's TTL; 0 if the lease is no longer in a queue
     * @param remainingMillis the time until the lease expires, unless it is renewed
     * @param holder the lock's holder; null if the lease is not in a queue, or if the holder has expired and has not
     *     been removed yet
     */
    record QueueEntry(
            long revision,
            long lease,
            long ttlMillis,
            long remainingMillis,
            @Nullable Holder holder) implements QueryResult {
        /** Returns whether the queried lease holds the lock. */
        public boolean holds() {
            return holder != null && holder.fence() == lease;
        }

        public boolean waits() {
            return ttlMillis > 0 && !holds();
        }
    }

    /**
     * The caller lacks a permission that the query requires.
     *
     * @param authenticated whether the caller was authenticated
     */
    record Denied(long revision, boolean authenticated) implements QueryResult {}

    /** The result of {@link Query.CheckPermission} if the caller has the permission. */
    record Allowed(long revision) implements QueryResult {}

    record AccessSnapshot(long revision, Access access) implements QueryResult {}

    /** The result of {@link Query.Count}; {@code capped} if the range has more keys than were counted. */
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
     * @param items newest first, without {@link Change#previous}. The last one may predate {@code oldestRevision}, if
     *     it was still current at that revision
     * @param next the {@link Query.Versions#revision} of the next page; 0 if there is none
     * @param oldestRevision see {@link HistoryStatus#oldestRevision}
     * @param endedLeases the IDs of the items' leases that have since expired or been revoked
     * @param times for each item, its time in milliseconds since the epoch, or 0 if that is unknown
     */
    record Versions(
            long revision, List<Change> items, long next, long oldestRevision, List<Long> endedLeases, List<Long> times)
            implements QueryResult {}

    /**
     * The result of {@link Query.Changes}. To continue, pass {@code through} as {@code after}, along with
     * {@code position}.
     *
     * @param items in order; the last ones may belong to a revision after {@code through} that is only partly returned
     * @param through all matching changes up to this revision have been returned
     * @param position the position in history of the next change to examine; the same on every server
     */
    record Changes(long revision, List<Change> items, long through, long position) implements QueryResult {
        /** Returns whether there are no further changes at present. */
        public boolean isCaughtUp() {
            return through >= revision;
        }
    }

    record History(long revision, HistoryStatus status) implements QueryResult {}

    /**
     * The result of {@link Query.RevisionAt} and {@link Query.TimeOf}.
     *
     * @param timeMillis the time of the last change up to revision {@code found}; 0 if it is unknown
     */
    record Timed(long revision, long found, long timeMillis) implements QueryResult {}

    /**
     * History does not reach back to the time of a {@link Query.RevisionAt}.
     *
     * @param oldest see {@link HistoryStatus#oldestRevision}
     * @param earliestMillis the earliest time that the query accepts; 0 if history has no times
     */
    record TimeUnknown(long revision, long oldest, long earliestMillis) implements QueryResult {}

    /**
     * History cannot serve the requested revision.
     *
     * @param oldest the smallest revision, or {@link Query.Changes#after}, that this query accepts; 0 while history is
     *     off
     */
    record NoHistory(long revision, Reason reason, long oldest) implements QueryResult {
        /** Why the revision is unavailable. */
        public enum Reason {
            DISABLED,
            /** The revision was compacted, or dropped because of the size or age limit. */
            COMPACTED,
            /**
             * This server has not reached the revision yet. Other servers may have, unless the read was linearizable.
             */
            FUTURE
        }
    }

    /** The result of {@link Query.EarlierAttempt}. */
    record EarlierAttempt(long revision, IdempotencyLookup lookup) implements QueryResult {}

    record DiscardsHistory(long revision, boolean discards, long limit) implements QueryResult {}
}
