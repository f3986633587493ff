package io.balsa.server;

import io.balsa.storage.Store;
import io.balsa.storage.backup.Backups;
import io.balsa.storage.state.LmdbSnapshots;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Provides backups from the local store. */
final class StoreBackups implements Backups {
    private final Store store;

    StoreBackups(Store store) {
        this.store = store;
    }

    @Override
    public long requestCheckpoint() {
        return store.requestCheckpoint();
    }

    @Override
    public @Nullable Reading open() {
        LmdbSnapshots.Backup backup = store.openBackup();
        return backup == null ? null : new OfStore(backup);
    }

    private record OfStore(LmdbSnapshots.Backup backup) implements Reading {
        @Override
        public long index() {
            return backup.index();
        }

        @Override
        public @Nullable ByteBuffer next() {
            return backup.next();
        }

        @Override
        public void close() {
            backup.close();
        }
    }
}
