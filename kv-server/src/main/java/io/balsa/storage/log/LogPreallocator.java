package io.balsa.storage.log;

import io.balsa.node.StorageException;
import io.balsa.storage.lmdb.FileBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Extends the log file with zeros in advance, so that most commits need no file system allocation. The zeros are
 * actually written: space that is only reserved is marked as unwritten, and the first write to it needs a metadata
 * update, just as extending the file does. The preallocated space also lets deletes commit when the disk is full, and
 * is replenished once space is available again.
 *
 * <p>Zeros are written between commits, on the log's thread, and only beyond both the end of the file and LMDB's last
 * page, so they never overwrite LMDB's data. Each step is small, and the next commit flushes it with its own pages.
 */
final class LogPreallocator implements AutoCloseable {
    private static final int STEP_BYTES = 512 << 10;

    /**
     * The size of each write of zeros: one page. The kernel's page cache keeps the data of one write as a unit, and a
     * later change to any of its pages dirties the entire unit. When the zeros were written in larger pieces, each log
     * commit dirtied 300 KB.
     */
    private static final int PAGE_BYTES = 4 << 10;

    /** How much is preallocated at startup. The rest follows between later commits. */
    private static final long FIRST_BYTES = 4 << 20;

    /** The delay before retrying a preallocation that failed for lack of disk space. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path path;
    private final FileChannel file;
    private final long aheadBytes;
    private final ByteBuffer zeros;
    private final LongSupplier nanoClock;
    private long filledBytes;
    private boolean wasDiskFull;
    private long diskFullAtNanos;

    LogPreallocator(Path path, FileChannel file, long aheadBytes, LongSupplier nanoClock) throws IOException {
        this.path = path;
        this.file = file;
        this.aheadBytes = aheadBytes;
        this.zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
        this.nanoClock = nanoClock;
        this.filledBytes = file.size();
    }

    static LogPreallocator open(Path path, long aheadBytes) {
        try {
            return new LogPreallocator(
                    path, FileChannel.open(path, StandardOpenOption.WRITE), aheadBytes, System::nanoTime);
        } catch (IOException failure) {
            throw new StorageException(path + " cannot be opened for writing", failure);
        }
    }

    /** Preallocates and flushes the initial space, before the server starts serving. */
    void preallocateInitial(long usedBytes) {
        boolean filled = false;
        while (filledBytes < usedBytes + Math.min(aheadBytes, FIRST_BYTES) && step(usedBytes)) {
            filled = true;
        }
        if (filled) {
            sync();
        }
    }

    /** Returns the preallocated space to the file system. */
    void release(long usedBytes) throws IOException {
        file.truncate(usedBytes);
        filledBytes = file.size();
    }

    private void sync() {
        try {
            file.force(true);
        } catch (IOException failure) {
            throw new StorageException(path + " cannot be flushed: " + failure.getMessage(), failure);
        }
    }

    /**
     * Appends one batch of zeros if too little space is preallocated, which takes about a millisecond. Must not be
     * called while a transaction is open.
     */
    void preallocateStep(long usedBytes) {
        if (filledBytes < usedBytes + aheadBytes
                && !(wasDiskFull && nanoClock.getAsLong() - diskFullAtNanos < RETRY_NANOS)) {
            step(usedBytes);
        }
    }

    /**
     * Like {@link #preallocateStep}, but only reserves the space if the system allows that. Commits then need a metadata
     * update, but no disk bandwidth is spent on zeros, and they still succeed on a full disk.
     */
    void reserveStep(long usedBytes) {
        if (filledBytes >= usedBytes + aheadBytes || aheadBytes == 0) {
            return;
        }
        long start = Math.max(filledBytes, usedBytes);
        long end = usedBytes + aheadBytes + STEP_BYTES;
        if (!wasDiskFull && FileBlocks.reserve(path, start, end - start)) {
            filledBytes = end;
        } else {
            preallocateStep(usedBytes);
        }
    }

    /** Appends one batch of zeros, and returns false if that fails, as it does on a full disk. */
    private boolean step(long usedBytes) {
        long start = Math.max(filledBytes, usedBytes);
        try {
            for (long page = start; page < start + STEP_BYTES; page += PAGE_BYTES) {
                zeros.clear();
                while (zeros.hasRemaining()) {
                    file.write(zeros, page + zeros.position());
                }
            }
            filledBytes = start + STEP_BYTES;
            wasDiskFull = false;
            return true;
        } catch (IOException diskFull) {
            // Not an error yet. A commit reports the full disk if it needs more than the preallocated space.
            wasDiskFull = true;
            diskFullAtNanos = nanoClock.getAsLong();
            return false;
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException failure) {
            throw new StorageException(path + " cannot be closed", failure);
        }
    }
}
