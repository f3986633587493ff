package io.balsa.port.http.support;

import io.balsa.client.internal.support.Utf8;
import io.balsa.kv.IdempotencyKey;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.nio.charset.StandardCharsets;

/** Parses and validates idempotency keys. */
public final class IdempotencyKeys {
    private IdempotencyKeys() {}

    static IdempotencyKey parse(String text) {
        // Headers are decoded as Latin-1; recover the original bytes.
        byte[] bytes = StructuredString.read(text).getBytes(StandardCharsets.ISO_8859_1);
        if (!Utf8.isValid(bytes)) {
            throw new Refused(Problem.badRequest("the Idempotency-Key is not valid UTF-8"));
        }
        checkLength(bytes.length);
        return new IdempotencyKey(new String(bytes, StandardCharsets.UTF_8));
    }

    /** Throws {@link Refused} for a length in bytes that is not allowed. */
    public static void checkLength(int length) {
        if (length == 0 || length > IdempotencyKey.BYTES_MAX) {
            throw new Refused(Problem.badRequest(
                    "an Idempotency-Key must have 1 to " + IdempotencyKey.BYTES_MAX + " bytes, not " + length));
        }
    }
}
