package io.balsa.client.internal.protocol;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The precondition of a conditional read or write.
 *
 * @param header the name of the HTTP header, or null if there is no precondition
 * @param modRevision the revision in {@code value}, or 0 if it has none
 * @param json the same precondition as a JSON fragment for a batch entry
 */
public record Precondition(@Nullable String header, String value, long modRevision, String json) {
    static final String KEY = "Idempotency-Key";

    /** The header that accompanies idempotency keys; see {@link IdempotencyKey#since}. */
    public static final String SINCE = "Idempotency-Since";

    public static final Precondition NONE = new Precondition(null, "", 0, "");
    public static final Precondition ABSENT = new Precondition("If-None-Match", "*", 0, ",\"ifNoneMatch\":\"*\"");
    public static final Precondition PRESENT = new Precondition("If-Match", "*", 0, ",\"ifMatch\":\"*\"");

    public static Precondition at(long modRevision) {
        if (modRevision < 1) {
            throw new IllegalArgumentException("a modRevision must be at least 1; got " + modRevision
                    + ". Use create() for a key that must not exist.");
        }
        return new Precondition("If-Match", "\"" + modRevision + "\"", modRevision, ",\"ifMatch\":" + modRevision);
    }

    /** Returns a read precondition under which the server responds with 304 if the key is still at this revision. */
    public static Precondition changedSince(long modRevision) {
        if (modRevision < 1) {
            throw new IllegalArgumentException(
                    "the entry to refresh must have a modRevision of at least 1; got " + modRevision);
        }
        return new Precondition(
                "If-None-Match", "\"" + modRevision + "\"", modRevision, ",\"ifNoneMatch\":" + modRevision);
    }

    public Map<String, String> headers(@Nullable IdempotencyKey idempotencyKey) {
        if (idempotencyKey == null) {
            return header == null ? Map.of() : Map.of(header, value);
        }
        Map<String, String> headers = new HashMap<>();
        headers.put(KEY, idempotencyKey.text);
        headers.put(SINCE, String.valueOf(idempotencyKey.since()));
        if (header != null) {
            headers.put(header, value);
        }
        return headers;
    }
}
