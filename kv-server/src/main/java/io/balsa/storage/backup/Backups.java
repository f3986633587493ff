package io.balsa.storage.backup;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Opens the state for a backup. */
public interface Backups {
    /**
     * Requests an early checkpoint of everything applied so far. Does not block.
     *
     * @return the index that the checkpoint will cover. Unlike the node's status, it is never behind a completed read
     */
    long requestCheckpoint();

    /** Opens the state at its last checkpoint, or returns null if another backup is in progress. Blocks. */
    @Nullable
    Reading open();

    /** An open backup. Used by one thread at a time. */
    interface Reading extends AutoCloseable {
        /** Returns the index of the last log entry that the backup includes. */
        long index();

        /**
         * Returns the next chunk, or null at the end. Blocks. Throws IllegalStateException if the backup was aborted:
         * because it stalled, disk space ran out, or the state was replaced.
         */
        @Nullable
        ByteBuffer next();

        @Override
        void close();
    }
}
