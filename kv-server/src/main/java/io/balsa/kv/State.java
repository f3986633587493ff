package io.balsa.kv;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's storage: an ordered map from bytes to bytes, in which it lays out its tables. After a crash, the
 * storage layer restores the map exactly as it was at some call of {@link #applied}. Keys have 1 to {@link #KEY_BYTES_MAX} bytes and are
 * ordered as unsigned bytes. Owned by one thread.
 */
public interface State extends StateStorage {
    /** The length of the longest client key, with space for a table's prefix. */
    int KEY_BYTES_MAX = Key.BYTES_MAX + 20;

    /** Returns the value, or null if the key is absent. Neither array may be modified afterwards. */
    byte @Nullable [] get(byte[] key);

    /** Sets the value. Neither array may be modified afterwards. */
    void put(byte[] key, byte[] value);

    /** Removes the key; nothing happens when it is absent. */
    void remove(byte[] key);

    /**
     * Visits the keys from {@code start} (inclusive) to {@code end} (exclusive, or null for no bound) in ascending or
     * reverse order, until the visitor returns false. The state must not be modified during the scan.
     */
    void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor);

    /**
     * Like {@link #scan}, but passes only the first {@code headBytes} of each value, at a cost that does not depend on
     * the value's size. For a large value, these bytes are not verified by a checksum, so no change to the state may
     * depend on them.
     */
    default void scanHeads(byte[] start, byte @Nullable [] end, boolean reverse, int headBytes, Visitor visitor) {
        scan(
                start,
                end,
                reverse,
                (key, value) -> visitor.visit(key, Arrays.copyOf(value, Math.min(value.length, headBytes))));
    }

    /**
     * Returns a running total of the removed records that scans had to skip. This differs between servers, so no
     * command's outcome may depend on it.
     */
    default long skippedRecords() {
        return 0;
    }

    /** Marks the log as applied up to {@code index}. The changes since the last call become durable atomically. */
    void applied(long index);

    /** Returns the index last passed to {@link #applied}: the last durable one after a restart, and 0 initially. */
    long lastApplied();

    /** Receives a key and value, which it may keep but not modify, and returns whether to continue the scan. */
    @FunctionalInterface
    interface Visitor {
        boolean visit(byte[] key, byte[] value);
    }
}
