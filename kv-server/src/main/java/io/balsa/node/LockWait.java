package io.balsa.node;

/** The kinds of {@link Node#awaitLock}. Ordinals are sent between servers: do not reorder. */
public enum LockWait {
    /** The client renews the queue entry. */
    CLIENT_RENEWED,
    /** The server extends the entry's lease to cover the wait. */
    SERVER_RENEWED,
    /**
     * Like {@link #CLIENT_RENEWED}, but the wait may also end once all earlier entries have the same value. The result
     * then shows the entry as the holder.
     */
    SHARED
}
