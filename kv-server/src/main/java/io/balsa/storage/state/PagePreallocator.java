package io.balsa.storage.state;

import io.balsa.node.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Extends the state file with zeros, one page per write, before the next transaction needs the space. LMDB writes up to
 * 64 adjacent pages at once. The page cache keeps the data of one write as a unit, and rewriting any page dirties the
 * entire unit. After a sequential load, 22,000 random updates thus dirtied 3 GiB, and the kernel throttled all writers,
 * including the log.
 *
 * <p>The file is extended by as much as the previous transaction grew it. Most zeros never reach the disk, because the
 * commit overwrites them in the page cache before it flushes. Large changes are not preallocated: they rewrite few
 * single pages, and are faster to write and to map in large units.
 *
 * <p>Zeros are written only between transactions and beyond LMDB's last page, so they never overwrite LMDB's data. Used
 * only by the writing thread.
 */
final class PagePreallocator implements AutoCloseable {
    /** The maximum preallocation per transaction. Any further growth is left to LMDB's own, larger writes. */
    private static final long BYTES_MAX = 64 << 20;

    /** The size of each write. LMDB's page size, which is that of the system, is a multiple of it. */
    private static final int PAGE_BYTES = 4 << 10;

    private final Path path;
    private final FileChannel file;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
    private long usedBytes;
    private long filledBytes;

    private PagePreallocator(Path path, FileChannel file, long usedBytes) {
        this.path = path;
        this.file = file;
        this.usedBytes = usedBytes;
    }

    /** @param usedBytes the size of all LMDB pages in the file */
    static PagePreallocator open(Path path, long usedBytes) {
        try {
            return new PagePreallocator(path, FileChannel.open(path, StandardOpenOption.WRITE), usedBytes);
        } catch (IOException failure) {
            throw new StorageException(path + " cannot be opened for writing", failure);
        }
    }

    /** @param usedBytesNow the current size of all LMDB pages; no write transaction may be open */
    void beforeTransaction(long usedBytesNow) {
        long end = usedBytesNow + Math.min(usedBytesNow - usedBytes, BYTES_MAX);
        usedBytes = usedBytesNow;
        filledBytes = Math.max(filledBytes, usedBytesNow);
        try {
            while (filledBytes < end) {
                writePage(filledBytes);
                filledBytes += PAGE_BYTES;
            }
        } catch (IOException diskFull) {
            // Not an error yet. The commit reports the full disk if it needs more space.
        }
    }

    /** Keeps the growth so far from being preallocated for the next transaction. */
    void ignoreGrowth(long usedBytesNow) {
        usedBytes = usedBytesNow;
    }

    private void writePage(long at) throws IOException {
        zeros.clear();
        while (zeros.hasRemaining()) {
            file.write(zeros, at + zeros.position());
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
