package io.balsa.port.http.server;

import io.balsa.base.json.JsonFactories;
import io.balsa.client.internal.support.Utf8;
import java.io.CharConversionException;
import java.nio.ByteBuffer;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Validates a body's encoding before Jackson parses it. Jackson accepts overlong UTF-8 sequences, which would let a key
 * pass a filter that inspects the raw bytes under a different spelling.
 */
public final class JsonText {
    private static final int DEPTH_MAX = 32;
    private static final JsonFactory JSON = JsonFactories.builder()
            .streamReadConstraints(JsonFactories.limits()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxStringLength(Limits.REQUEST_BYTES_MAX)
                    .build())
            .build();

    private JsonText() {}

    /** Returns a parser whose strings may be as large as a request. */
    public static JsonParser parser(ByteBuffer body) throws CharConversionException {
        return parser(JSON, body);
    }

    /**
     * Returns a parser for {@code body}, without copying it if possible.
     *
     * @throws CharConversionException if the body is not UTF-8
     */
    public static JsonParser parser(JsonFactory json, ByteBuffer body) throws CharConversionException {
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
        // JSON has no NUL, and Jackson would take one in the first two bytes as the sign of another encoding.
        boolean startsWithNul = length >= 2 && (bytes[from] == 0 || bytes[from + 1] == 0);
        if (startsWithNul || !Utf8.isValid(bytes, from, from + length)) {
            throw new CharConversionException();
        }
        return json.createParser(ObjectReadContext.empty(), bytes, from, length);
    }
}
