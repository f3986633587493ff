package io.balsa.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.balsa.client.internal.support.Utf8;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * The way from a body to Jackson. It would take a longer form of a character for the character, so that a key could pass whoever
 * looks at the bytes under another name: such a body is no UTF-8 and is refused.
 */
public final class JsonText {
    private JsonText() {}

    /**
     * Reads in place where it can: a body is copied often enough.
     *
     * @throws CharConversionException when it is not well-formed in its encoding
     */
    public static JsonParser parser(JsonFactory json, ByteBuffer body) throws IOException {
        byte[] bytes;
        int from = 0;
        int length = body.remaining();
        if (body.hasArray()) {
            bytes = body.array();
            from = body.arrayOffset() + body.position();
        } else {
            bytes = new byte[length];
            body.get(body.position(), bytes);
        }
        if (isWide(bytes, from, length)
                ? !isWellFormed(bytes, from, length)
                : !Utf8.isValid(bytes, from, from + length)) {
            throw new CharConversionException();
        }
        return json.createParser(bytes, from, length);
    }

    /** Of UTF-16 and UTF-32. Jackson would put a question mark in place of half a character. */
    private static boolean isWellFormed(byte[] bytes, int from, int length) {
        try {
            CharBuffer text = charset(bytes, from, length).newDecoder().decode(ByteBuffer.wrap(bytes, from, length));
            return StandardCharsets.UTF_8.newEncoder().canEncode(text); // UTF-32 can hold half a character, too.
        } catch (CharacterCodingException malformed) {
            return false;
        }
    }

    /** As Jackson tells it: by the mark at the beginning, or by the zeros around the first character, which is ASCII in JSON. */
    private static Charset charset(byte[] bytes, int from, int length) {
        int first = 0;
        for (int i = 0; i < 4; i++) {
            first = first << 8 | (i < length ? bytes[from + i] & 0xff : 1);
        }
        if (first == 0xfeff || first >>> 8 == 0) {
            return Charset.forName("UTF-32BE");
        }
        if (first == 0xfffe0000 || (first & 0xffffff) == 0) {
            return Charset.forName("UTF-32LE");
        }
        return first >>> 16 == 0xfeff || first >>> 24 == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }

    /** Whether Jackson reads it as UTF-16 or UTF-32: one of the first two bytes is zero, or of a mark that UTF-8 never has. */
    private static boolean isWide(byte[] bytes, int from, int length) {
        return length >= 2 && (bytes[from] == 0 || bytes[from + 1] == 0 || (bytes[from] & 0xff) >= 0xfe);
    }
}
