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
 * Validates a body's encoding before Jackson parses it. Jackson accepts overlong UTF-8 sequences, which would let a key
 * pass a filter that inspects the raw bytes under a different spelling.
 */
public final class JsonText {
    private JsonText() {}

    /**
     * Returns a parser for {@code body}, without copying it if possible.
     *
     * @throws CharConversionException if the body is malformed in its encoding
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

    /** Validates UTF-16 or UTF-32. Jackson would replace an unpaired surrogate with a question mark. */
    private static boolean isWellFormed(byte[] bytes, int from, int length) {
        try {
            CharBuffer text = charset(bytes, from, length).newDecoder().decode(ByteBuffer.wrap(bytes, from, length));
            return StandardCharsets.UTF_8.newEncoder().canEncode(text); // UTF-32 can hold unpaired surrogates too.
        } catch (CharacterCodingException malformed) {
            return false;
        }
    }

    /**
     * Detects the encoding as Jackson does: by the byte order mark, or by the zero bytes around the first character,
     * which is ASCII in JSON.
     */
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

    /** Returns whether Jackson reads UTF-16 or UTF-32, because of an initial zero byte or a byte order mark. */
    private static boolean isWide(byte[] bytes, int from, int length) {
        return length >= 2 && (bytes[from] == 0 || bytes[from + 1] == 0 || (bytes[from] & 0xff) >= 0xfe);
    }
}
