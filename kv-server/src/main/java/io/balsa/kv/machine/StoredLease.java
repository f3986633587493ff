package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Role;
import io.balsa.kv.codec.OutcomeCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a lease.
 *
 * <pre>
 *   deadline:8 | ttlMillis:8 | keys:4 | type:1 = 0
 *                                       type:1 = 1  ownKey, to the end; empty once that key is detached
 *                                       type:1 = 2  previous:8 | next:8 | nameLength:2 | name | value, to the end
 *                                       type:1 = 3  an etcd lease
 *                                       type:1 + 4  ownerLength:1 | owner | the fields of the base type
 * </pre>
 *
 * @param deadline the expiry time on the lease clock, {@link LeaseTable#now}
 * @param keys the number of attached keys, not counting {@code ownKey}
 * @param createdForKey whether a put with a TTL created the lease. Such a lease is removed with its last key
 * @param ownKey the key of that put, while it is attached; otherwise null
 * @param queueEntry the lease's entry in a lock's queue; null if it has none
 * @param owner the user who may renew and revoke the lease, besides operators; null if it has no owner
 */
record StoredLease(
        long id,
        long deadline,
        long ttlMillis,
        int keys,
        boolean createdForKey,
        @Nullable Key ownKey,
        @Nullable QueueEntry queueEntry,
        @Nullable String owner,
        LeaseKind kind) {
    private static final byte PLAIN = 0;
    private static final byte CREATED_FOR_KEY = 1;
    private static final byte IN_A_QUEUE = 2;
    private static final byte ETCD = 3;
    private static final byte IS_OWNED = 4;
    private static final int FIXED_BYTES = 21;

    /** An entry in the queue of the lock {@code name}, with its neighbors' lease IDs; 0 at either end. */
    record QueueEntry(long previous, long next, Key name, ByteBuffer value) {
        QueueEntry withPrevious(long other) {
            return new QueueEntry(other, next, name, value);
        }

        QueueEntry withNext(long other) {
            return new QueueEntry(previous, other, name, value);
        }
    }

    static StoredLease plain(long id, long deadline, long ttlMillis) {
        return new StoredLease(id, deadline, ttlMillis, 0, false, null, null, null, LeaseKind.NATIVE);
    }

    static StoredLease ofEtcd(long id, long deadline, long ttlMillis) {
        return new StoredLease(id, deadline, ttlMillis, 0, false, null, null, null, LeaseKind.ETCD);
    }

    static StoredLease forKey(Key ownKey, long id, long deadline, long ttlMillis) {
        return new StoredLease(id, deadline, ttlMillis, 0, true, ownKey, null, null, LeaseKind.NATIVE);
    }

    static StoredLease forLock(QueueEntry queueEntry, long id, long deadline, long ttlMillis) {
        return new StoredLease(id, deadline, ttlMillis, 0, false, null, queueEntry, null, LeaseKind.NATIVE);
    }

    /** Returns the number of attached keys, including {@link #ownKey}. */
    int totalKeys() {
        return keys + (ownKey == null ? 0 : 1);
    }

    StoredLease withDeadline(long newDeadline) {
        return new StoredLease(id, newDeadline, ttlMillis, keys, createdForKey, ownKey, queueEntry, owner, kind);
    }

    StoredLease withKeys(int count) {
        return new StoredLease(id, deadline, ttlMillis, count, createdForKey, ownKey, queueEntry, owner, kind);
    }

    StoredLease withoutOwnKey() {
        return new StoredLease(id, deadline, ttlMillis, keys, createdForKey, null, queueEntry, owner, kind);
    }

    StoredLease withQueueEntry(QueueEntry newQueueEntry) {
        return new StoredLease(id, deadline, ttlMillis, keys, createdForKey, ownKey, newQueueEntry, owner, kind);
    }

    StoredLease withOwner(@Nullable String user) {
        return new StoredLease(id, deadline, ttlMillis, keys, createdForKey, ownKey, queueEntry, user, kind);
    }

    byte[] toRecord() {
        ByteBuffer record = ByteBuffer.allocate(FIXED_BYTES + restBytes());
        record.putLong(deadline).putLong(ttlMillis).putInt(keys);
        byte type = kind == LeaseKind.ETCD
                ? ETCD
                : createdForKey ? CREATED_FOR_KEY : queueEntry == null ? PLAIN : IN_A_QUEUE;
        if (owner == null) {
            record.put(type);
        } else {
            record.put((byte) (type | IS_OWNED)).put((byte) owner.length());
            record.put(owner.getBytes(StandardCharsets.US_ASCII));
        }
        if (createdForKey) {
            record.put(ownKey == null ? new byte[0] : ownKey.sharedBytes());
        } else if (queueEntry != null) {
            record.putLong(queueEntry.previous).putLong(queueEntry.next);
            record.putShort((short) queueEntry.name.length()).put(queueEntry.name.sharedBytes());
            record.put(queueEntry.value.duplicate());
        }
        return record.array();
    }

    private int restBytes() {
        int ownerBytes = owner == null ? 0 : 1 + owner.length();
        if (queueEntry != null) {
            return ownerBytes + 18 + queueEntry.name.length() + queueEntry.value.remaining();
        }
        return ownerBytes + (ownKey == null ? 0 : ownKey.length());
    }

    static StoredLease read(long id, byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        long deadline = in.getLong();
        long ttlMillis = in.getLong();
        int keys = in.getInt();
        byte type = in.get();
        String owner = null;
        if ((type & IS_OWNED) != 0) {
            byte[] name = new byte[in.get()];
            in.get(name);
            owner = new String(name, StandardCharsets.US_ASCII);
            if (!Role.isValidName(owner)) {
                throw new AssertionError("a stored lease has an invalid owner name");
            }
        }
        return read(type & ~IS_OWNED, id, deadline, ttlMillis, keys, in).withOwner(owner);
    }

    private static StoredLease read(int type, long id, long deadline, long ttlMillis, int keys, ByteBuffer in) {
        return switch (type) {
            case PLAIN -> plain(id, deadline, ttlMillis).withKeys(keys);
            case ETCD -> ofEtcd(id, deadline, ttlMillis).withKeys(keys);
            case CREATED_FOR_KEY -> {
                Key ownKey = in.hasRemaining() ? Key.wrap(OutcomeCodec.readRemaining(in)) : null;
                yield new StoredLease(id, deadline, ttlMillis, keys, true, ownKey, null, null, LeaseKind.NATIVE);
            }
            case IN_A_QUEUE -> {
                long previous = in.getLong();
                long next = in.getLong();
                byte[] name = new byte[Short.toUnsignedInt(in.getShort())];
                in.get(name);
                QueueEntry queueEntry = new QueueEntry(
                        previous, next, Key.wrap(name), in.slice().asReadOnlyBuffer());
                yield forLock(queueEntry, id, deadline, ttlMillis).withKeys(keys);
            }
            default -> throw new AssertionError("unknown stored lease type " + type);
        };
    }
}
