package io.balsa.node;

import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.StoredLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A server's log on disk. Called on the Raft thread only. */
public interface Storage extends StoredLog {
    /** Returns the last stored term and vote, or {@link HardState#INITIAL} for a new log. */
    HardState hardState();

    /**
     * Atomically writes the hard state and the entries, and blocks until they are durable.
     *
     * @param hardState the new term and vote, or null if they are unchanged
     * @param entries the entries, which replace all stored ones from the first one's index on; may be empty
     * @throws StorageException if the write fails. The server must then halt, because the file contents are undefined
     */
    void write(@Nullable HardState hardState, List<LogEntry> entries);

    /**
     * Starts to append entries and flush them on another thread, if that is possible and worthwhile. They become part of
     * the log with {@link Flush#finish}. Until then, the log must not be written or reset.
     *
     * @param onDone called on that thread when the flush has succeeded or failed
     * @return null if the caller must use {@link #write} instead
     */
    default @Nullable Flush startAppend(List<LogEntry> entries, Runnable onDone) {
        return null;
    }

    /** An append that is being flushed in the background. */
    interface Flush {
        /** Returns whether {@link #finish} would return without waiting. */
        boolean isDone();

        /**
         * Waits until the entries are durable, and returns how many nanoseconds the flush took. Call it once.
         *
         * @throws StorageException if the flush failed; the server must then halt
         */
        long finish();
    }

    /**
     * Does optional work that speeds up later writes, such as preallocation. Called after a Raft loop iteration has
     * sent its responses.
     */
    default void prepare() {}

    /**
     * Schedules the removal of the entries before {@code index}, which a durable checkpoint of the state must cover.
     * Each later write removes a bounded number of them.
     */
    void truncateBefore(long index);

    /**
     * Atomically removes all entries and restarts the log after {@code lastIncluded}, which a durable checkpoint of the state
     * must cover. The term and vote are kept. Blocks and fails like {@link #write}.
     */
    void reset(EntryId lastIncluded);

    /** Returns the approximate size of all entries in bytes. */
    long entryBytes();

    /** Returns the log size up to which the disk has space to retain entries for a lagging follower. */
    default long retainableBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Completes a snapshot installation that crashed after replacing the state but before resetting the log. Must be
     * called at startup, before the log is used.
     *
     * @param installed the last included entry of the last installed snapshot, or {@link EntryId#NONE}
     */
    default void finishInstall(EntryId installed) {
        if (installed.index() > lastCompacted().index()) {
            // No snapshot is installed over a log that has its last entry. Such a state was copied from another server,
            // and a reset would discard acknowledged entries.
            if (installed.index() > last().index() || termAt(installed.index()) != installed.term()) {
                reset(installed);
            }
        }
    }
}
