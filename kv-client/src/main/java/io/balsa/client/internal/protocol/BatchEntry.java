package io.balsa.client.internal.protocol;

import io.balsa.client.Consistency;
import io.balsa.client.internal.support.JsonBytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation encoded as an entry of a batch.
 *
 * @param key the key, which must be UTF-8; for a renewal, the lease ID in decimal
 * @param value the value, or null if the operation has none
 * @param writeId supplies the write ID when the entry is encoded, or is null
 * @param timeout how long the caller waits
 */
@SuppressWarnings("ArrayRecordComponent")
public record BatchEntry(
        Queue queue,
        String op,
        byte[] key,
        byte @Nullable [] value,
        Precondition condition,
        @Nullable IdempotencyKey idempotencyKey,
        @Nullable Supplier<WriteId> writeId,
        Duration timeout) {
    /**
     * The batch queues. Only operations of one queue share a batch, so that a slow read cannot delay a write, and
     * because a batch has one consistency level and one server.
     */
    public enum Queue {
        WRITES(Consistency.LINEARIZABLE),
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
    }

    /** An upper bound on the bytes of an entry's field names and punctuation. */
    private static final int FRAME_BYTES_MAX = 160;

    public static BatchEntry renewal(long lease, Duration timeout) {
        return new BatchEntry(
                Queue.RENEWALS,
                "keepalive",
                JsonBytes.ascii(Long.toString(lease)),
                null,
                Precondition.NONE,
                null,
                null,
                timeout);
    }

    BatchEntry with(Supplier<WriteId> id) {
        return new BatchEntry(queue, op, key, value, condition, null, id, timeout);
    }

    public boolean isRepeatable() {
        return queue != Queue.WRITES || writeId != null || idempotencyKey != null;
    }

    /** Returns an upper bound on the size in either {@link BatchFormat}. Escaping expands a key byte to at most six bytes. */
    public int bytesMax() {
        int valueBytes = value == null ? 0 : value.length;
        int idBytes = writeId != null ? WriteId.BYTES : idempotencyKey == null ? 0 : idempotencyKey.text.length();
        return FRAME_BYTES_MAX
                + JsonBytes.TEXT_BYTES_MORE
                + 6 * key.length
                + JsonBytes.base64Length(valueBytes)
                + 2 * idBytes;
    }

    public void writeTo(JsonBytes json) {
        if (queue == Queue.RENEWALS) {
            json.raw("{\"op\":\"keepalive\",\"lease\":")
                    .raw(new String(key, StandardCharsets.US_ASCII))
                    .raw("}");
            return;
        }
        json.raw("{\"op\":\"").raw(op).raw("\",\"key\":");
        json.text(key, Integer.MAX_VALUE);
        if (value != null) {
            json.value(value);
        }
        json.raw(condition.json());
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
