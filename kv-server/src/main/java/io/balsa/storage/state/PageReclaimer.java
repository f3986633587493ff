package io.balsa.storage.state;

import io.balsa.node.StorageException;
import io.balsa.storage.datadir.OpenFile;
import io.balsa.storage.lmdb.FileBlocks;
import io.balsa.storage.lmdb.FreeRecords;
import io.balsa.storage.lmdb.MetaPages;
import io.balsa.storage.lmdb.TreeWalk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the free pages of the state file usable when disk space is low. Two things can keep LMDB from reusing them:
 *
 * <ul>
 *   <li><em>Fragmentation.</em> A segment needs consecutive pages, so LMDB extends the file although scattered pages are
 *       free. Punching holes there gives the file system the blocks for that extension.
 *   <li><em>Snapshot readers.</em> Each pins all pages that are freed while it is open, until it is aborted.
 * </ul>
 *
 * <p>Holes are punched only where LMDB's next transaction may write, so they need no flush and no recovery. Thread-safe.
 */
final class PageReclaimer {
    private final Path file;
    private final OpenFile opened;
    private final List<SnapshotReader> readers = new ArrayList<>();

    /** Held during a write transaction, which may be using any free page. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private boolean closed;

    /** The transaction before which all freed pages have been released since the last write, or -1. */
    private long releasedBefore = -1;

    private volatile long pinnedBytes;

    PageReclaimer(Path file) {
        this.file = file;
        this.opened = new OpenFile(file);
    }

    /** Opens a reader, whose pages are not released until it is closed. */
    synchronized SnapshotReader track(Supplier<SnapshotReader> opener) {
        readers.removeIf(SnapshotReader::isClosed);
        SnapshotReader reader = opener.get();
        readers.add(reader);
        return reader;
    }

    private synchronized long oldestReadTransaction() {
        readers.removeIf(SnapshotReader::isClosed);
        return readers.stream().mapToLong(SnapshotReader::transaction).min().orElse(Long.MAX_VALUE);
    }

    synchronized void abortReaders(String reason) {
        readers.forEach(reader -> reader.abort(reason));
    }

    /** Runs a write transaction, during which no other thread releases pages. */
    @Nullable
    StorageException whileWriting(Supplier<@Nullable StorageException> transaction) {
        writeLock.lock();
        try {
            releasedBefore = -1;
            return transaction.get();
        } finally {
            writeLock.unlock();
        }
    }

    /** Returns the size of the free pages that the last {@link #release} had to keep for readers. */
    long pinnedBytes() {
        return pinnedBytes;
    }

    /** Returns the free pages to the file system. Does nothing while another thread writes or releases. */
    void release() {
        if (!writeLock.tryLock()) {
            return;
        }
        try {
            // If the directory was deleted or moved, its path may now belong to another store.
            if (!closed && opened.isInPlace()) {
                punchFreePages();
            }
        } catch (IOException failure) {
            throw new StorageException(file + " cannot be read: " + failure, failure);
        } finally {
            writeLock.unlock();
        }
    }

    private void punchFreePages() throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            MetaPages.Newest meta = MetaPages.newest(file, channel);
            if (meta == null) {
                return;
            }
            // This is LMDB's own rule for reuse, which keeps the last two commits intact.
            long before = Math.min(meta.transaction(), oldestReadTransaction());
            if (before == releasedBefore) {
                return;
            }
            FreeRecords reusable = new FreeRecords(file, meta);
            FreeRecords pinned = new FreeRecords(file, meta);
            int filePages = Math.toIntExact(channel.size() / meta.pageBytes());
            try (TreeWalk walk = new TreeWalk(file, channel, meta.pageBytes(), meta.lastPage(), filePages)) {
                walk.walk(meta.free(), "free list", TreeWalk.Order.INTEGERS, (key, value) -> {
                    long freedBy = key.getLong(0);
                    if (freedBy < meta.transaction()) {
                        (freedBy < before ? reusable : pinned).record(key, value);
                    }
                });
            }
            BitSet pages = reusable.pages();
            // Preallocation and failed transactions leave pages beyond the last one.
            pages.set((int) Math.min(meta.lastPage() + 1, filePages), filePages);
            FileBlocks.punchHoles(file, pages, meta.pageBytes());
            pinnedBytes = (long) pinned.pages().cardinality() * meta.pageBytes();
            releasedBefore = before;
        }
    }

    /** Waits for a running release and prevents later ones, so that the file may be replaced. */
    void close() {
        writeLock.lock();
        try {
            closed = true;
        } finally {
            writeLock.unlock();
        }
    }
}
