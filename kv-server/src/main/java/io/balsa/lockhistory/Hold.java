package io.balsa.lockhistory;

import io.balsa.kv.LeaseEnd;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One holder's tenure of a lock. Times are milliseconds since the epoch on this server's clock, or {@link #UNKNOWN}.
 *
 * @param value the holder's value, which must not be modified
 * @param user the holder's user; null if authentication was off
 * @param end how the hold ended; null while it lasts
 * @param endedBy the user whose request ended it, or null
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Hold(
        long fence,
        byte[] value,
        @Nullable String user,
        long startMillis,
        long endMillis,
        LeaseEnd.@Nullable Reason end,
        @Nullable String endedBy) {
    /** Stands for a time that this server did not observe. */
    public static final long UNKNOWN = -1;

    private static final int OVERHEAD_BYTES = 104;
    private static final int STRING_OVERHEAD_BYTES = 56;

    /** Creates a hold that has not ended, with a copy of the value. */
    public static Hold started(long fence, ByteBuffer value, @Nullable String user, long startMillis) {
        byte[] copy = new byte[value.remaining()];
        value.get(value.position(), copy);
        return new Hold(fence, copy, user, startMillis, UNKNOWN, null, null);
    }

    Hold ended(LeaseEnd how, long millis) {
        return new Hold(fence, value, user, startMillis, millis, how.reason(), how.endedBy());
    }

    int heapBytes() {
        return OVERHEAD_BYTES + value.length + heapBytes(user) + heapBytes(endedBy);
    }

    private static int heapBytes(@Nullable String name) {
        return name == null ? 0 : STRING_OVERHEAD_BYTES + name.length();
    }
}
