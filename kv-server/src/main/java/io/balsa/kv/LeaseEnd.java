package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * How a lease has ended.
 *
 * @param owner the user who created the lease; null if authentication was off
 * @param lock the lock that the lease held or waited for; otherwise null
 * @param holderValue the holder's value if the lease held that lock; otherwise null
 * @param endedBy the user whose request ended the lease; null if there was none, or authentication is off
 * @param askedBy the user who asked the holder to step down; empty without authentication, and null without a request
 * @param reported the holder's own account, or null
 */
public record LeaseEnd(
        long lease,
        @Nullable String owner,
        @Nullable Key lock,
        @Nullable ByteBuffer holderValue,
        Reason reason,
        @Nullable String endedBy,
        @Nullable String askedBy,
        @Nullable ReleaseReason reported) {
    public enum Reason {
        /** A client ended the lease, and is not known to be another user than the owner. */
        RELEASED,
        EXPIRED,
        /** Another user than the owner revoked the lease or released its lock. */
        REVOKED,
        /** A server removed the lease of a lock request whose client had disconnected or lost its permission. */
        ABANDONED
    }
}
