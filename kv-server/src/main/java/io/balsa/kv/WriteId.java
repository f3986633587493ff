package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Identifies a write in a write session. A session has one write in flight at a time.
 *
 * @param session chosen at random by the client
 * @param sequence greater than that of the session's previous write
 * @param since a log index that was committed before the write's first attempt was sent
 */
public record WriteId(UUID session, long sequence, long since) {
    public static final int BYTES = 32;

    public static WriteId read(ByteBuffer in) {
        return new WriteId(new UUID(in.getLong(), in.getLong()), in.getLong(), in.getLong());
    }

    public void writeTo(ByteBuffer out) {
        out.putLong(session.getMostSignificantBits()).putLong(session.getLeastSignificantBits());
        out.putLong(sequence).putLong(since);
    }
}
