package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Who holds a lock.
 *
 * @param fence greater than that of any holder before; the id of the lease that holds it
 * @param value what the holder says of itself; read-only, position 0 to limit
 * @param remainingMillis before the lock is another's, unless the lease is kept alive
 * @param queue who comes next, the first one first: as many as were asked for
 */
public record Holder(
        Key name, long fence, ByteBuffer value, long ttlMillis, long remainingMillis, List<Waiter> queue) {}
