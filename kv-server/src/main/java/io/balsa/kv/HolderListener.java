package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Is notified of the holders of locks and of the ends of leases. Called on the state machine's thread during a command;
 * must neither block nor keep or modify a buffer.
 */
public interface HolderListener {
    HolderListener NONE = new HolderListener() {};

    /** Called when a lease becomes the holder of a lock, after the end of the previous holder. */
    default void acquired(Key lock, long fence, ByteBuffer value, @Nullable String owner) {}

    /** Called for the first request that a holder step down. {@code user} is empty without authentication. */
    default void askedToStepDown(Key lock, long fence, ByteBuffer value, @Nullable String owner, String user) {}

    /** Called when any lease expires or is revoked. */
    default void ended(LeaseEnd end) {}

    /** Called when a snapshot has replaced the state, so that holders may have been skipped. */
    default void replaced() {}
}
