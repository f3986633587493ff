package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores leases, their attached keys and the lease clock, which advances only through log entries from the leader. Call
 * {@link #reload} first. Owned by the state machine's thread.
 */
final class LeaseTable {
    /** The leader does not report less than this, so every lease gets it on top. */
    private static final long SLACK_MILLIS = 10;

    private static final int SPARE_DEADLINES = 10_000;

    private static final int SWEPT_PER_ADD = 8;

    /** Comparing a key with a range takes about as long as copying this many bytes. */
    private static final int RANGE_WORK = 16;

    /** Above all revisions, and with room below 2^53, the limit of exact numbers in JSON. */
    private static final long ETCD_IDS_FROM = 1L << 52;

    private static final byte[] NOTHING = {};

    private final Records records;
    private final MeteredState state;
    private final LeaseLimits limits;

    /**
     * Each lease is in it, at its deadline or before: whoever comes first is looked up, and moved when its time is not over. So it may
     * differ between servers, and what they make of it does not.
     */
    private final DeadlineHeap deadlines = new DeadlineHeap();

    private long now;
    private long count;

    /** 0 until the first etcd lease is granted. */
    private long lastEtcdId;

    /** The IDs from the next revision up to this one, exclusive, are known to be in use. Valid only for the next entry. */
    private long usedIdsEnd;

    private @Nullable String user;

    LeaseTable(Records records, MeteredState state, LeaseLimits limits) {
        this.records = records;
        this.state = state;
        this.limits = limits;
    }

    LeaseLimits limits() {
        return limits;
    }

    /** The state's content is another one. */
    void reload() {
        byte[] time = records.get(Tables.LEASE_TIME);
        now = time == null ? 0 : Tables.number(time, 0);
        count = time == null ? 0 : Tables.number(time, 8);
        byte[] etcdId = records.get(Tables.ETCD_LEASE_ID);
        lastEtcdId = etcdId == null ? 0 : Tables.number(etcdId, 0);
        deadlines.clear();
        if (count > 0) {
            state.scan(Tables.leasesFrom(), Tables.leasesTo(), false, (key, record) -> {
                StoredLease lease = StoredLease.read(Tables.number(key, 1), record);
                deadlines.add(lease.deadline(), lease.id());
                return true;
            });
        }
    }

    /** Milliseconds that the leaders have counted; no date. */
    long now() {
        return now;
    }

    void pass(int millis) {
        now += millis;
        writeTime();
    }

    /** When a lease is over that is kept alive now. */
    long deadline(long ttlMillis) {
        return now + ttlMillis + SLACK_MILLIS;
    }

    /** The time that a live lease has left, as reported to clients: without the slack, which may have passed already. */
    long remainingMillis(StoredLease lease) {
        return Math.max(1, lease.deadline() - now - SLACK_MILLIS);
    }

    boolean isFull() {
        return count >= limits.leases();
    }

    long count() {
        return count;
    }

    /** One whose time is over is found until it has ended. */
    @Nullable
    StoredLease find(long lease) {
        byte[] record = records.get(Tables.leaseRecord(lease));
        return record == null ? null : StoredLease.read(lease, record);
    }

    /** Null when there is no such lease, or its time is over. */
    @Nullable
    StoredLease findAlive(long lease) {
        StoredLease found = find(lease);
        return found == null || isOver(found) ? null : found;
    }

    /** Like {@link #findAlive(long)}, but finds only etcd leases, or only the others. */
    @Nullable
    StoredLease findAlive(long lease, boolean etcd) {
        StoredLease found = findAlive(lease);
        return found != null && found.etcd() == etcd ? found : null;
    }

    /**
     * Returns the ID for a new etcd lease: {@code requested}, or an unused one if that is 0. Adding the revision, which leaps at a
     * restore, keeps a restored cluster from reissuing the IDs that were granted after its backup.
     */
    long takeEtcdId(long requested, long revision) {
        long id = Math.max(lastEtcdId, ETCD_IDS_FROM + revision);
        do {
            id++;
        } while (requested == 0 && find(id) != null);
        lastEtcdId = id;
        records.put(Tables.ETCD_LEASE_ID, Tables.numbers(id));
        return requested == 0 ? id : requested;
    }

    /** The next revision is about to become a lease's ID. Skips revisions that a client has chosen as IDs of etcd leases. */
    void skipIdsInUse(Revision revision) {
        long next = revision.next();
        if (findUnusedId(next, Long.MAX_VALUE) && usedIdsEnd > next) {
            revision.leap(usedIdsEnd - next);
        }
    }

    /** Does about {@code workMax} of the search that {@link #skipIdsInUse} needs, and returns whether it is complete. */
    boolean findUnusedId(long first, long workMax) {
        long before = state.work();
        usedIdsEnd = Math.max(usedIdsEnd, first);
        while (lastEtcdId != 0 && records.get(Tables.leaseRecord(usedIdsEnd)) != null) {
            usedIdsEnd++;
            if (state.work() - before >= workMax) {
                return false;
            }
        }
        return true;
    }

    void forgetUsedIds() {
        usedIdsEnd = 0;
    }

    boolean isOver(StoredLease lease) {
        return lease.deadline() <= now;
    }

    /** One that must exist. */
    StoredLease known(long lease) {
        StoredLease found = find(lease);
        if (found == null) {
            throw new AssertionError("the state refers to missing lease " + lease);
        }
        return found;
    }

    /** Whose the leases are that are made from here on; null: nobody's. */
    void madeBy(@Nullable String newUser) {
        user = newUser;
    }

    void add(StoredLease lease) {
        records.put(Tables.leaseRecord(lease.id()), lease.ownedBy(user).toRecord());
        deadlines.add(lease.deadline(), lease.id());
        count++;
        writeTime();
        // A lease has two entries at most: the second one when it is promoted in a lock's queue. The rest is of leases
        // that ended.
        if (deadlines.size() > 2 * count + SPARE_DEADLINES) {
            deadlines.sweep(SWEPT_PER_ADD, id -> records.get(Tables.leaseRecord(id)) != null);
        }
    }

    /** What has changed since it was found. */
    void change(StoredLease before, StoredLease after) {
        records.put(Tables.leaseRecord(after.id()), after.toRecord());
        if (after.deadline() < before.deadline()) {
            deadlines.add(after.deadline(), after.id());
        }
    }

    /** The lease itself; its keys are {@link #forgetKeys}'s. */
    void remove(long lease) {
        records.remove(Tables.leaseRecord(lease));
        count--;
        writeTime();
        if (count == 0) {
            deadlines.clear();
        }
    }

    private void writeTime() {
        records.put(Tables.LEASE_TIME, Tables.numbers(now, count));
    }

    /** The next lease that is to end, in the order of their deadlines; null when no time is over. */
    @Nullable
    StoredLease nextOver() {
        while (!deadlines.isEmpty() && deadlines.firstDeadline() <= now) {
            StoredLease first = find(deadlines.firstLease());
            if (first != null && first.deadline() == deadlines.firstDeadline()) {
                return first;
            }
            if (first != null && first.deadline() > deadlines.firstDeadline()) {
                deadlines.postponeFirst(first.deadline());
            } else {
                deadlines.removeFirst();
            }
        }
        return null;
    }

    /** No lease ends in fewer milliseconds; {@link Long#MAX_VALUE}: there is none. */
    long millisToNextEnd() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : Math.max(0, deadlines.firstDeadline() - now);
    }

    /** From now on {@code key} ends with {@code lease}, which exists. */
    void attach(long lease, Key key) {
        StoredLease found = known(lease);
        records.put(Tables.keyOfLeaseRecord(lease, key), NOTHING);
        change(found, found.withKeys(found.keys() + 1));
    }

    /** {@code key} does not end with {@code lease} any more; a lease that was made for keys ends with the last. */
    void detach(long lease, Key key) {
        StoredLease found = find(lease);
        if (found == null) {
            return; // This state has lost a write. The servers find that out by comparing theirs, and it is replaced.
        }
        StoredLease left;
        if (Objects.equals(found.ownKey(), key)) {
            left = found.withoutOwnKey();
        } else {
            records.remove(Tables.keyOfLeaseRecord(lease, key));
            left = found.withKeys(found.keys() - 1);
        }
        if (left.isOfKeys() && left.ownKey() == null && left.keys() == 0) {
            remove(lease);
        } else {
            change(found, left);
        }
    }

    /** The keys that end with a lease: they are not attached to it any more, and it is as it was. */
    List<Key> forgetKeys(StoredLease lease) {
        List<Key> keys = new ArrayList<>();
        if (lease.ownKey() != null) {
            keys.add(lease.ownKey());
        }
        if (lease.keys() > 0) {
            List<byte[]> rows = new ArrayList<>();
            byte[] from = Tables.keyOfLeaseRecord(lease.id(), null);
            state.scan(from, Tables.keysOfLeaseTo(lease.id()), false, (row, nothing) -> rows.add(row));
            for (byte[] row : rows) {
                records.remove(row, NOTHING);
                keys.add(Tables.keyOfLease(row));
            }
        }
        return keys;
    }

    /** Returns the keys of an etcd lease, in order. */
    List<Key> keysOf(StoredLease lease) {
        List<Key> keys = new ArrayList<>();
        byte[] from = Tables.keyOfLeaseRecord(lease.id(), null);
        state.scan(from, Tables.keysOfLeaseTo(lease.id()), false, (row, nothing) -> keys.add(Tables.keyOfLease(row)));
        return keys;
    }

    /** Whether every key of the lease is in one of the ranges. Reads one key per range, however many the lease has. */
    boolean keysAreWithin(StoredLease lease, List<KeyRange> ranges) {
        if (lease.ownKey() != null && rangeOf(lease.ownKey(), ranges) == null) {
            return false;
        }
        Key next = lease.keys() == 0 ? null : firstKey(lease.id(), Tables.keyOfLeaseRecord(lease.id(), null));
        while (next != null) {
            KeyRange range = rangeOf(next, ranges);
            if (range == null) {
                return false;
            }
            next = firstKey(lease.id(), Tables.keysOfLeaseAfter(lease.id(), range));
        }
        return true;
    }

    private @Nullable KeyRange rangeOf(Key key, List<KeyRange> ranges) {
        state.addWork((long) RANGE_WORK * ranges.size());
        KeyRange single = KeyRange.of(key);
        return ranges.stream()
                .filter(range -> range.contains(single))
                .findFirst()
                .orElse(null);
    }

    private @Nullable Key firstKey(long lease, byte[] from) {
        List<Key> found = new ArrayList<>(1);
        Queries.scan(state, from, Tables.keysOfLeaseTo(lease), false, 0, (row, nothing) -> {
            found.add(Tables.keyOfLease(row));
            return false;
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns up to {@code max} leases with ids above {@code after}, in unsigned order. Only etcd leases have negative ids. */
    List<StoredLease> list(long after, int max, boolean withNegative) {
        List<StoredLease> found = new ArrayList<>();
        byte[] end = withNegative ? Tables.leasesTo() : Tables.leaseRecord(Long.MIN_VALUE);
        Queries.scan(state, Tables.leaseRecord(after + 1), end, false, Integer.MAX_VALUE, (key, record) -> {
            found.add(StoredLease.read(Tables.number(key, 1), record));
            return found.size() < max;
        });
        return found;
    }
}
