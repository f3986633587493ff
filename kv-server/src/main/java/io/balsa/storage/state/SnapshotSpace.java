package io.balsa.storage.state;

import io.balsa.node.StorageException;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.lmdb.FileBlocks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Checks that an incoming snapshot fits on the disk, before its first chunk and again before each later one. The
 * receiver thread calls {@link #check}, {@link #clear} and {@link #completed}, and any thread may call the other methods.
 */
public final class SnapshotSpace {
    /** A leader retries far more often. Without a chunk for this long, this server no longer needs a snapshot. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final BufferedState state;
    private final Path incoming;
    private final long marginBytes;
    private volatile LongSupplier leaderSnapshotBytes = () -> 0;

    /** The size that the leader reported for the current transfer, or 0 if it is unknown. */
    private long expectedBytes;

    private long rejectedExpectedBytes;

    /** The space that the last rejected snapshot needed, or 0. Kept during retries, which may fail at the same point. */
    private volatile long requiredBytes;

    /** The size of a snapshot while it is being deleted: its name disappears before its blocks are free. */
    private volatile long deletingBytes;

    private volatile long lastChunkNanos = System.nanoTime() - RECENT_NANOS;

    /** @param marginBytes the space that must remain free on the file system */
    public SnapshotSpace(BufferedState state, Path incoming, long marginBytes) {
        this.state = state;
        this.incoming = incoming;
        this.marginBytes = marginBytes;
    }

    /** Sets the source of the leader's {@link BufferedState#snapshotBytes}. It returns 0 if that is unknown. */
    public void expect(LongSupplier bytes) {
        leaderSnapshotBytes = bytes;
    }

    /** Returns the directory in which a snapshot is assembled. */
    Path directory() {
        return incoming;
    }

    /** Throws a {@link StorageException} if the rest of the snapshot does not fit, even with the state's free pages. */
    void check(boolean isFirstChunk) {
        lastChunkNanos = System.nanoTime();
        if (isFirstChunk || expectedBytes == 0) {
            expectedBytes = leaderSnapshotBytes.getAsLong();
        }
        if (expectedBytes > 0 && expectedBytes < rejectedExpectedBytes - SnapshotWriter.COMMIT_BYTES) {
            requiredBytes = 0; // Keys were deleted since the rejection.
        }
        long required = Math.max(expectedBytes, receivedBytes() + SnapshotWriter.COMMIT_BYTES) + marginBytes;
        if (required > availableBytes()) {
            state.releaseFreePages();
        }
        long available = availableBytes();
        if (required > available) {
            requiredBytes = required;
            rejectedExpectedBytes = expectedBytes;
            throw new StorageException("lack of disk space: the snapshot needs at least " + (required >> 20)
                    + " MiB, and " + (available >> 20) + " MiB are free; 'balsa doctor' names the remedy");
        }
    }

    void completed() {
        requiredBytes = 0;
    }

    /** Deletes what has been received. */
    void clear() throws IOException {
        deletingBytes = fileBytes();
        try {
            DataDirectory.clear(incoming);
        } finally {
            deletingBytes = 0;
        }
    }

    /** Returns the disk space that the snapshot in transfer takes so far. */
    public long receivedBytes() {
        long fileBytes = fileBytes(); // First, so that a deletion cannot start unnoticed between the two reads.
        return Math.max(fileBytes, deletingBytes);
    }

    private long fileBytes() {
        return isNeeded() ? FileBlocks.allocatedBytes(incoming.resolve(StoredState.FILE)) : 0;
    }

    /** Returns how much more disk space this server needs at least to catch up, or 0 if it lacks none. */
    public long missingBytes() {
        long required = requiredBytes;
        return required > 0 && isNeeded() ? Math.max(0, required - availableBytes()) : 0;
    }

    long idleNanos() {
        return System.nanoTime() - lastChunkNanos;
    }

    private boolean isNeeded() {
        return idleNanos() < RECENT_NANOS;
    }

    private long availableBytes() {
        return FileBlocks.freeBytes(incoming) + fileBytes();
    }
}
