package io.balsa.storage.state;

import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.snapshot.SnapshotEncoder;
import io.balsa.storage.lmdb.Environments;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

/**
 * Reads a snapshot chunk by chunk, in one read transaction on the state's last checkpoint. That transaction prevents
 * LMDB from reusing pages that are freed later, so the {@link PageReclaimer} may abort the reader from another thread.
 */
final class SnapshotReader implements AutoCloseable {
    static final int CHUNK_BYTES = 256 << 10;

    private final SnapshotTransferId transfer;
    private final StateLayout layout;
    private final Txn<ByteBuffer> txn;
    private final Cursor<ByteBuffer> cursor;
    private final SnapshotEncoder encoder;
    private final long index;
    private final int dataVersion;
    private final long openedNanos;
    private long lastReadNanos;
    private long bytes;
    private final long transaction;
    private volatile boolean closed;
    private volatile @Nullable String abortReason;

    SnapshotReader(
            SnapshotTransferId transfer, Env<ByteBuffer> env, Dbi<ByteBuffer> dbi, StateLayout layout, long nowNanos) {
        this.transfer = transfer;
        this.layout = layout;
        this.openedNanos = nowNanos;
        this.lastReadNanos = nowNanos;
        this.txn = env.txnRead();
        this.transaction = txn.getId();
        this.cursor = dbi.openCursor(txn);
        ByteBuffer applied = dbi.get(txn, layout.appliedKey());
        this.index = applied == null ? 0 : layout.readApplied(applied);
        this.dataVersion = new KeyList(dbi, layout, txn).dataVersion();
        this.encoder = new SnapshotEncoder(new Records(), index, CHUNK_BYTES);
    }

    /** Returns the next chunk, or null if the reader was aborted. Must not be called after the last chunk. */
    synchronized @Nullable SnapshotChunk next(long nowNanos) {
        if (closed) {
            return null;
        }
        lastReadNanos = nowNanos;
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

    /** Returns the command version that the snapshot's data requires. */
    int dataVersion() {
        return dataVersion;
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
            cursor.close();
            txn.close();
            closed = true;
        }
    }

    /** Iterates over the sorted key list and then the segments, and skips this server's local metadata. */
    private final class Records implements SnapshotEncoder.Source {
        private byte[] key = new byte[0];
        private final Segment segment = new Segment(layout.file());
        private boolean begun;

        @Override
        public byte @Nullable [] nextKey() {
            boolean found = begun ? cursor.next() : cursor.seek(SeekOp.MDB_FIRST);
            begun = true;
            while (found && StateLayout.isLocal(cursor.key())) {
                found = cursor.next();
            }
            if (!found) {
                return null;
            }
            key = StateLayout.copyOf(cursor.key());
            return key;
        }

        @Override
        public byte[] value() {
            ByteBuffer stored = cursor.val();
            if (!StateLayout.isRow(cursor.key())) {
                segment.verify(layout.segmentOf(cursor.key()), stored);
                byte[] bytes = new byte[stored.remaining()];
                stored.get(0, bytes);
                return bytes;
            }
            layout.verifyRow(key, stored);
            return MemTable.REMOVED;
        }
    }
}
