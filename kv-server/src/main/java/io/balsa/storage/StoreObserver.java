package io.balsa.storage;

import io.balsa.node.StorageException;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.state.CheckpointObserver;

/** Sees what a {@link Store} does, on the threads that do it. Must be thread-safe. */
public interface StoreObserver extends CommitObserver, CheckpointObserver {
    /** Looks away. */
    StoreObserver NONE = new StoreObserver() {
        @Override
        public void committed(long nanos, int entries, long bytes) {}

        @Override
        public void committed(long nanos) {}
    };

    /** All of it was read and checked, before it was opened. */
    default void scrubbed(Scrub.Result read) {}

    /** The disk does not take who votes; the server goes on without the note. */
    default void votersNotNoted(StorageException why) {}
}
