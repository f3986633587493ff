package io.balsa.kv;

/** The storage that holds a {@link State}. */
public interface StateStorage {
    /** Returns whether more entries may be applied; false while too many changes are waiting to be flushed. */
    default boolean hasCapacity() {
        return true;
    }

    /**
     * Keeps any state after {@code loggedIndex}, the end of the durable log, from becoming durable until a later call allows
     * it. A restart would take a stored state that is ahead of the log for damage. There is no limit before the first call.
     */
    default void limitCheckpoints(long loggedIndex) {}

    /** Returns the last applied index that would survive a crash now. */
    long durableIndex();

    /** Returns the size on disk of the live, durable records, or 0 if it is unknown. */
    default long liveBytes() {
        return 0;
    }

    /**
     * Returns whether the disk that holds this state is nearly full. This differs between servers, so no command's
     * outcome may depend on it.
     */
    default boolean isDiskLow() {
        return false;
    }

    /**
     * Estimates how many more bytes can safely be stored; may be negative. This differs between servers, so no
     * command's outcome may depend on it.
     */
    default long spareBytes() {
        return Long.MAX_VALUE;
    }
}
