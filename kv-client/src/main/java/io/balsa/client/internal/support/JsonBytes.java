package io.balsa.client.internal.support;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/** Writes JSON into a byte array. Confined to one thread. */
public final class JsonBytes {
    /**
     * A value is sent as readable text unless its escaped form exceeds its base64 form by more than this many bytes.
     */
    public static final int TEXT_BYTES_MORE = 64;

    private static final byte[] HEX = ascii("0123456789abcdef");

    private byte[] bytes;
    private int length;

    public JsonBytes(int bytesExpected) {
        bytes = new byte[bytesExpected];
    }

    public static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    public static int base64Length(int length) {
        return (int) Math.min(Integer.MAX_VALUE / 2, (length + 2L) / 3 * 4);
    }

    /** Appends ASCII text without escaping. */
    @SuppressWarnings("deprecation") // The deprecated getBytes copies the low bytes, which is correct for ASCII.
    public JsonBytes raw(String ascii) {
        reserve(ascii.length());
        ascii.getBytes(0, ascii.length(), bytes, length);
        length += ascii.length();
        return this;
    }

    /** Appends encoded JSON. */
    public JsonBytes raw(byte[] json) {
        copy(json, 0, json.length);
        return this;
    }

    /**
     * Appends UTF-8 text as a JSON string. Returns false, and appends nothing, if the text is not valid UTF-8 or its
     * escaped form exceeds {@code bytesMax}.
     */
    public boolean text(byte[] utf8, int bytesMax) {
        int begin = length;
        reserve(utf8.length + 2);
        put('"');
        int copied = 0;
        boolean isAscii = true;
        for (int at = 0; at < utf8.length; at++) {
            byte b = utf8[at];
            if (b < 0) {
                if (isAscii && !Utf8.isValid(utf8, at, utf8.length)) {
                    length = begin;
                    return false;
                }
                isAscii = false;
            } else if (b < ' ' || b == '"' || b == '\\') {
                copy(utf8, copied, at);
                escape(b);
                copied = at + 1;
            }
        }
        copy(utf8, copied, utf8.length);
        if (length - begin - 1 > bytesMax) {
            length = begin;
            return false;
        }
        put('"');
        return true;
    }

    /**
     * Appends the field {@code value}: as text if it is UTF-8 and not much longer that way, and otherwise as base64
     * with an {@code encoding} field.
     */
    public void value(byte[] value) {
        raw(",\"value\":");
        if (!text(value, base64Length(value.length) + TEXT_BYTES_MORE)) {
            base64(value);
            raw(",\"encoding\":\"base64\"");
        }
    }

    /** Appends a key: as text if it is UTF-8, and otherwise as base64 with a {@code keyEncoding} field. */
    public void key(byte[] key) {
        if (!text(key, Integer.MAX_VALUE)) {
            base64(key);
            raw(",\"keyEncoding\":\"base64\"");
        }
    }

    private void base64(byte[] value) {
        put('"');
        byte[] encoded = Base64.getEncoder().encode(value);
        copy(encoded, 0, encoded.length);
        put('"');
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private void escape(byte b) {
        put('\\');
        if (b == '"' || b == '\\') {
            put((char) b);
        } else {
            raw("u00");
            put((char) HEX[b >> 4]);
            put((char) HEX[b & 0xf]);
        }
    }

    private void copy(byte[] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, bytes, length, to - from);
        length += to - from;
    }

    private void put(char ascii) {
        reserve(1);
        bytes[length++] = (byte) ascii;
    }

    private void reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
        }
    }
}
