package io.balsa.port.http;

import io.balsa.storage.backup.Backups;
import io.balsa.storage.snapshot.SnapshotEncoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Serves backups of generated records, one backup at a time. */
final class TestBackups implements Backups {
    static final int RECORDS = 20_000;

    private boolean busy;
    private boolean requested;

    @Override
    public synchronized long requestCheckpoint() {
        requested = true;
        return 0;
    }

    @Override
    public synchronized @Nullable Reading open() {
        if (!requested) {
            throw new IllegalStateException("a backup must request its checkpoint, which may be deferred otherwise");
        }
        if (busy) {
            return null;
        }
        busy = true;
        return new GeneratedBackup();
    }

    private synchronized void closed() {
        busy = false;
    }

    private final class GeneratedBackup implements Reading, SnapshotEncoder.Source {
        private final SnapshotEncoder encoder = new SnapshotEncoder(this, 57, 64 << 10);
        private int records;

        @Override
        public byte @Nullable [] nextKey() {
            records++;
            return records > RECORDS
                    ? null
                    : ByteBuffer.allocate(4).putInt(records).array();
        }

        @Override
        public byte[] value() {
            return new byte[1_000];
        }

        @Override
        public long index() {
            return 57;
        }

        @Override
        public @Nullable ByteBuffer next() {
            return encoder.done() ? null : encoder.next();
        }

        @Override
        public void close() {
            closed();
        }
    }
}
