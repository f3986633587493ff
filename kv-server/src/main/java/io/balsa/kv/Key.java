package io.balsa.kv;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** A key: 1 to {@value #BYTES_MAX} bytes, immutable, ordered as unsigned bytes. */
public final class Key implements Comparable<Key> {
    public static final int BYTES_MAX = 4 << 10;

    /** The limit before {@link CommandVersions#LONG_KEYS}. A <em>long key</em> is one that exceeds it. */
    public static final int SHORT_BYTES_MAX = 480;

    private final byte[] bytes;

    private Key(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Creates a key from a copy of the bytes. Throws IllegalArgumentException for an invalid length. */
    public static Key of(byte[] bytes) {
        return wrap(bytes.clone());
    }

    public static Key of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #of(byte[])}, but does not copy the array, which must not be modified afterwards. */
    public static Key wrap(byte[] bytes) {
        if (bytes.length == 0 || bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException("a key must be 1 to " + BYTES_MAX + " bytes, got " + bytes.length);
        }
        return new Key(bytes);
    }

    /** Returns the internal array, which must not be modified. */
    public byte[] sharedBytes() {
        return bytes;
    }

    public byte[] toBytes() {
        return bytes.clone();
    }

    /** Returns a read-only view of the bytes. */
    public ByteBuffer toBuffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    public int length() {
        return bytes.length;
    }

    public boolean isLong() {
        return bytes.length > SHORT_BYTES_MAX;
    }

    /** Returns the oldest command version that supports this key. */
    int commandVersion() {
        return commandVersion(bytes.length);
    }

    static int commandVersion(int keyBytes) {
        return keyBytes > SHORT_BYTES_MAX ? CommandVersions.LONG_KEYS : CommandVersions.INITIAL;
    }

    public boolean startsWith(byte[] prefix) {
        return bytes.length >= prefix.length && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the key for display: as text if it is valid UTF-8, otherwise as {@code 0x} and hexadecimal digits. */
    @Override
    public String toString() {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notText) {
            return "0x" + HexFormat.of().formatHex(bytes);
        }
    }
}
