package io.balsa.client.internal.protocol;

import java.util.function.LongSupplier;

/**
 * The idempotency key of a write, with a store revision from before its first attempt. By
 * that the servers tell a new key from one that they no longer remember. Thread-safe.
 */
public final class IdempotencyKey {
    private static final long UNDECIDED = -1;

    final String text;
    private final LongSupplier newestRevision;

    // Guarded by this.
    private long since = UNDECIDED;

    /**
     * Creates a key for a new write.
     *
     * @param newestRevision that a server has shown so far; 0: none has
     */
    public IdempotencyKey(String text, LongSupplier newestRevision) {
        this.text = text;
        this.newestRevision = newestRevision;
    }

    /** The same for all attempts; asked for when the first one is about to be sent. */
    public synchronized long since() {
        if (since == UNDECIDED) {
            since = newestRevision.getAsLong();
        }
        return since;
    }

    /** No attempt so far was applied, so the next one counts as the first. */
    public synchronized void beginAnew() {
        since = UNDECIDED;
    }
}
