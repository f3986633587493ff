package io.balsa.client;

import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * A key with its value and metadata.
 *
 * @param key the key
 * @param value the read-only value, which is empty if only keys were requested
 * @param version the number of writes since the key was created, starting at 1
 * @param createRevision the revision that created the key
 * @param modRevision the revision that last modified the key, as used by {@code compareAndSet} and {@code deleteIf}
 * @param lease the ID of the attached lease, or 0 if the key does not expire
 */
public record KeyValue(Key key, ByteBuffer value, long version, long createRevision, long modRevision, long lease) {
    /**
     * Creates an entry at version 1, for tests.
     *
     * @param key the key
     * @param value the value
     * @param revision the revision that created the key
     * @return the entry
     */
    public static KeyValue of(String key, String value, long revision) {
        byte[] bytes = Utf8.encode(Objects.requireNonNull(value, "value is null"), "value");
        return new KeyValue(Key.of(key), ByteBuffer.wrap(bytes).asReadOnlyBuffer(), 1, revision, revision, 0);
    }

    /** {@return a view of the value with an independent buffer position} */
    @Override
    public ByteBuffer value() {
        return value.duplicate();
    }

    /** {@return a copy of the value's bytes} */
    public byte[] valueBytes() {
        byte[] copy = new byte[value.remaining()];
        value.get(value.position(), copy);
        return copy;
    }

    /** {@return the value decoded as UTF-8, with malformed bytes replaced by U+FFFD} */
    public String valueText() {
        return StandardCharsets.UTF_8.decode(value()).toString();
    }

    /** {@return a description with the start of the value, or with its size if it is not UTF-8} */
    @Override
    public String toString() {
        String shown = Utf8.isValid(valueBytes()) ? OneLine.of(valueText()) : "<" + value.remaining() + " bytes>";
        return "KeyValue[key=" + key + ", value=" + shown + ", version=" + version + ", createRevision="
                + createRevision + ", modRevision=" + modRevision + ", lease=" + lease + "]";
    }
}
