package io.balsa.client;

import io.balsa.client.internal.support.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * A key with its value and history.
 *
 * @param value read-only; empty when only keys were asked for
 * @param version 1 when created, one more at each put; a delete ends it
 * @param createRevision the revision that created it
 * @param modRevision the revision that last changed it: what {@code compareAndSet} and {@code deleteIf} compare with
 * @param lease the id of the lease that it expires with, or 0 if it is permanent
 */
public record KeyValue(Key key, ByteBuffer value, long version, long createRevision, long modRevision, long lease) {
    /** Creates a key without a lease. */
    public KeyValue(Key key, ByteBuffer value, long version, long createRevision, long modRevision) {
        this(key, value, version, createRevision, modRevision, 0);
    }

    /** A key that was created with this value at this revision, for tests of programs that read some. */
    public static KeyValue of(String key, String value, long revision) {
        byte[] bytes = Utf8.encode(Objects.requireNonNull(value, "value is null"), "value");
        return new KeyValue(Key.of(key), ByteBuffer.wrap(bytes).asReadOnlyBuffer(), 1, revision, revision);
    }

    /** A view of its own: nobody else's reading moves its position. */
    @Override
    public ByteBuffer value() {
        return value.duplicate();
    }

    /** A copy of the value's bytes. */
    public byte[] valueBytes() {
        byte[] copy = new byte[value.remaining()];
        value.get(value.position(), copy);
        return copy;
    }

    /** The value read as UTF-8; malformed bytes become U+FFFD. */
    public String valueText() {
        return StandardCharsets.UTF_8.decode(value()).toString();
    }
}
