package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read of the state machine. It changes nothing and is not written to the log. */
public sealed interface Query {
    /**
     * Returns a query that reads nothing. A linearizable read of it completes once this server has applied all entries
     * that were committed before the read.
     */
    static Query barrier() {
        return new CheckPermission(Role.ClusterPermission.NOTHING);
    }

    /** Returns whether the query may visit many records. */
    default boolean isScan() {
        return false;
    }

    /**
     * Returns whether the query reads recorded history. Such a query may take several iterations of the Raft loop, with
     * entries applied in between.
     */
    default boolean readsHistory() {
        return false;
    }

    record Get(Key key) implements Query {}

    /**
     * Reads one page of a range, in key order.
     *
     * @param after the key or folder after which to continue, in the direction of the scan; null for the first page.
     *     All keys in that folder are skipped
     * @param limit the maximum number of keys and folders, at least 1
     * @param bytesMax the maximum size of keys and values; the first item always fits
     * @param keysOnly leave the values empty
     * @param delimiter groups keys into folders: keys that contain it after their first {@code folderPrefixBytes} bytes
     *     are returned as one common prefix, which ends with the delimiter; null for no folders
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared with equals().
    record Page(
            KeyRange range,
            byte @Nullable [] after,
            int limit,
            long bytesMax,
            boolean keysOnly,
            boolean reverse,
            byte @Nullable [] delimiter,
            int folderPrefixBytes)
            implements Query {
        @Override
        public boolean isScan() {
            return true;
        }
    }

    /**
     * Reads a page of only those keys that were written or deleted after a revision, in their current state. The result
     * is a {@link QueryResult.Since}, a {@link QueryResult.Evicted}, or a {@link QueryResult.NoHistory} for a future
     * revision.
     *
     * @param page without a delimiter; otherwise IllegalArgumentException
     */
    record Since(long revision, Page page) implements Query {
        public Since {
            if (page.delimiter() != null) {
                throw new IllegalArgumentException("changed keys cannot be grouped into folders");
            }
        }

        @Override
        public boolean isScan() {
            return true;
        }
    }

    /** Counts the keys of a range, up to {@code countMax}. */
    record Count(KeyRange range, long countMax) implements Query {
        @Override
        public boolean isScan() {
            return countMax > 0;
        }
    }

    /**
     * Evaluates a query as of a revision. The result is a {@link QueryResult.At} or a {@link QueryResult.NoHistory}. A
     * page may end before its limit, after at least one item, if its keys have changed very often since that revision.
     *
     * @param revision not negative, or {@link #NOW}; otherwise IllegalArgumentException
     * @param query a {@link Get}, {@link Page} or {@link Count}; otherwise IllegalArgumentException
     */
    record At(long revision, Query query) implements Query {
        /** Stands for the store's current revision. */
        public static final long NOW = -1;

        public At {
            if (revision < NOW) {
                throw new IllegalArgumentException("a revision must not be negative, got " + revision);
            }
            if (!(query instanceof Get || query instanceof Page || query instanceof Count)) {
                throw new IllegalArgumentException("only a get, a list or a count can be read at a revision");
            }
        }

        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /**
     * Lists the versions of a key, newest first, including deletes. The result is a {@link QueryResult.Versions} or a
     * {@link QueryResult.NoHistory}.
     *
     * @param revision the first version is the one that was current at this revision; {@link At#NOW} for the newest
     * @param limit the maximum number of versions, at least 1
     * @param bytesMax the maximum sum of keys and values; the first version always fits
     * @param keysOnly leave the values empty
     */
    record Versions(Key key, long revision, int limit, long bytesMax, boolean keysOnly) implements Query {
        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /**
     * Reads recorded changes in the order in which watches receive them. The result is a {@link QueryResult.Changes} or
     * a {@link QueryResult.NoHistory}. Each query examines a bounded part of history, so an empty result does not mean
     * that the end was reached.
     *
     * @param after only changes of later revisions are returned
     * @param position 0, or {@link QueryResult.Changes#position} to continue within a revision
     * @param bytesMax the maximum size of keys and values; the first change always fits
     * @param withPrevious whether to fill in {@link Change#previous}
     */
    record Changes(
            long after, long position, List<KeyRange> keys, List<KeyRange> locks, long bytesMax, boolean withPrevious)
            implements Query {
        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /**
     * Reads the history settings and extent as a {@link QueryResult.History}, even while history is off. Any
     * authenticated user may do so.
     */
    record History() implements Query {}

    /**
     * Finds the revision that was current at a time, in milliseconds since the epoch. The result is a
     * {@link QueryResult.Timed}, a {@link QueryResult.TimeUnknown} or a {@link QueryResult.NoHistory}. Any authenticated
     * user may do so.
     */
    record RevisionAt(long timeMillis) implements Query {
        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /**
     * Reads the time of a revision, or of {@link At#NOW}. The result is a {@link QueryResult.Timed} or a
     * {@link QueryResult.NoHistory}. Any authenticated user may do so.
     */
    record TimeOf(long revision) implements Query {}

    /**
     * Looks up a lease that has not expired.
     *
     * @param port the API that received the query; see {@link LeaseKind#finds}
     * @param withKeys also return the keys of an etcd lease
     */
    record Lease(long id, LeaseKind port, boolean withKeys) implements Query {
        public Lease(long id) {
            this(id, LeaseKind.NATIVE, false);
        }

        @Override
        public boolean isScan() {
            return withKeys;
        }
    }

    /**
     * Reads one page of the leases that the caller may see, in ID order.
     *
     * @param after the ID after which to continue; 0 for the first page
     * @param limit the number of leases to examine. The page omits those that the caller may not see
     * @param port the API that received the query. The etcd API lists only etcd leases, and the native API all leases
     *     with positive IDs
     */
    record Leases(long after, int limit, LeaseKind port) implements Query {
        public Leases(long after, int limit) {
            this(after, limit, LeaseKind.NATIVE);
        }

        @Override
        public boolean isScan() {
            return true;
        }
    }

    /**
     * Reads the holder of a lock.
     *
     * @param queueMax the maximum number of waiters to return as well
     */
    record Lock(Key name, int queueMax) implements Query {
        public Lock(Key name) {
            this(name, 0);
        }

        @Override
        public boolean isScan() {
            return queueMax > 0;
        }
    }

    /**
     * Lists the held locks in name order.
     *
     * @param after the name after which to continue; null for the first page
     * @param queueMax the maximum number of waiters to return for each lock
     */
    record Locks(KeyRange range, @Nullable Key after, int limit, int queueMax) implements Query {
        @Override
        public boolean isScan() {
            return true;
        }
    }

    /** Reads whether a lease holds its lock, still waits for it, or has left the lock's queue. */
    record QueueEntry(long lease) implements Query {}

    /**
     * Executes {@code query} if the caller is authorized, and otherwise returns {@link QueryResult.Denied}. The check
     * and the query see the same state.
     */
    record Authenticated(Credential caller, Query query) implements Query {
        @Override
        public boolean isScan() {
            return query.isScan();
        }

        @Override
        public boolean readsHistory() {
            return query.readsHistory();
        }
    }

    /** Checks a cluster permission of the caller. Returns {@link QueryResult.Allowed} or {@link QueryResult.Denied}. */
    record CheckPermission(Role.ClusterPermission permission) implements Query {}

    /** Reads all users, roles and tokens. */
    record AccessSnapshot() implements Query {
        @Override
        public boolean isScan() {
            return true;
        }
    }

    /**
     * Looks up the stored outcome of an earlier attempt at an idempotent command.
     *
     * @param since a revision that the store had before the first attempt was sent
     */
    record EarlierAttempt(ByteBuffer command, long since) implements Query {}

    /**
     * Predicts whether a range delete or a transaction would change too much for history, and thereby discard it. Needs
     * the permissions of that command. The result is a {@link QueryResult.DiscardsHistory}.
     */
    record DiscardsHistory(Command command) implements Query {
        @Override
        public boolean isScan() {
            return true;
        }
    }
}
