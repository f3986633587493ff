package io.balsa.report.locks;

import io.balsa.kv.LeaseEnd;
import io.balsa.kv.ReleaseReason;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One holder's tenure of a lock. Times are milliseconds since the epoch on this server's clock, or {@link #UNKNOWN}.
 *
 * @param value the holder's value, which must not be modified
 * @param user the holder's user; null if authentication was off
 * @param endedBy the user whose request ended it, or null
 * @param askedBy the user who asked the holder to step down; empty without authentication, and null without a request
 * @param reported the holder's own account of the end, or null
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Hold(
        long fence,
        byte[] value,
        @Nullable String user,
        long startMillis,
        long endMillis,
        State state,
        @Nullable String endedBy,
        @Nullable String askedBy,
        @Nullable ReleaseReason reported) {
    /** Whether the hold lasts, or its {@link LeaseEnd.Reason}. */
    public enum State {
        HELD,
        RELEASED,
        EXPIRED,
        REVOKED,
        ABANDONED,
        /** The hold ended in log entries that this server has skipped. */
        UNKNOWN
    }

    /** Stands for a time that this server did not observe. */
    public static final long UNKNOWN = -1;

    private static final long LONG_HOLD_MILLIS = 60_000;
    private static final int OVERHEAD_BYTES = 112;
    private static final int STRING_OVERHEAD_BYTES = 56;

    /** Creates a hold that has not ended, with a copy of the value. */
    public static Hold started(long fence, ByteBuffer value, @Nullable String user, long startMillis) {
        byte[] copy = new byte[value.remaining()];
        value.get(value.position(), copy);
        return new Hold(fence, copy, user, startMillis, UNKNOWN, State.HELD, null, null, null);
    }

    Hold ended(LeaseEnd how, long millis) {
        return new Hold(
                fence,
                value,
                user,
                startMillis,
                millis,
                State.valueOf(how.reason().name()),
                how.endedBy(),
                how.askedBy(),
                how.reported());
    }

    Hold endedUnseen() {
        return new Hold(fence, value, user, startMillis, UNKNOWN, State.UNKNOWN, null, askedBy, null);
    }

    Hold asked(String by) {
        return new Hold(fence, value, user, startMillis, endMillis, state, endedBy, by, reported);
    }

    /** Returns whether an operator is likely to ask about this hold, because it was long, lost or moved. */
    boolean isNotable() {
        return state == State.EXPIRED
                || state == State.REVOKED
                || askedBy != null
                || (reported != null && reported.cause().isAbnormal())
                || (startMillis != UNKNOWN && endMillis - startMillis >= LONG_HOLD_MILLIS);
    }

    int heapBytes() {
        return OVERHEAD_BYTES
                + value.length
                + heapBytes(user)
                + heapBytes(endedBy)
                + heapBytes(askedBy)
                + (reported == null ? 0 : 2 * heapBytes(reported.text()));
    }

    private static int heapBytes(@Nullable String name) {
        return name == null ? 0 : STRING_OVERHEAD_BYTES + name.length();
    }
}
