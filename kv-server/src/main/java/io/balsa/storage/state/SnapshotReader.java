package io.balsa.storage.state;

import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.snapshot.SnapshotEncoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.LmdbException;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

/**
 * Reads a snapshot chunk by chunk, in one read transaction on the state's last checkpoint. That transaction prevents
 * LMDB from reusing pages that are freed later, so the {@link PageReclaimer} may abort the reader from another thread.
 */
final class SnapshotReader implements AutoCloseable {
    static final int CHUNK_BYTES = 256 << 10;
    /** Ends a chunk after this much reading, so that a backup responds regularly while it skips garbage. */
    private static final int CHUNK_READ_BYTES_MAX = 8 << 20;

    private final SnapshotTransferId transfer;
    private final StateLayout layout;
    private final Txn<ByteBuffer> txn;
    private final LiveRecords.@Nullable View view;
    private final Cursor<ByteBuffer> cursor;
    private final SnapshotEncoder encoder;
    private final long index;
    private final long openedNanos;
    private long lastReadNanos;
    private long bytes;
    private long chunkReadBytes;
    private final long transaction;
    private volatile boolean closed;
    private volatile @Nullable String abortReason;

    /** @param view selects the records of a backup; null to copy the segments unchanged */
    SnapshotReader(
            SnapshotTransferId transfer,
            Txn<ByteBuffer> txn,
            LiveRecords.@Nullable View view,
            Dbi<ByteBuffer> dbi,
            StateLayout layout,
            long nowNanos) {
        this.transfer = transfer;
        this.layout = layout;
        this.openedNanos = nowNanos;
        this.lastReadNanos = nowNanos;
        this.txn = txn;
        this.view = view;
        this.transaction = txn.id();
        this.cursor = dbi.openCursor(txn);
        ByteBuffer applied = dbi.get(txn, layout.appliedKey());
        this.index = applied == null ? 0 : layout.readApplied(applied);
        if (view != null && cursor.last() && StateLayout.isSegment(cursor.key())) {
            view.endAt(layout.segmentOf(cursor.key()));
        }
        this.encoder = new SnapshotEncoder(new Records(), index, CHUNK_BYTES);
    }

    /** Waits until a backup may call {@link #next}. That can take a turn of the Raft thread, so hold no lock. */
    void awaitIndexed() {
        try {
            if (view != null) {
                view.awaitIndexed();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            abort("an interrupt");
        }
    }

    /** Returns the next chunk, or null if the reader was aborted. Must not be called after the last chunk. */
    synchronized @Nullable SnapshotChunk next(long nowNanos) {
        if (closed) {
            return null;
        }
        lastReadNanos = nowNanos;
        chunkReadBytes = 0;
        try {
            ByteBuffer data = encoder.next();
            SnapshotChunk chunk = new SnapshotChunk(transfer, index, bytes, data, encoder.done());
            bytes += data.remaining();
            return chunk;
        } catch (LmdbException failure) {
            throw Environments.failed(layout.file(), "reading a snapshot", failure);
        }
    }

    /** Returns the index of the last log entry that the snapshot includes. */
    long index() {
        return index;
    }

    long bytes() {
        return bytes;
    }

    long openedNanos() {
        return openedNanos;
    }

    long lastReadNanos() {
        return lastReadNanos;
    }

    /** Returns the ID of the LMDB transaction that wrote the checkpoint. */
    long transaction() {
        return transaction;
    }

    boolean isClosed() {
        return closed;
    }

    @Nullable
    String abortReason() {
        return abortReason;
    }

    synchronized void abort(String reason) {
        if (!closed && !encoder.done()) {
            abortReason = reason;
        }
        close();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            if (view != null) {
                view.close();
            }
            cursor.close();
            txn.close();
            closed = true;
        }
    }

    /** Iterates over the sorted key list and then the segments, and skips this server's local metadata. */
    private final class Records implements SnapshotEncoder.Source {
        private final Segment segment = new Segment(layout.file());
        private final @Nullable BackupSegments backup = view == null ? null : new BackupSegments(layout.file(), view);
        private byte[] value = MemTable.REMOVED;
        private long segmentNumber;
        private boolean begun;
        private boolean ended;

        @Override
        public byte @Nullable [] nextKey() {
            if (ended) {
                return null;
            }
            boolean found = begun ? cursor.next() : cursor.seek(SeekOp.MDB_FIRST);
            begun = true;
            while (found && StateLayout.isLocal(cursor.key())) {
                found = cursor.next();
            }
            if (!found) {
                return finish();
            }
            byte[] key = StateLayout.copyOf(cursor.key());
            if (StateLayout.isRow(cursor.key())) {
                layout.verifyRow(key, cursor.val());
                value = MemTable.REMOVED;
            } else {
                segmentNumber = layout.segmentOf(cursor.key());
                value = readSegment(cursor.val());
            }
            return key;
        }

        private byte[] readSegment(ByteBuffer stored) {
            if (backup != null) {
                chunkReadBytes += stored.remaining();
                return backup.rewrite(segmentNumber, stored);
            }
            segment.verify(segmentNumber, stored);
            return StateLayout.copyOf(stored);
        }

        private byte @Nullable [] finish() {
            ended = true;
            byte[] last = backup == null ? null : backup.finish(segmentNumber + 1);
            if (last == null) {
                return null;
            }
            value = last;
            return StateLayout.copyOf(layout.segmentKey(segmentNumber + 1));
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public boolean endsChunk() {
            return chunkReadBytes >= CHUNK_READ_BYTES_MAX;
        }
    }
}
