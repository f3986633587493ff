package io.balsa.client.internal.support;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Validates and encodes UTF-8 with the JDK's coders, which report the errors that {@link String} replaces. */
public final class Utf8 {
    private static final int DISCARDED_CHARS_MAX = 512;

    private Utf8() {}

    public static boolean isValid(byte[] bytes) {
        return isValid(bytes, 0, bytes.length);
    }

    public static boolean isValid(byte[] bytes, int from, int end) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes, from, end - from);
        CharBuffer discarded = CharBuffer.allocate(Math.min(end - from, DISCARDED_CHARS_MAX));
        CoderResult result;
        do {
            result = decoder.decode(in, discarded.clear(), true);
        } while (result.isOverflow());
        return !result.isError();
    }

    /** Encodes text. Unlike {@code String.getBytes}, it throws IllegalArgumentException for an unpaired surrogate. */
    public static byte[] encode(String text, String what) {
        CharBuffer chars = CharBuffer.wrap(text.toCharArray()); // The encoder is fast only with an array.
        byte[] bytes = encode(chars);
        if (bytes == null) {
            throw new IllegalArgumentException(
                    "the " + what + " is not valid Unicode: unpaired surrogate at index " + chars.position());
        }
        return bytes;
    }

    /** Encodes {@code length} characters. Returns null if they contain an unpaired surrogate. */
    public static byte @Nullable [] encode(char[] chars, int from, int length) {
        return encode(CharBuffer.wrap(chars, from, length));
    }

    private static byte @Nullable [] encode(CharBuffer chars) {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(chars);
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (CharacterCodingException unpairedSurrogate) {
            return null;
        }
    }
}
