package io.balsa.client.internal.protocol;

import io.balsa.client.internal.support.JsonBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes operations as a binary batch, copying each value once. Numbers are big-endian, and sizes are in bytes:
 *
 * <pre>
 * batch      "#BB1" (4) | operation count (4) | operations
 * operation  field count (1) | fields
 * field      tag (1) | length (4) | content
 * </pre>
 */
final class BinaryBatch {
    private static final byte[] MAGIC = JsonBytes.ascii("#BB1");

    private static final byte OP = 1;
    private static final byte KEY = 2;
    private static final byte VALUE = 3;
    private static final byte IF_MATCH = 4;
    private static final byte IF_NONE_MATCH = 5;
    private static final byte IDEMPOTENCY_KEY = 6;
    private static final byte TTL = 7;
    private static final byte LEASE = 8;
    private static final byte FENCE = 9;
    private static final byte WRITE_ID = 10;
    private static final byte PREFIX = 11;
    private static final byte NAME = 12;
    private static final byte TXN = 13;
    private static final byte QUEUE = 14;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Field(byte tag, byte[] content) {}

    private BinaryBatch() {}

    static byte[] encode(List<BatchEntry> entries) {
        List<List<Field>> operations = new ArrayList<>(entries.size());
        int bytes = MAGIC.length + Integer.BYTES + entries.size();
        for (BatchEntry entry : entries) {
            List<Field> fields = fields(entry);
            operations.add(fields);
            for (Field field : fields) {
                bytes += 1 + Integer.BYTES + field.content.length;
            }
        }
        byte[] encoded = new byte[bytes];
        ByteBuffer body = ByteBuffer.wrap(encoded).put(MAGIC).putInt(entries.size());
        for (List<Field> fields : operations) {
            body.put((byte) fields.size());
            for (Field field : fields) {
                body.put(field.tag).putInt(field.content.length).put(field.content);
            }
        }
        return encoded;
    }

    private static List<Field> fields(BatchEntry entry) {
        List<Field> fields = new ArrayList<>(5);
        BatchEntry.Op op = entry.op();
        fields.add(new Field(OP, JsonBytes.ascii(op.text)));
        if (entry.key() != null) {
            fields.add(new Field(entry.isLock() ? NAME : op == BatchEntry.Op.APPEND ? PREFIX : KEY, entry.key()));
        }
        if (entry.value() != null) {
            fields.add(new Field(op == BatchEntry.Op.TXN ? TXN : VALUE, entry.value()));
        }
        if (op == BatchEntry.Op.LOCK) {
            fields.add(new Field(QUEUE, new byte[0]));
        }
        Lifetime lifetime = entry.lifetime();
        if (lifetime != null) {
            fields.add(
                    lifetime.isDuration()
                            ? new Field(TTL, JsonBytes.ascii(lifetime.value()))
                            : new Field(LEASE, number(Long.parseLong(lifetime.value()))));
        }
        if (entry.fence() != null) {
            fields.add(new Field(FENCE, JsonBytes.ascii(entry.fence().header())));
        }
        Precondition condition = entry.condition();
        if (condition.header() != null) {
            byte[] revision = condition.modRevision() == 0 ? new byte[0] : number(condition.modRevision());
            fields.add(new Field(condition.header().equals("If-Match") ? IF_MATCH : IF_NONE_MATCH, revision));
        }
        if (entry.idempotencyKey() != null) {
            fields.add(new Field(IDEMPOTENCY_KEY, JsonBytes.ascii(entry.idempotencyKey().text)));
        }
        if (entry.writeId() != null) {
            fields.add(new Field(WRITE_ID, entry.writeId().get().toBytes()));
        }
        return fields;
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
