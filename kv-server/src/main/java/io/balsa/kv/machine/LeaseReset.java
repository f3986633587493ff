package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.State;

/**
 * Ends the old cluster's leases in a restore or recovery, because their holders may have changed in log entries that were
 * lost. Locks and granted leases are removed with their keys.
 *
 * <p>Keys that were written with a TTL are data, so they stay until their deadline. But a client may treat such a key as a
 * lock, and renew it by its lease or by a conditional write. The key therefore gets a new lease ID and a new
 * {@code modRevision}, which no former holder knows.
 *
 * <p>Every step can be repeated after a crash.
 */
final class LeaseReset {
    private final State state;
    private final Records records;
    private final LeaseTable leases;
    private final BulkRemoval bulk;

    private long lastId;

    LeaseReset(State state, Records records, LeaseTable leases, BulkRemoval bulk) {
        this.state = state;
        this.records = records;
        this.leases = leases;
        this.bulk = bulk;
    }

    /** Returns the number of keys that a reset removes with this lease. */
    static int removedKeys(StoredLease lease) {
        return lease.createdForKey() ? 0 : lease.totalKeys();
    }

    /** Returns the number of keys that a reset would remove from a state. */
    static long removedKeys(State state) {
        long[] keys = {0};
        state.scan(Tables.leasesFrom(), Tables.leasesTo(), false, (key, record) -> {
            keys[0] += removedKeys(StoredLease.read(Tables.number(key, 1), record));
            return true;
        });
        return keys[0];
    }

    /**
     * Ends the leases. Reload the {@link LeaseTable} afterwards.
     *
     * @param firstRevision a number above all native lease IDs of the old cluster
     * @return the revision for the new cluster: {@code firstRevision}, or one above the new lease IDs
     */
    long run(long firstRevision) {
        bulk.removeIf(
                Tables.keysFrom(new byte[0]),
                Tables.keysTo(null),
                (key, record) -> Tables.lease(record) != 0 && !isForKey(Tables.lease(record)));
        // The keys of these tables all begin with a lease ID.
        bulk.removeIf(Tables.leasesFrom(), Tables.locksFrom(new byte[0]), (key, record) -> !isOfLeaseForKey(key));
        bulk.removeIf(Tables.longKeyBytesFrom(), Tables.longKeyBytesTo(), (key, record) -> !isOfLeaseForKey(key));
        bulk.removeAll(Tables.locksFrom(new byte[0]), Tables.locksTo(null));

        lastId = firstRevision;
        byte[] newIdsFrom = Tables.leaseRecord(firstRevision + 1);
        for (byte[] key : RecordKeys.between(state, newIdsFrom, Tables.leasesTo())) {
            lastId = Tables.number(key, 1); // An interrupted reset has issued this ID.
        }
        for (byte[] key : RecordKeys.between(state, Tables.leasesFrom(), newIdsFrom)) {
            replace(leases.require(Tables.number(key, 1)));
        }
        leases.recount();
        return lastId == firstRevision ? firstRevision : lastId + 1;
    }

    private boolean isOfLeaseForKey(byte[] recordKey) {
        return isForKey(Tables.number(recordKey, 1));
    }

    private boolean isForKey(long id) {
        StoredLease lease = leases.find(id);
        return lease != null && lease.createdForKey();
    }

    /** Moves the keys of a lease to a new one with the same deadline. The old lease is removed with its last key. */
    private void replace(StoredLease old) {
        long id = lastId + 1;
        if (old.ownKey() != null) {
            move(old.ownKey(), old, id);
        }
        if (old.keys() > 0) {
            byte[] from = Tables.keyOfLeaseRecord(old.id(), null);
            for (byte[] row : RecordKeys.between(state, from, Tables.keysOfLeaseTo(old.id()))) {
                move(Tables.keyOfLease(row), old, id);
            }
        }
    }

    private void move(Key key, StoredLease old, long id) {
        byte[] recordKey = Tables.keyRecord(key);
        byte[] before = records.get(recordKey);
        leases.detach(old.id(), key);
        if (before == null) {
            return; // An interrupted recovery by an earlier release has removed the key.
        }
        if (id > lastId) {
            lastId = id;
            leases.add(
                    StoredLease.forKey(key, id, old.deadline(), old.ttlMillis()).withOwner(old.owner()));
        } else {
            leases.attach(id, key);
        }
        KeyValue kept = Tables.keyValue(key, before, true);
        records.put(
                recordKey, before, Tables.keyValueRecord(kept.createRevision(), id, kept.version(), id, kept.value()));
        bulk.changed(2 * recordKey.length + before.length);
    }
}
