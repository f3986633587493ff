package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;

/**
 * Identifies a write, so that the servers apply it only once.
 *
 * @param sequence the write's number in its session
 * @param since a log index that the servers reported before the first attempt
 */
public record WriteId(UUID session, long sequence, long since) {
    static final int BYTES = 32;

    /** The error code for a write whose earlier attempts the servers no longer know. */
    public static final String FORGOTTEN = "write_forgotten";

    byte[] toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(session.getMostSignificantBits())
                .putLong(session.getLeastSignificantBits())
                .putLong(sequence)
                .putLong(since)
                .array();
    }

    String toHex() {
        return HexFormat.of().formatHex(toBytes());
    }

    /** Returns the request with this ID in place of any idempotency key. */
    HttpTransport.Request addTo(HttpTransport.Request request) {
        Map<String, String> headers = request.headers();
        if (headers.containsKey(Precondition.KEY)) {
            headers = new HashMap<>(headers);
            headers.remove(Precondition.KEY);
            headers.remove(Precondition.SINCE);
        }
        String target = request.target() + (request.target().indexOf('?') < 0 ? "?writeId=" : "&writeId=") + toHex();
        return new HttpTransport.Request(request.method(), target, headers, request.body(), request.cluster(), null);
    }

    /** Returns whether a write with an ID was rejected because some server runs an older release. */
    public static boolean isUnsupported(Problem problem) {
        return problem.code().equals("not_known_to_all") || ProxySafeForm.isUnknownForm(problem);
    }

    /** Returns whether every attempt with the same ID gets this rejection, which proves that none was applied. */
    public static boolean isFinal(Problem problem) {
        return switch (problem.code()) {
            case "lease_not_found", "not_a_number", "too_large", Problem.FORBIDDEN -> true;
            default -> false;
        };
    }
}
