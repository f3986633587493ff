package io.balsa.client.internal.protocol;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.internal.support.JsonBytes;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Decodes a page of keys in the form that the OpenAPI document describes as {@code BinaryPage}. */
final class BinaryPage {
    private static final byte[] MAGIC = JsonBytes.ascii("#BP1");

    private BinaryPage() {}

    static boolean matches(byte[] body) {
        return body.length >= MAGIC.length && Arrays.equals(body, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    static KeyPage decode(byte[] body) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(body).position(MAGIC.length);
        try {
            long revision = in.getLong();
            String cursor = new String(field(in), StandardCharsets.US_ASCII);
            List<KeyValue> items = new ArrayList<>();
            // The count exposes a page that was cut off between two items.
            for (int count = in.getInt(); items.size() < count; ) {
                Key key = Key.of(field(in));
                ByteBuffer value = ByteBuffer.wrap(field(in)).asReadOnlyBuffer();
                items.add(new KeyValue(key, value, in.getLong(), in.getLong(), in.getLong(), in.getLong()));
            }
            return new KeyPage(items, List.of(), cursor.isEmpty() ? null : cursor, revision);
        } catch (BufferUnderflowException truncated) {
            throw new IOException("the page is incomplete", truncated);
        }
    }

    /** Returns a copy, so that an entry does not keep its whole page in memory. */
    private static byte[] field(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
