package io.balsa.port.http.support;

import io.balsa.kv.KeyValue;
import io.balsa.kv.QueryResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Encodes a page of keys without escaping or base64. Numbers are big-endian, and sizes are in bytes:
 *
 * <pre>
 * page   "#BP1" (4) | revision (8) | cursor | item count (4) | items
 * item   key | value | version (8) | createRevision (8) | modRevision (8) | lease (8)
 * </pre>
 *
 * The cursor, a key and a value each start with their length (4).
 */
public final class BinaryPage {
    public static final String CONTENT_TYPE = "application/vnd.balsa.page";

    private static final byte[] MAGIC = "#BP1".getBytes(StandardCharsets.US_ASCII);
    private static final int ITEM_BYTES = 2 * Integer.BYTES + 4 * Long.BYTES;

    private BinaryPage() {}

    /** Encodes a page. The cursor is empty for the last one. */
    public static ByteBuffer encode(QueryResult.Page page, String cursor) {
        int size = MAGIC.length + Long.BYTES + 2 * Integer.BYTES + cursor.length();
        for (KeyValue item : page.items()) {
            size += ITEM_BYTES + item.key().sharedBytes().length + item.value().remaining();
        }
        ByteBuffer body = ByteBuffer.allocate(size).put(MAGIC).putLong(page.revision());
        body.putInt(cursor.length()).put(cursor.getBytes(StandardCharsets.US_ASCII));
        body.putInt(page.items().size());
        for (KeyValue item : page.items()) {
            byte[] key = item.key().sharedBytes();
            body.putInt(key.length).put(key);
            body.putInt(item.value().remaining()).put(item.value().duplicate());
            body.putLong(item.version()).putLong(item.createRevision());
            body.putLong(item.modRevision()).putLong(item.lease());
        }
        return body.flip();
    }
}
