package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores leases, their attached keys and the lease clock, which advances only through log entries from the leader. Call
 * {@link #reload} first. Owned by the state machine's thread.
 */
final class LeaseTable {
    /**
     * Added to every deadline so that no lease expires early. The lease clock may lag by this much, because the leader
     * does not replicate shorter intervals of elapsed time.
     */
    private static final long SLACK_MILLIS = 10;

    private static final int SPARE_DEADLINES = 10_000;

    private static final int SWEPT_PER_ADD = 8;

    /** Comparing a key with a range takes about as long as copying this many bytes. */
    private static final int RANGE_WORK = 16;

    /**
     * The lowest generated etcd lease ID: above all revisions, and well below 2^53, up to which JSON numbers are exact.
     */
    private static final long ETCD_IDS_FROM = 1L << 52;

    private static final byte[] EMPTY_VALUE = {};

    private final Records records;
    private final MeteredState state;
    private final StateLimits limits;
    private final VersionRules rules;

    /**
     * Holds an entry for each lease, with its deadline or an earlier one. Renewals do not update the heap; an outdated
     * entry is corrected when it reaches the top. Heaps may differ between servers, but the expiry order does not.
     */
    private final DeadlineHeap deadlines = new DeadlineHeap();

    private long now;
    private long count;

    /** The last generated etcd lease ID; 0 until the first etcd lease is granted. */
    private long lastEtcdId;

    /**
     * The progress of the search for an unused lease ID: all IDs from the next revision up to this value (exclusive)
     * are in use. It is reset for each log entry.
     */
    private long usedIdsEnd;

    LeaseTable(Records records, MeteredState state, StateLimits limits, VersionRules rules) {
        this.records = records;
        this.state = state;
        this.limits = limits;
        this.rules = rules;
    }

    StateLimits limits() {
        return limits;
    }

    /** Rebuilds the lease clock, the counters and the deadline heap from the state. */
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

    /** Returns the lease clock: the total milliseconds that leaders have replicated, not wall-clock time. */
    long now() {
        return now;
    }

    void advanceClock(int millis) {
        now += millis;
        writeTime();
    }

    /** Returns the deadline, on the lease clock, of a lease that is granted or renewed now. */
    long deadline(long ttlMillis) {
        return now + ttlMillis + SLACK_MILLIS;
    }

    /** Returns the remaining time of a live lease as reported to clients, without {@link #SLACK_MILLIS}. */
    long remainingMillis(StoredLease lease) {
        return Math.max(1, lease.deadline() - now - SLACK_MILLIS);
    }

    boolean isFull() {
        return count >= limits.leases();
    }

    long count() {
        return count;
    }

    /** Returns the lease, even if it has expired but is not removed yet, or null if there is none. */
    @Nullable
    StoredLease find(long lease) {
        byte[] record = records.get(Tables.leaseRecord(lease));
        return record == null ? null : StoredLease.read(lease, record);
    }

    /** Returns the lease, or null if it does not exist or has expired. */
    @Nullable
    StoredLease findAlive(long lease) {
        StoredLease found = find(lease);
        return found == null || isExpired(found) ? null : found;
    }

    /** Like {@link #findAlive(long)}, but finds only leases of the given kind. */
    @Nullable
    StoredLease findAlive(long lease, LeaseKind kind) {
        StoredLease found = findAlive(lease);
        return found != null && found.kind() == kind ? found : null;
    }

    /**
     * Returns the ID for a new etcd lease: {@code requested}, or an unused one if that is 0. Generated IDs include the
     * revision, which jumps at a restore, so a restored cluster does not reissue IDs granted after its backup.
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

    /**
     * Skips revisions that etcd leases use as their IDs, because a new native lease takes the next revision as its ID.
     */
    void skipIdsInUse(Revision revision) {
        long next = revision.next();
        if (findUnusedId(next, Long.MAX_VALUE) && usedIdsEnd > next) {
            revision.skip(usedIdsEnd - next);
        }
    }

    /**
     * Searches for the first unused lease ID from {@code first} on, for {@link #skipIdsInUse}. Returns false if it
     * paused after {@code workMax} units of work.
     */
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

    void resetUsedIds() {
        usedIdsEnd = 0;
    }

    boolean isExpired(StoredLease lease) {
        return lease.deadline() <= now;
    }

    /** Returns a lease that must exist; otherwise throws AssertionError. */
    StoredLease require(long lease) {
        StoredLease found = find(lease);
        if (found == null) {
            throw new AssertionError("the state refers to missing lease " + lease);
        }
        return found;
    }

    void add(StoredLease lease) {
        records.put(Tables.leaseRecord(lease.id()), lease.toRecord());
        deadlines.add(lease.deadline(), lease.id());
        count++;
        writeTime();
        // The deadline heap has at most two entries per existing lease; the second is added when a waiter acquires its
        // lock. If the heap is larger than that, it contains entries of removed leases, so sweep some of them.
        if (deadlines.size() > 2 * count + SPARE_DEADLINES) {
            deadlines.sweep(SWEPT_PER_ADD, id -> records.get(Tables.leaseRecord(id)) != null);
        }
    }

    /** Stores an updated lease. Adds a heap entry if its deadline became earlier. */
    void update(StoredLease before, StoredLease after) {
        records.put(Tables.leaseRecord(after.id()), after.toRecord());
        if (after.deadline() < before.deadline()) {
            deadlines.add(after.deadline(), after.id());
        }
    }

    /** Removes a lease. Its keys must be detached first, for example by {@link #detachAllKeys}. */
    void remove(long lease) {
        records.remove(Tables.leaseRecord(lease));
        count--;
        writeTime();
        if (count == 0) {
            deadlines.clear();
        }
    }

    /** Corrects the number of leases after their records were removed directly. */
    void recount() {
        count = 0;
        state.scanHeads(Tables.leasesFrom(), Tables.leasesTo(), false, 0, (key, none) -> ++count > 0);
        writeTime();
    }

    private void writeTime() {
        records.put(Tables.LEASE_TIME, Tables.numbers(now, count));
    }

    /** Returns the expired lease with the earliest deadline, or null if none has expired. */
    @Nullable
    StoredLease nextExpired() {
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

    /** Returns a lower bound on the time until the next lease expires, or {@link Long#MAX_VALUE} without leases. */
    long millisToNextExpiry() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : Math.max(0, deadlines.firstDeadline() - now);
    }

    void attach(long lease, Key key) {
        StoredLease found = require(lease);
        records.put(Tables.keyOfLeaseRecord(lease, key), EMPTY_VALUE);
        countIfLong(found, key, 1);
        update(found, found.withKeys(found.keys() + 1));
    }

    /** Detaches a key from a lease. A lease that was created by a put with a TTL is removed with its last key. */
    void detach(long lease, Key key) {
        StoredLease found = find(lease);
        if (found == null) {
            return; // This server's state has diverged. The comparison of state hashes will detect that.
        }
        StoredLease updated;
        if (Objects.equals(found.ownKey(), key)) {
            updated = found.withoutOwnKey();
        } else {
            records.remove(Tables.keyOfLeaseRecord(lease, key));
            countIfLong(found, key, -1);
            updated = found.withKeys(found.keys() - 1);
        }
        if (updated.createdForKey() && updated.ownKey() == null && updated.keys() == 0) {
            remove(lease);
        } else {
            update(found, updated);
        }
    }

    /**
     * Queues one step for each key of the lease, which removes its attachment and passes it to {@code detached}. The
     * steps do not access the lease's own record.
     */
    void detachAllKeys(StoredLease lease, PendingSteps pending, Consumer<Key> detached) {
        if (lease.ownKey() != null) {
            pending.forEach(List.of(lease.ownKey()), detached);
        }
        if (lease.keys() > 0) {
            byte[] from = Tables.keyOfLeaseRecord(lease.id(), null);
            pending.forEach(RecordKeys.between(state, from, Tables.keysOfLeaseTo(lease.id())), row -> {
                records.remove(row, EMPTY_VALUE);
                detached.accept(Tables.keyOfLease(row));
            });
            if (longKeyBytes(lease) > 0) {
                records.remove(Tables.longKeyBytesRecord(lease.id()));
            }
        }
    }

    /** Returns the total length of the long keys that are attached to a lease, apart from its own key. */
    long longKeyBytes(StoredLease lease) {
        byte[] record = rules.hasVersion7Data() ? records.get(Tables.longKeyBytesRecord(lease.id())) : null;
        return record == null ? 0 : Tables.number(record, 0);
    }

    private void countIfLong(StoredLease lease, Key key, int sign) {
        if (key.isLong()) {
            long bytes = longKeyBytes(lease) + (long) sign * key.length();
            if (bytes == 0) {
                records.remove(Tables.longKeyBytesRecord(lease.id()));
            } else {
                records.put(Tables.longKeyBytesRecord(lease.id()), Tables.numbers(bytes));
            }
        }
    }

    /** Returns the keys of an etcd lease, in order. */
    List<Key> keysOf(StoredLease lease) {
        List<Key> keys = new ArrayList<>();
        byte[] from = Tables.keyOfLeaseRecord(lease.id(), null);
        state.scan(from, Tables.keysOfLeaseTo(lease.id()), false, (row, _) -> keys.add(Tables.keyOfLease(row)));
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
        Queries.scan(state, from, Tables.keysOfLeaseTo(lease), false, 0, (row, _) -> {
            found.add(Tables.keyOfLease(row));
            return false;
        });
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Returns up to {@code max} leases with IDs above {@code after}, in unsigned order. Only etcd leases have negative
     * IDs.
     */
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
