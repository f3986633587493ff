package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Identifies a write, so that the servers apply it only once.
 *
 * @param sequence the write's number in its session
 * @param since a log index that the servers reported before the first attempt
 */
public record WriteId(UUID session, long sequence, long since) {
    static final int BYTES = 32;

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

    /** Returns the request with the ID in place of any idempotency key. */
    static HttpTransport.Request addTo(HttpTransport.Request request, Supplier<WriteId> id) {
        Map<String, String> headers = request.headers();
        if (headers.containsKey(Precondition.KEY)) {
            headers = new HashMap<>(headers);
            headers.remove(Precondition.KEY);
            headers.remove(Precondition.SINCE);
        }
        return new HttpTransport.Request(
                request.method(),
                request.target(),
                headers,
                request.body(),
                request.cluster(),
                () -> "writeId=" + id.get().toHex());
    }
}
