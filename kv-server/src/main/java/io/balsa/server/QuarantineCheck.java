package io.balsa.server;

import io.balsa.node.StorageException;
import io.balsa.storage.Store;
import java.io.UncheckedIOException;

/** Keeps the list of quarantined stores current, so that the warning ends when the operator deletes them. */
final class QuarantineCheck implements Runnable {
    private final Store store;
    private volatile Store.QuarantinedStores latest;

    QuarantineCheck(Store store) {
        this.store = store;
        this.latest = store.quarantinedStores();
    }

    Store.QuarantinedStores latest() {
        return latest;
    }

    @Override
    public void run() {
        if (latest.stores().isEmpty()) { // Stores are quarantined only while the server is stopped.
            return;
        }
        try {
            latest = store.quarantinedStores();
        } catch (StorageException | UncheckedIOException beingDeleted) {
            // The next run sees the result.
        }
    }
}
