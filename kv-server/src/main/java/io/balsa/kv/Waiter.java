package io.balsa.kv;

import java.nio.ByteBuffer;

/**
 * An entry in a lock's queue.
 *
 * @param lease that has it; the fence, once it holds the lock
 * @param value what who waits says of itself; read-only, position 0 to limit
 * @param remainingMillis before the place is given up, unless the lease is kept alive
 */
public record Waiter(long lease, ByteBuffer value, long ttlMillis, long remainingMillis) {}
