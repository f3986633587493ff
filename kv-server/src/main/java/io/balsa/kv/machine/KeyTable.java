package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.TxnCondition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores the clients' keys and applies the commands that change them. Owned by the state machine's thread. */
final class KeyTable {
    private final Records records;
    private final Revision revision;
    private final LeaseTable leases;
    private final ChangeRecorder changes;
    private final VersionRules rules;
    private final PendingSteps pending;

    KeyTable(
            Records records,
            Revision revision,
            LeaseTable leases,
            ChangeRecorder changes,
            VersionRules rules,
            PendingSteps pending) {
        this.records = records;
        this.revision = revision;
        this.leases = leases;
        this.changes = changes;
        this.rules = rules;
        this.pending = pending;
    }

    Outcome put(Command.Put put) {
        return put(put, 0, 0, null);
    }

    /**
     * Puts a key if its precondition holds.
     *
     * @param lease an existing lease to attach the key to; 0 for none
     * @param ttlMillis the TTL of a new lease to create for this key; 0 for none
     * @param owner the owner of that new lease
     */
    private Outcome put(Command.Put put, long lease, long ttlMillis, @Nullable String owner) {
        byte[] record = Tables.keyRecord(put.key());
        byte[] previous = records.get(record);
        if (!put.precondition().holds(modRevision(previous))) {
            return new Outcome.PreconditionFailed(revision.last(), modRevision(previous));
        }
        long modRevision = revision.allocate();
        long version = previous == null ? 1 : Tables.version(previous) + 1;
        long createRevision = previous == null ? modRevision : Tables.createRevision(previous);
        long attached = ttlMillis == 0 ? lease : modRevision;
        byte[] next = Tables.keyValueRecord(createRevision, modRevision, version, attached, put.value());
        markIfLong(put.key());
        records.put(record, previous, next);
        changes.changed(modRevision, record, previous, next);
        if (ttlMillis != 0) {
            leases.add(StoredLease.forKey(put.key(), modRevision, leases.deadline(ttlMillis), ttlMillis)
                    .withOwner(owner));
            moveLease(put.key(), lease(previous), 0);
        } else {
            moveLease(put.key(), lease(previous), lease);
        }
        return new Outcome.Written(
                modRevision, version, createRevision, previous(put.key(), previous, put.returnPrevious()));
    }

    Outcome delete(Command.Delete delete) {
        byte[] record = Tables.keyRecord(delete.key());
        byte[] previous = records.get(record);
        if (!delete.precondition().holds(modRevision(previous))) {
            return new Outcome.PreconditionFailed(revision.last(), modRevision(previous));
        }
        if (previous == null) {
            return new Outcome.Deleted(revision.last(), 0, null);
        }
        long deletedAt = revision.allocate();
        records.remove(record, previous);
        changes.changed(deletedAt, record, previous, null);
        moveLease(delete.key(), lease(previous), 0);
        return new Outcome.Deleted(deletedAt, 1, previous(delete.key(), previous, delete.returnPrevious()));
    }

    Outcome deleteRange(DeletedKeys keys) {
        var _ = keys.proceed(Long.MAX_VALUE);
        List<byte[]> found = keys.records();
        if (keys.isTooLarge()) {
            return new Outcome.RangeTooLarge(revision.last(), found.size());
        }
        if (found.isEmpty()) {
            return new Outcome.Deleted(revision.last(), 0, null);
        }
        long deletedAt = revision.allocate();
        pending.forEach(found, record -> {
            byte[] before = records.get(record);
            records.remove(record, before);
            changes.removed(deletedAt, record, before, false);
            if (lease(before) != 0) {
                leases.detach(lease(before), Tables.key(record));
            }
        });
        return new Outcome.Deleted(deletedAt, found.size(), null);
    }

    Outcome append(Command.Append append) {
        return put(putOf(append));
    }

    private Command.Put putOf(Command.Append append) {
        return new Command.Put(append.keyAt(revision.next()), append.value(), Precondition.ABSENT, false);
    }

    Outcome putWithLease(Command.WithLease withLease, @Nullable String owner) {
        if (withLease.lease() == 0) {
            leases.skipIdsInUse(revision);
        }
        Command.Put put = withLease.command() instanceof Command.Append append
                ? putOf(append)
                : (Command.Put) withLease.command();
        long lease = withLease.lease();
        Outcome rejection = lease == 0 ? checkNewLease(put.key()) : checkLease(lease, put.key(), find(put.key()));
        return rejection == null ? put(put, lease, withLease.ttlMillis(), owner) : rejection;
    }

    private @Nullable Outcome checkNewLease(Key key) {
        return leases.isFull() && !(rules.corrected() && freesLease(key))
                ? new Outcome.LeasesFull(revision.last(), leases.limits().leases(), false)
                : null;
    }

    /**
     * Returns whether moving the key to another lease would remove its current one, which exists only for this key's
     * TTL.
     */
    private boolean freesLease(Key key) {
        StoredLease present = leases.find(lease(records.get(Tables.keyRecord(key))));
        return present != null && present.createdForKey() && present.totalKeys() == 1;
    }

    /** Returns a rejection if {@link #setAll} would attach too many keys to a lease, and otherwise null. */
    @Nullable
    Outcome checkLeaseKeyLimits(Map<Key, @Nullable KeyValue> changed) {
        if (!rules.corrected()) {
            return null;
        }
        Map<Long, Integer> puts = new TreeMap<>();
        for (KeyValue next : changed.values()) {
            if (next != null && next.lease() != 0) {
                puts.merge(next.lease(), 1, Integer::sum);
            }
        }
        int max = leases.limits().keysPerLease();
        for (Map.Entry<Long, Integer> target : puts.entrySet()) {
            StoredLease lease = leases.find(target.getKey());
            if (lease != null
                    && lease.keys() + target.getValue() > max
                    && growth(lease, changed) > Math.max(0, max - lease.keys())) {
                return new Outcome.LeasesFull(revision.last(), max, true);
            }
        }
        return null;
    }

    private int growth(StoredLease lease, Map<Key, @Nullable KeyValue> changed) {
        int growth = 0;
        for (Map.Entry<Key, @Nullable KeyValue> change : changed.entrySet()) {
            KeyValue next = change.getValue();
            if (!Objects.equals(change.getKey(), lease.ownKey())) {
                growth += next != null && next.lease() == lease.id() ? 1 : 0;
                growth -= records.get(Tables.keyOfLeaseRecord(lease.id(), change.getKey())) == null ? 0 : 1;
            }
        }
        return growth;
    }

    /** Returns a rejection if the lease is missing, expired or too full to attach the key, and otherwise null. */
    @Nullable
    Outcome checkLease(long lease, Key key, @Nullable KeyValue current) {
        StoredLease found = leases.findAlive(lease);
        if (found == null) {
            return new Outcome.LeaseNotFound(revision.last(), lease);
        }
        boolean isNew = current == null || current.lease() != lease;
        boolean isFullOfLongKeys = key.isLong() && leases.longKeyBytes(found) >= LeaseCommand.LONG_KEY_BYTES_MAX;
        return isNew && (isFullOfLongKeys || found.keys() >= leases.limits().keysPerLease())
                ? new Outcome.LeasesFull(revision.last(), leases.limits().keysPerLease(), true)
                : null;
    }

    /** Like {@link #checkLease}, but the lease must be an etcd lease. */
    @Nullable
    Outcome checkEtcdLease(long lease, Key key, @Nullable KeyValue current) {
        return leases.findAlive(lease, LeaseKind.ETCD) == null
                ? new Outcome.LeaseNotFound(revision.last(), lease)
                : checkLease(lease, key, current);
    }

    @Nullable
    KeyValue find(Key key) {
        byte[] record = records.getAndKeep(Tables.keyRecord(key));
        return record == null ? null : Tables.keyValue(key, record, true);
    }

    /** Like {@link #find}, with an empty value. */
    @Nullable
    KeyValue findMetadata(Key key) {
        byte[] head = records.getHead(Tables.keyRecord(key));
        return head == null ? null : Tables.keyValue(key, head, false);
    }

    /** Returns whether a key that is read now stays in memory until the current log entry is applied. */
    boolean keepsReadKeys() {
        return records.canKeepMore();
    }

    boolean satisfies(TxnCondition.SingleKey condition) {
        Key key = condition.key();
        return condition instanceof TxnCondition.ValueIs value
                ? records.mayHaveValueBytes(
                                Tables.keyRecord(key), value.expected().remaining())
                        && value.holds(find(key))
                : condition.holds(findMetadata(key));
    }

    /** Returns the key as it will be after a put at {@code modRevision}; {@code before} is null for a new key. */
    static KeyValue next(Key key, @Nullable KeyValue before, ByteBuffer value, long modRevision, long lease) {
        return before == null
                ? new KeyValue(key, value, 1, modRevision, modRevision, lease)
                : new KeyValue(key, value, before.version() + 1, before.createRevision(), modRevision, lease);
    }

    /**
     * Writes a transaction's changes at one revision; a null value deletes the key. All keys are attached to their new
     * leases before any is detached from its old one. A lease created by a put with a TTL is removed with its last key,
     * so detaching first could remove a lease that another key is about to use. Many changes are written as
     * pending steps.
     *
     * @param ownKey a new key whose lease already names it as its own, or null
     */
    void setAll(Map<Key, @Nullable KeyValue> changed, Iterable<Key> order, @Nullable Key ownKey) {
        Map<Key, Long> formerLeases = new TreeMap<>();
        Consumer<Key> write = key -> {
            KeyValue next = changed.get(key);
            long from = lease(replace(key, next));
            long to = next == null ? 0 : next.lease();
            if (from != to && !Objects.equals(key, ownKey)) {
                moveLease(key, 0, to);
                formerLeases.put(key, from);
            }
        };
        Consumer<Map.Entry<Key, Long>> detach = former -> moveLease(former.getKey(), former.getValue(), 0);
        if (changed.size() <= Command.Txn.ENTRIES_MAX) {
            order.forEach(write);
            formerLeases.entrySet().forEach(detach);
        } else {
            revision.allocate();
            pending.forEach(order, write);
            pending.forEach(formerLeases.entrySet(), detach);
        }
    }

    /** Queues the deletion of all keys of a lease that was revoked or has expired. */
    void deleteWithLease(StoredLease lease, boolean expired) {
        if (lease.totalKeys() == 0) {
            return;
        }
        long endedAt = revision.allocate();
        leases.detachAllKeys(lease, pending, key -> {
            byte[] record = Tables.keyRecord(key);
            byte[] before = records.get(record);
            records.remove(record, before);
            changes.removed(endedAt, record, before, expired);
        });
    }

    /** Writes a key, or deletes it if {@code next} is null. Returns the previous record, possibly without its value. */
    private byte @Nullable [] replace(Key key, @Nullable KeyValue next) {
        long changedAt = revision.allocate();
        byte[] record = Tables.keyRecord(key);
        byte[] before = changes.needsPrevious() ? records.get(record) : records.getHead(record);
        byte[] keyValue = next == null
                ? null
                : Tables.keyValueRecord(next.createRevision(), changedAt, next.version(), next.lease(), next.value());
        if (keyValue == null) {
            records.remove(record, before);
        } else {
            markIfLong(key);
            records.put(record, before, keyValue);
        }
        changes.changed(changedAt, record, before, keyValue);
        return before;
    }

    private void markIfLong(Key key) {
        if (key.isLong()) {
            rules.markVersion7Data();
        }
    }

    private void moveLease(Key key, long from, long to) {
        if (from == to) {
            return;
        }
        if (to != 0) {
            leases.attach(to, key);
        }
        if (from != 0) {
            leases.detach(from, key);
        }
    }

    private static long lease(byte @Nullable [] keyValueRecord) {
        return keyValueRecord == null ? 0 : Tables.lease(keyValueRecord);
    }

    private static long modRevision(byte @Nullable [] keyValueRecord) {
        return keyValueRecord == null ? 0 : Tables.modRevision(keyValueRecord);
    }

    private static @Nullable KeyValue previous(Key key, byte @Nullable [] keyValueRecord, boolean requested) {
        return requested && keyValueRecord != null ? Tables.keyValue(key, keyValueRecord, true) : null;
    }
}
