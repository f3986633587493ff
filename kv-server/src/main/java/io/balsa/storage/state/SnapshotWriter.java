package io.balsa.storage.state;

import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.lmdb.FileBlocks;
import io.balsa.storage.snapshot.SnapshotDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * Assembles the chunks of a received snapshot into a separate LMDB environment. The applied index is written last, so
 * an incomplete snapshot cannot be opened as a state. Not thread-safe.
 */
public final class SnapshotWriter implements AutoCloseable {
    /**
     * The size at which a transaction is committed. It bounds memory, and avoids a large flush that would delay writes
     * to the Raft log.
     */
    static final int COMMIT_BYTES = 8 << 20;

    /** With less free space, preallocation could take the space that the log needs. */
    private static final long PREALLOCATION_FREE_BYTES_MIN = 128 << 20;

    private final SnapshotTransferId transfer;
    private final EntryId lastIncluded;
    private final EntryId installed;
    private final StateLayout layout;
    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final PagePreallocator preallocator;
    private final SnapshotDecoder decoder;
    private final long openedNanos;
    private @Nullable Txn<ByteBuffer> txn;
    private long uncommittedBytes;
    private long bytes;
    private Segments.@Nullable Contents contents;
    private boolean closed;

    /** Clears {@code directory} and creates an empty LMDB environment in it. */
    public SnapshotWriter(Message.InstallSnapshot first, Path directory, long mapBytes, long nowNanos)
            throws IOException {
        this(first.transferId(), first.lastIncluded(), first.lastIncluded(), directory, mapBytes, nowNanos);
    }

    private SnapshotWriter(
            SnapshotTransferId transfer,
            EntryId lastIncluded,
            EntryId installed,
            Path directory,
            long mapBytes,
            long nowNanos)
            throws IOException {
        this.transfer = transfer;
        this.lastIncluded = lastIncluded;
        this.installed = installed;
        this.openedNanos = nowNanos;
        DataDirectory.clear(directory);
        Path file = directory.resolve(StoredState.FILE);
        this.layout = new StateLayout(file);
        this.env = Environments.open(directory, mapBytes);
        this.dbi = Environments.tree(env);
        this.preallocator = PagePreallocator.open(file, Environments.usedBytes(env));
        this.decoder = new SnapshotDecoder(lastIncluded.index(), this::put);
    }

    /**
     * Writes a durable, verified copy of a state's last checkpoint to {@code directory}. The copy does not count as a newly
     * installed snapshot, because the next start would then discard the log after it.
     */
    public static void copy(BufferedState state, Path directory, long mapBytes) throws IOException {
        SnapshotTransferId transfer = new SnapshotTransferId(0, 0);
        try (SnapshotReader reader = state.openSnapshot(transfer, 0);
                SnapshotWriter writer = new SnapshotWriter(
                        transfer, new EntryId(reader.index(), 1), state.installed(), directory, mapBytes, 0)) {
            while (!writer.decoder.complete()) {
                SnapshotChunk chunk = Objects.requireNonNull(reader.next(0));
                writer.add(chunk.data(), chunk.done());
            }
            writer.contents().index().free();
        } catch (SnapshotDecoder.RefusedException invalid) {
            throw new StorageException("the copy of the state is invalid: " + invalid.getMessage(), invalid);
        }
    }

    SnapshotTransferId transfer() {
        return transfer;
    }

    EntryId lastIncluded() {
        return lastIncluded;
    }

    /** Returns the total size of the chunks stored so far. */
    long bytes() {
        return bytes;
    }

    long records() {
        return decoder.records();
    }

    long openedNanos() {
        return openedNanos;
    }

    /** Stores the next chunk. If it is the last one, the entire snapshot is durable when this method returns. */
    public void add(Message.InstallSnapshot chunk) throws SnapshotDecoder.RefusedException {
        add(chunk.data(), chunk.done());
    }

    private void add(ByteBuffer data, boolean isLast) throws SnapshotDecoder.RefusedException {
        try {
            decoder.add(data);
            bytes += data.remaining();
            if (decoder.complete() != isLast) {
                throw new SnapshotDecoder.RefusedException("the end marker does not match the last chunk");
            }
            if (decoder.complete()) {
                finish();
            } else if (uncommittedBytes >= COMMIT_BYTES) {
                commit();
            }
        } catch (LmdbException failure) {
            throw Environments.failed(layout.file(), "storing a snapshot", failure);
        }
    }

    /** Returns the snapshot's key index and segment statistics. Available after the last chunk. */
    public Segments.Contents contents() {
        return Objects.requireNonNull(contents);
    }

    private void put(byte[] key, byte[] value) {
        ByteBuffer storedKey = layout.storedKey(key);
        if (StateLayout.isSegment(storedKey)) {
            dbi.reserve(currentTxn(), storedKey, value.length, PutFlags.MDB_APPEND)
                    .put(value);
        } else if (StateLayout.isRow(storedKey)) {
            layout.writeRow(dbi.reserve(currentTxn(), storedKey, StateLayout.CHECKSUM_BYTES, PutFlags.MDB_APPEND), key);
        } else {
            throw new StorageException(
                    "a snapshot must contain only replicated state, not the sender's local metadata");
        }
        uncommittedBytes += key.length + value.length;
    }

    private Txn<ByteBuffer> currentTxn() {
        Txn<ByteBuffer> current = txn;
        if (current == null) {
            if (FileBlocks.freeBytes(layout.file()) > PREALLOCATION_FREE_BYTES_MIN) {
                preallocator.beforeTransaction(Environments.usedBytes(env));
            }
            current = env.txnWrite();
            txn = current;
        }
        return current;
    }

    private void commit() {
        Txn<ByteBuffer> current = currentTxn();
        txn = null;
        try (current) {
            current.commit();
        }
        uncommittedBytes = 0;
    }

    private void finish() {
        layout.writeInstalled(dbi.reserve(currentTxn(), layout.installedKey(), StateLayout.installedSize()), installed);
        layout.writeApplied(
                dbi.reserve(currentTxn(), layout.appliedKey(), StateLayout.appliedSize()), lastIncluded.index());
        commit();
        try (Txn<ByteBuffer> read = env.txnRead()) {
            contents = new Segments(dbi, layout).read(read, KeyIndex.FULL_HASH_MASK);
        }
        close();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (txn != null) {
            txn.close();
        }
        preallocator.close();
        env.close();
    }
}
