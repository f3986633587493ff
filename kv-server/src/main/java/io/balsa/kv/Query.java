package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read of the state machine; it changes nothing and is not in the log. A new kind does not compile until it is answered. */
public sealed interface Query {
    /** Calls the handler's method for this kind of query. */
    <R> R giveTo(Handler<R> handler);

    /** Whether it may visit many records. */
    default boolean isScan() {
        return false;
    }

    /** Whether it reads recorded history. Such a query may take several turns, and entries are applied in between. */
    default boolean readsHistory() {
        return false;
    }

    /** One key. */
    record Get(Key key) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onGet(this);
        }
    }

    /**
     * A page of a range, in key order.
     *
     * @param after continue behind this key (before it, when {@code reverse}); null: from the beginning. With a
     *     delimiter it may be a folder's name, behind which everything in that folder is passed over
     * @param limit items and folders at most, at least 1
     * @param bytesMax the sum of keys and values; the first item always fits
     * @param keysOnly leave the values empty
     * @param delimiter list as folders: keys that hold this text behind the first {@code folderPrefixBytes} bytes
     *     are answered once, as their part up to and with it; null: no folders
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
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
        public <R> R giveTo(Handler<R> handler) {
            return handler.onPage(this);
        }

        @Override
        public boolean isScan() {
            return true;
        }
    }

    /** How many keys a range holds, counted up to {@code countMax}. */
    record Count(KeyRange range, long countMax) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onCount(this);
        }

        @Override
        public boolean isScan() {
            return countMax > 0;
        }
    }

    /**
     * Evaluates a query as of a revision. The result is a {@link QueryResult.At} or a {@link QueryResult.NoHistory}. A page may
     * end before its limit, but never empty, if its keys have changed very often since.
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
        public <R> R giveTo(Handler<R> handler) {
            return handler.onAt(this);
        }

        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /**
     * Lists the versions of a key, newest first, including deletes. The result is a {@link QueryResult.Versions} or a {@link
     * QueryResult.NoHistory}.
     *
     * @param revision the first version is the one that was current at this revision; {@link At#NOW} for the newest
     * @param limit the maximum number of versions, at least 1
     * @param bytesMax the maximum sum of keys and values; the first version always fits
     * @param keysOnly leave the values empty
     */
    record Versions(Key key, long revision, int limit, long bytesMax, boolean keysOnly) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onVersions(this);
        }

        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /**
     * Reads recorded changes in the order in which watches receive them. The result is a {@link QueryResult.Changes} or a
     * {@link QueryResult.NoHistory}. Each query examines a bounded part of history, so it may find nothing and still advance.
     *
     * @param after only changes of later revisions are returned
     * @param position 0, or {@link QueryResult.Changes#position} to continue within a revision
     * @param keys the keys of interest
     * @param locks the locks of interest
     * @param bytesMax the maximum sum of keys and values; the first change always fits
     * @param withPrevious whether to fill in {@link Change#previous}
     */
    record Changes(
            long after, long position, List<KeyRange> keys, List<KeyRange> locks, long bytesMax, boolean withPrevious)
            implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onChanges(this);
        }

        @Override
        public boolean readsHistory() {
            return true;
        }
    }

    /** Returns {@link QueryResult.History}, whether history is on or off. Any authenticated user may read it. */
    record History() implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onHistory(this);
        }
    }

    /**
     * A lease, as long as its time is not over.
     *
     * @param etcd find only an etcd lease; otherwise one of either kind
     * @param withKeys also return the keys of an etcd lease
     */
    record Lease(long id, boolean etcd, boolean withKeys) implements Query {
        public Lease(long id) {
            this(id, false, false);
        }

        @Override
        public boolean isScan() {
            return withKeys;
        }

        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onLease(this);
        }
    }

    /**
     * A page of the leases that the caller may see, in the order of their ids.
     *
     * @param after continue after this id; 0: from the beginning
     * @param limit how many are examined, so a page may have fewer
     * @param etcd list only etcd leases; otherwise all leases with positive ids
     */
    record Leases(long after, int limit, boolean etcd) implements Query {
        public Leases(long after, int limit) {
            this(after, limit, false);
        }

        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onLeases(this);
        }

        @Override
        public boolean isScan() {
            return true;
        }
    }

    /**
     * Who holds a lock.
     *
     * @param queueMax how many of those who wait for it are wanted, too
     */
    record Lock(Key name, int queueMax) implements Query {
        /** The holder alone. */
        public Lock(Key name) {
            this(name, 0);
        }

        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onLock(this);
        }

        @Override
        public boolean isScan() {
            return queueMax > 0;
        }
    }

    /**
     * The locks that are held, in the order of their names.
     *
     * @param after continue behind this one; null: from the beginning
     * @param queueMax how many of those who wait for each are wanted, too
     */
    record Locks(KeyRange range, @Nullable Key after, int limit, int queueMax) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onLocks(this);
        }

        @Override
        public boolean isScan() {
            return true;
        }
    }

    /** What has become of a place in a lock's queue. */
    record Place(long lease) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onPlace(this);
        }
    }

    /** Answers {@code query} if who asks may know, as of the state that answers it; else with {@link QueryResult.Denied}. */
    record By(Credential caller, Query query) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onBy(this);
        }

        @Override
        public boolean isScan() {
            return query.isScan();
        }

        @Override
        public boolean readsHistory() {
            return query.readsHistory();
        }
    }

    /** Whether who asks may do that with the cluster: answered with its revision alone, or with {@link QueryResult.Denied}. */
    record May(Role.OfCluster right) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onMay(this);
        }
    }

    /** All users, roles and tokens. */
    record AccessNow() implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onAccess(this);
        }

        @Override
        public boolean isScan() {
            return true;
        }
    }

    /** What is remembered of earlier attempts at a command; see {@code KvStateMachine.precedent}. */
    record EarlierAttempt(ByteBuffer command, long since) implements Query {
        @Override
        public <R> R giveTo(Handler<R> handler) {
            return handler.onEarlierAttempt(this);
        }
    }

    /** One method per kind of query. */
    interface Handler<R> {
        R onGet(Get get);

        R onPage(Page page);

        R onCount(Count count);

        R onAt(At at);

        R onVersions(Versions versions);

        R onChanges(Changes changes);

        R onHistory(History history);

        R onLease(Lease lease);

        R onLeases(Leases leases);

        R onLock(Lock lock);

        R onLocks(Locks locks);

        R onPlace(Place place);

        R onBy(By by);

        R onMay(May may);

        R onAccess(AccessNow query);

        R onEarlierAttempt(EarlierAttempt query);
    }
}
