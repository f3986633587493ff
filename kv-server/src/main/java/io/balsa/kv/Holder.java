package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current holder of a lock.
 *
 * @param fence the fencing token, greater than that of any earlier holder; also the ID of the holder's lease
 * @param value the value that the holder supplied; read-only, position 0 to limit
 * @param remainingMillis the time until the lease expires, unless it is renewed
 * @param queue the first waiters in queue order, up to the requested number
 * @param askedBy the user who asked the holder to step down; empty without authentication, and null without a request
 *     or in a forwarded result
 */
public record Holder(
        Key name,
        long fence,
        ByteBuffer value,
        long ttlMillis,
        long remainingMillis,
        List<Waiter> queue,
        @Nullable String askedBy) {}
