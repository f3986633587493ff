package io.balsa.http;

import io.balsa.client.internal.support.Utf8;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON directly into a byte array that is reused for each response, without building a tree or intermediate
 * strings. Owned by one event loop.
 */
public final class JsonBuffer {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final int KEPT_BYTES_MAX = 64 << 10;
    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    private byte[] bytes = new byte[1024];
    private int length;
    /** Whether the next field or element needs a comma before it. */
    private boolean comma;

    /** Starts the next document. */
    public JsonBuffer clear() {
        if (bytes.length > KEPT_BYTES_MAX) {
            bytes = new byte[1024];
        }
        length = 0;
        comma = false;
        return this;
    }

    int capacityBytes() {
        return bytes.length;
    }

    /** Returns a copy of the document, which is a single line, with an ASCII prefix and suffix. */
    public ByteBuffer between(String before, String after) {
        ByteBuffer copy = ByteBuffer.allocate(before.length() + length + after.length());
        copy.put(before.getBytes(StandardCharsets.US_ASCII)).put(bytes, 0, length);
        return copy.put(after.getBytes(StandardCharsets.US_ASCII)).flip();
    }

    /** Returns a copy of the document, with a trailing newline for terminals. */
    Buffer toBuffer() {
        put('\n');
        return Buffer.buffer(length).appendBytes(bytes, 0, length);
    }

    /** Like {@link #toBuffer}, but shares the array of a large document, which {@link #clear} does not reuse. */
    ByteBuf toBody() {
        if (length <= KEPT_BYTES_MAX) {
            return VertxInternals.bytesOf(toBuffer());
        }
        put('\n');
        return Unpooled.wrappedBuffer(bytes, 0, length);
    }

    public void beginObject() {
        separate();
        put('{');
        comma = false;
    }

    public void endObject() {
        put('}');
        comma = true;
    }

    public void beginArray(String name) {
        name(name);
        put('[');
        comma = false;
    }

    public void endArray() {
        put(']');
        comma = true;
    }

    public void beginObject(String name) {
        name(name);
        put('{');
        comma = false;
    }

    public void field(String name, long value) {
        name(name);
        number(value);
    }

    public void field(String name, boolean value) {
        name(name);
        ascii(value ? "true" : "false");
    }

    public void field(String name, String value) {
        name(name);
        text(value);
    }

    /** Writes a field with {@code value} as a string, or with JSON null if there is no value. */
    public void nullable(String name, @Nullable Object value) {
        if (value == null) {
            nullField(name);
        } else {
            field(name, value.toString());
        }
    }

    public void nullField(String name) {
        name(name);
        ascii("null");
    }

    public void nullElement() {
        separate();
        ascii("null");
        comma = true;
    }

    /** Writes UTF-8 bytes as a string field, replacing malformed sequences. */
    public void textField(String name, byte[] value) {
        name(name);
        if (!tryText(value, 0, value.length)) {
            text(new String(value, StandardCharsets.UTF_8));
        }
    }

    public void textElement(String value) {
        textElement(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes UTF-8 bytes as an array element, replacing malformed sequences. */
    public void textElement(byte[] value) {
        separate();
        if (!tryText(value, 0, value.length)) {
            text(new String(value, StandardCharsets.UTF_8));
        }
        comma = true;
    }

    public void element(long value) {
        separate();
        number(value);
        comma = true;
    }

    /** Writes an array element that is already encoded as JSON. */
    public void element(byte[] json) {
        separate();
        raw(json);
        comma = true;
    }

    /** Writes the fields {@code value} and {@code encoding}: text if the bytes are UTF-8, otherwise base64. */
    public void valueFields(ByteBuffer value) {
        byte[] source = new byte[value.remaining()];
        value.get(value.position(), source);
        name("value");
        boolean isText = tryText(source, 0, source.length);
        if (!isText) {
            put('"');
            raw(Base64.getEncoder().encode(source));
            put('"');
        }
        field("encoding", isText ? "utf8" : "base64");
    }

    /** Writes the field {@code key}: text if the bytes are UTF-8, otherwise base64 with {@code keyEncoding}. */
    public void keyFields(byte[] key) {
        name("key");
        if (!tryText(key, 0, key.length)) {
            text(Base64.getEncoder().encodeToString(key));
            field("keyEncoding", "base64");
        }
    }

    private void name(String name) {
        separate();
        put('"');
        ascii(name);
        put('"');
        put(':');
        comma = true;
    }

    private void separate() {
        if (comma) {
            put(',');
        }
    }

    private void text(String value) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        boolean wellFormed = tryText(utf8, 0, utf8.length);
        assert wellFormed;
    }

    private void number(long value) {
        if (value < 0 || value > Integer.MAX_VALUE) {
            ascii(Long.toString(value));
            return;
        }
        int digits = 1;
        for (long power = 10; value >= power; power *= 10) {
            digits++;
        }
        reserve(digits);
        int rest = (int) value;
        for (int at = length + digits - 1; at >= length; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
    }

    /** Writes a string, or writes nothing and returns false if the bytes are not UTF-8. */
    private boolean tryText(byte[] source, int from, int to) {
        int begin = length;
        reserve(to - from + 2);
        bytes[length++] = '"';
        int at = from;
        int copied = from;
        while (at < to) {
            byte b = source[at];
            if (b >= 0x20 && b != '"' && b != '\\') {
                at++;
                while (at + Long.BYTES <= to && isPlainAscii((long) LONGS.get(source, at))) {
                    at += Long.BYTES;
                }
            } else if (b < 0) {
                int size = Utf8.sequence(source, at, to);
                if (size == 0) {
                    length = begin;
                    return false;
                }
                at += size;
            } else {
                copy(source, copied, at);
                escape(b);
                copied = ++at;
            }
        }
        copy(source, copied, to);
        put('"');
        return true;
    }

    /**
     * Returns whether all eight bytes are ASCII and need no JSON escape. The subtractions set a byte's top bit only if
     * the word contains a control character, a quote or a backslash.
     */
    private static boolean isPlainAscii(long eight) {
        long control = eight - EACH_BYTE * 0x20;
        long quote = (eight ^ (EACH_BYTE * '"')) - EACH_BYTE;
        long backslash = (eight ^ (EACH_BYTE * '\\')) - EACH_BYTE;
        return ((eight | control | quote | backslash) & (EACH_BYTE << 7)) == 0;
    }

    private void escape(byte b) {
        put('\\');
        switch (b) {
            case '"', '\\' -> put((char) b);
            case '\n' -> put('n');
            case '\r' -> put('r');
            case '\t' -> put('t');
            default -> {
                ascii("u00");
                put((char) HEX[b >> 4]);
                put((char) HEX[b & 15]);
            }
        }
    }

    private void copy(byte[] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, bytes, length, to - from);
        length += to - from;
    }

    private void raw(byte[] source) {
        copy(source, 0, source.length);
    }

    private void ascii(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
    }

    private void put(char ascii) {
        reserve(1);
        bytes[length++] = (byte) ascii;
    }

    private void reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
        }
    }
}
