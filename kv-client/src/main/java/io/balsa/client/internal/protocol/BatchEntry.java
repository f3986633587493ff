package io.balsa.client.internal.protocol;

import io.balsa.client.Consistency;
import io.balsa.client.internal.support.JsonBytes;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation encoded as an entry of a batch.
 *
 * @param key the key, prefix or lock name, which must be UTF-8; null if the operation has none
 * @param value the value or the JSON of a transaction; null if the operation has none
 * @param lifetime the TTL or the lease that the operation names, or null
 * @param writeId supplies the write ID when the entry is encoded, or is null
 * @param timeout how long the caller waits
 */
@SuppressWarnings("ArrayRecordComponent")
public record BatchEntry(
        Queue queue,
        Op op,
        byte @Nullable [] key,
        byte @Nullable [] value,
        Precondition condition,
        @Nullable Lifetime lifetime,
        @Nullable Fence fence,
        @Nullable IdempotencyKey idempotencyKey,
        @Nullable Supplier<WriteId> writeId,
        Duration timeout) {
    /**
     * The batch queues. Only operations of one queue share a batch, because a batch responds after its slowest operation,
     * and has one consistency level and one server.
     */
    public enum Queue {
        /** Puts and deletes without a fencing token, a TTL or a lease. */
        WRITES(Consistency.LINEARIZABLE),
        /** The other small writes, such as a leader's checkpoint, which bulk writes must not delay. */
        COORDINATION(Consistency.LINEARIZABLE),
        LARGE_COORDINATION(Consistency.LINEARIZABLE),
        /** The requests for locks, leases and permits, which a large value must not delay. */
        ACQUISITIONS(Consistency.LINEARIZABLE),
        RELEASES(Consistency.LINEARIZABLE),
        RENEWALS(Consistency.LINEARIZABLE),
        READS(Consistency.LINEARIZABLE),
        LEASE_READS(Consistency.LEASE),
        STALE_READS(Consistency.STALE);

        public final Consistency consistency;

        Queue(Consistency consistency) {
            this.consistency = consistency;
        }

        public static Queue ofReads(Consistency consistency) {
            return switch (consistency) {
                case LINEARIZABLE -> READS;
                case LEASE -> LEASE_READS;
                case STALE -> STALE_READS;
            };
        }

        /** Returns whether the operations change the store in a way that a repetition could not. */
        public boolean writes() {
            return switch (this) {
                case WRITES, COORDINATION, LARGE_COORDINATION, ACQUISITIONS, RELEASES -> true;
                case RENEWALS, READS, LEASE_READS, STALE_READS -> false;
            };
        }

        /** Returns the queue of a write of keys. */
        public static Queue ofWrite(
                Op op, @Nullable Fence fence, @Nullable Lifetime lifetime, byte @Nullable [] value) {
            if ((op == Op.PUT || op == Op.DELETE) && fence == null && lifetime == null) {
                return WRITES;
            }
            return value == null || value.length <= SMALL_BYTES_MAX ? COORDINATION : LARGE_COORDINATION;
        }
    }

    /** The operations, with the name of the field that has their {@link #key}. */
    public enum Op {
        GET("get", "key"),
        PUT("put", "key"),
        DELETE("delete", "key"),
        APPEND("append", "prefix"),
        TXN("txn", ""),
        GRANT("grant", ""),
        KEEPALIVE("keepalive", ""),
        REVOKE("revoke", ""),
        TRY_LOCK("lock", "name"),
        /** Joins the lock's queue if it is held. */
        LOCK("lock", "name");

        final String text;
        final String keyField;

        Op(String text, String keyField) {
            this.text = text;
            this.keyField = keyField;
        }
    }

    /** The size up to which a request does not compete with the next for the link. */
    public static final int SMALL_BYTES_MAX = 16 << 10;

    /** An upper bound on the bytes of an entry's field names, numbers and punctuation. */
    private static final int FRAME_BYTES_MAX = 200;

    public static BatchEntry renewal(long lease, Duration timeout) {
        return new BatchEntry(
                Queue.RENEWALS,
                Op.KEEPALIVE,
                null,
                null,
                Precondition.NONE,
                Lifetime.of(lease),
                null,
                null,
                null,
                timeout);
    }

    BatchEntry with(Supplier<WriteId> id) {
        return new BatchEntry(queue, op, key, value, condition, lifetime, fence, null, id, timeout);
    }

    public boolean isRepeatable() {
        return !queue.writes() || op == Op.REVOKE || writeId != null || idempotencyKey != null;
    }

    /**
     * Returns an upper bound on the size in either {@link BatchFormat}. Escaping expands a byte of text to at most six bytes,
     * and percent-encoding a character to nine.
     */
    public int bytesMax() {
        int valueBytes = value == null ? 0 : value.length;
        int idBytes = writeId != null ? WriteId.BYTES : idempotencyKey == null ? 0 : idempotencyKey.text.length();
        return FRAME_BYTES_MAX
                + JsonBytes.TEXT_BYTES_MORE
                + (key == null ? 0 : 6 * key.length)
                + (isLock() ? 6 * valueBytes : JsonBytes.base64Length(valueBytes))
                + (fence == null ? 0 : 9 * fence.lock().length())
                + 2 * idBytes;
    }

    boolean isLock() {
        return op == Op.LOCK || op == Op.TRY_LOCK;
    }

    public void writeTo(JsonBytes json) {
        json.raw("{\"op\":\"").raw(op.text).raw("\"");
        if (key != null) {
            json.raw(",\"").raw(op.keyField).raw("\":").text(key, Integer.MAX_VALUE);
        }
        if (value != null && op == Op.TXN) {
            json.raw(",\"txn\":").raw(value);
        } else if (value != null && isLock()) {
            json.raw(op == Op.LOCK ? ",\"queue\":true,\"value\":" : ",\"value\":")
                    .text(value, Integer.MAX_VALUE);
        } else if (value != null) {
            json.value(value);
        }
        json.raw(condition.json());
        if (lifetime != null) {
            lifetime.writeTo(json);
        }
        if (fence != null) {
            json.raw(",\"fence\":\"").raw(fence.header()).raw("\"");
        }
        if (writeId != null) {
            json.raw(",\"writeId\":\"").raw(writeId.get().toHex()).raw("\"");
        }
        if (idempotencyKey != null) {
            json.raw(",\"idempotencyKey\":");
            json.text(JsonBytes.ascii(idempotencyKey.text), Integer.MAX_VALUE);
        }
        json.raw("}");
    }
}
