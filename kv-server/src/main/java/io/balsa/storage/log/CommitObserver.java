package io.balsa.storage.log;

/** Observes log commits on the Raft thread, and must not block. */
@FunctionalInterface
public interface CommitObserver {
    CommitObserver NONE = (nanos, entries, bytes) -> {};

    /**
     * Called when a commit is durable.
     *
     * @param nanos the time from the start of the write until it was durable
     * @param entries the number of log entries written, which may be 0
     * @param bytes the encoded size of these entries, without LMDB's overhead
     */
    void committed(long nanos, int entries, long bytes);

    /** Called after {@link #committed} if another thread has flushed that commit. */
    default void flushedInBackground() {}
}
