package io.balsa.storage.state;

import io.balsa.base.platform.Daemons;
import io.balsa.base.platform.Platform;
import io.balsa.node.StorageException;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.lmdb.FileBlocks;
import io.balsa.storage.state.CheckpointWriter.Cleaning;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * Writes memtables to {@code state/} on a dedicated thread, one at a time. Each is committed in one atomic, durable
 * transaction, together with its last applied log index.
 *
 * <p>If a memtable does not fit on the disk, transactions that only clean segments run first, for at most one pass over
 * all segments. Each returns an incomplete {@link Result}, because the key index must be updated before the next.
 *
 * <p>The memtable needs no lock, because it is immutable once submitted. The executor publishes it to this thread, and
 * the completed {@link Future} publishes the result. Fields that other threads read at any time are volatile.
 */
final class Checkpointer {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The number of commits until a cleaned segment's pages are reusable: one deletes it, and LMDB needs two more. */
    private static final int COMMITS_UNTIL_REUSE = 3;

    /**
     * Limits the live records that one checkpoint copies to this multiple of the memtable size. LMDB keeps them in memory
     * until the commit, in addition to the changes.
     */
    private static final int COPIED_TABLES_MAX = 6;

    /** The average size of a change from which the file is not preallocated. */
    private static final int LARGE_CHANGE_BYTES = 4 << 10;

    /**
     * The result of one checkpoint transaction.
     *
     * @param complete whether the memtable was written; otherwise it must be submitted again
     */
    record Result(IndexChanges changes, boolean complete) {}

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final StateLayout layout;
    private final CheckpointWriter writer;
    private final CheckpointObserver observer;
    private final PagePreallocator preallocator;
    /** A halting server need not wait for this thread, because transactions are atomic. */
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("balsa-checkpointer"));

    private final MemTable noChanges = new MemTable();
    private final long tableBytes;
    private final PageReclaimer reclaimer;

    /** The size of the LMDB pages in use, including the garbage in segments. */
    private volatile long occupiedBytes;

    // The progress of reclaiming disk space for the current memtable.
    private boolean resuming;
    private boolean reported;
    private long passEnd;
    private int idleCommitsLeft;

    private volatile boolean diskLow;
    private volatile long spareBytes;
    private volatile long keyListBytes;
    private volatile long changesMax;
    private volatile long checkpointedIndex;
    private volatile long usedBytes;
    private volatile long liveBytes;
    private volatile long quotaBytes;
    private volatile boolean needsCleaning;
    private volatile boolean failOnFullDisk;

    Checkpointer(
            Env<ByteBuffer> env,
            Dbi<ByteBuffer> dbi,
            CheckpointWriter writer,
            PageReclaimer reclaimer,
            Path file,
            long checkpointedIndex,
            StoredState.Options options) {
        this.env = env;
        this.dbi = dbi;
        this.layout = new StateLayout(file);
        this.writer = writer;
        this.reclaimer = reclaimer;
        this.checkpointedIndex = checkpointedIndex;
        this.observer = options.observer();
        this.tableBytes = options.tableBytes();
        this.usedBytes = Environments.usedBytes(env);
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            this.keyListBytes = Environments.treeBytes(dbi, txn);
            this.liveBytes = writer.liveBytes() + keyListBytes;
            this.occupiedBytes = occupiedBytes(txn);
        }
        this.quotaBytes = withoutExempt(liveBytes);
        this.preallocator = PagePreallocator.open(file, usedBytes);
        this.spareBytes = diskSpace().spareBytes(writer.garbageBytes());
        this.changesMax = space().changesMax(keyListBytes, env.stat().pageSize);
    }

    /**
     * Starts writing a memtable. The key index must not change until the result is available. On a disk error, the
     * future fails with a {@link StorageException}.
     */
    Future<Result> start(MemTable table, long index) {
        return thread.submit(() -> write(table, index));
    }

    private Result write(MemTable table, long index) {
        if (!resuming) {
            reported = false;
            passEnd = writer.nextSegment();
            idleCommitsLeft = COMMITS_UNTIL_REUSE;
        }
        CheckpointSpace space = space();
        diskLow = space.isDiskLow();
        spareBytes = diskSpace().spareBytes(writer.garbageBytes()) - table.bytes();
        if (!space.fits(table.bytes()) && writer.garbageBytes() > tableBytes / 8 && reclaimSpace()) {
            return committed(false);
        }
        long copyBytesMax = Math.min(space.copyBytesMax(table.bytes()), COPIED_TABLES_MAX * tableBytes);
        StorageException full = commit(table, index, new Cleaning(copyBytesMax, space.isTight(), 0));
        while (full != null) {
            if (reclaimSpace()) {
                return committed(false);
            }
            if (!reported) {
                reported = true;
                observer.onDiskFull(full);
            }
            if (failOnFullDisk) {
                throw full;
            }
            LockSupport.parkNanos(RETRY_NANOS);
            copyBytesMax = 0;
            full = commit(table, index, new Cleaning(0, true, 0));
        }
        Result result = committed(true);
        needsCleaning = copyBytesMax > 0 && writer.needsCleaning();
        return result;
    }

    /**
     * Collects the garbage of all segments on the calling thread, as far as disk space allows. No checkpoint may be running.
     *
     * @param updateIndex applies the result of each transaction to the key index
     */
    void collectGarbage(Consumer<IndexChanges> updateIndex) {
        passEnd = writer.nextSegment();
        idleCommitsLeft = COMMITS_UNTIL_REUSE;
        while (reclaimSpace()) {
            updateIndex.accept(committed(true).changes());
        }
    }

    /** Reclaims space with a transaction that only cleans segments. Returns false if no such transaction can help. */
    private boolean reclaimSpace() {
        if (failOnFullDisk || writer.nextSegment() == writer.oldestSegment()) {
            return false;
        }
        if (writer.oldestSegment() < passEnd) {
            for (long copyBytesMax : new long[] {space().copyBytesMax(0), 1}) {
                if (copyBytesMax > 0 && commitCleaning(copyBytesMax)) {
                    return true;
                }
            }
        }
        // Even a transaction that copies no records can free space. It deletes the segments that have no live records,
        // and lets LMDB reuse the pages that previous transactions freed.
        if (idleCommitsLeft > 0 && commitCleaning(0)) {
            idleCommitsLeft--;
            return true;
        }
        return false;
    }

    private boolean commitCleaning(long copyBytesMax) {
        return commit(noChanges, checkpointedIndex, new Cleaning(copyBytesMax, false, passEnd)) == null;
    }

    private Result committed(boolean complete) {
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            writer.prefaultWritten(txn);
        }
        long oldest = writer.oldestSegment();
        IndexChanges changes = writer.committed();
        if (oldest < passEnd && writer.oldestSegment() > oldest) {
            idleCommitsLeft = COMMITS_UNTIL_REUSE;
        }
        resuming = !complete;
        return new Result(changes, complete);
    }

    /** Returns the space on the disk or in the map, whichever is less. An allocated map needs no further disk space. */
    private CheckpointSpace space() {
        CheckpointSpace inMap = new CheckpointSpace(freePageBytes(), env.info().mapSize - usedBytes, tableBytes);
        if (Platform.CURRENT.allocatesMaps()) {
            return inMap;
        }
        CheckpointSpace onDisk = diskSpace();
        return inMap.onDisk() < onDisk.onDisk() && inMap.spareBytes(0) < onDisk.spareBytes(0) ? inMap : onDisk;
    }

    /** Only the disk delays writes. A full map must instead fail with the error that names it. */
    private CheckpointSpace diskSpace() {
        return CheckpointSpace.of(layout.file(), occupiedBytes, tableBytes);
    }

    private long occupiedBytes(Txn<ByteBuffer> txn) {
        Stat stat = dbi.stat(txn);
        return (stat.branchPages + stat.leafPages + stat.overflowPages) * stat.pageSize;
    }

    /**
     * Commits one transaction. Returns null on success, or the exception if the disk is full.
     *
     * <p>A retry is then safe even if the flush failed: the Raft log still has all changes, no commit references the
     * written pages, and the next transaction rewrites every page that it needs.
     */
    private @Nullable StorageException commit(MemTable table, long index, Cleaning cleaning) {
        long allocatedBytes = FileBlocks.allocatedBytes(layout.file());
        StorageException full = commitOrRelease(table, index, cleaning);
        if (full != null) {
            full = commitOrRelease(table, index, cleaning);
        }
        if (space().isDiskLow() && FileBlocks.allocatedBytes(layout.file()) > allocatedBytes) {
            reclaimer.release(); // Leave the rest of the disk to the log.
            if (space().isDiskLow()) {
                abortReadersPinning(tableBytes);
            }
        }
        changesMax = space().changesMax(keyListBytes, env.stat().pageSize);
        return full;
    }

    private @Nullable StorageException commitOrRelease(MemTable table, long index, Cleaning cleaning) {
        long usedBefore = usedBytes;
        StorageException full = reclaimer.whileWriting(() -> tryCommit(table, index, cleaning));
        if (full != null) {
            reclaimer.release();
            abortReadersPinning(1);
        } else if (usedBytes > usedBefore && freePageBytes() > 4 * (env.info().mapSize - usedBytes)) {
            reclaimer.abortReaders("lack of space: the writes during the transfer have nearly filled --state-map-gb");
        }
        return full;
    }

    private void abortReadersPinning(long bytesMin) {
        if (reclaimer.pinnedBytes() >= bytesMin) {
            reclaimer.abortReaders("lack of disk space: the transfer kept this server from reusing "
                    + (reclaimer.pinnedBytes() >> 20) + " MiB; enlarge its disk, or reduce the writes");
            reclaimer.release();
        }
    }

    private @Nullable StorageException tryCommit(MemTable table, long index, Cleaning cleaning) {
        long start = System.nanoTime();
        long live;
        long occupied;
        boolean hasLargeChanges = table.bytes() > (long) LARGE_CHANGE_BYTES * table.size();
        if (!cleaning.tight() && !diskLow && !hasLargeChanges) {
            preallocator.beforeTransaction(usedBytes);
        }
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            writer.write(txn, table, cleaning);
            layout.writeApplied(dbi.reserve(txn, layout.appliedKey(), StateLayout.appliedSize()), index);
            live = writer.liveBytes() + Environments.treeBytes(dbi, txn);
            occupied = occupiedBytes(txn);
            txn.commit();
        } catch (LmdbException failure) {
            return fullOrThrow(index, failure);
        }
        observer.committed(System.nanoTime() - start);
        usedBytes = Environments.usedBytes(env);
        if (hasLargeChanges) {
            preallocator.ignoreGrowth(usedBytes);
        }
        occupiedBytes = occupied;
        liveBytes = live;
        keyListBytes = live - writer.liveBytes();
        quotaBytes = withoutExempt(live);
        checkpointedIndex = index;
        return null;
    }

    private long withoutExempt(long live) {
        return Math.max(0, live - writer.exemption().bytes());
    }

    private StorageException fullOrThrow(long index, LmdbException failure) {
        StorageException failed = Environments.failed(layout.file(), "the checkpoint at " + index, failure);
        if (Environments.isFull(layout.file(), failure)) {
            return failed;
        }
        throw failed;
    }

    /** Makes the current checkpoint and all later ones fail on a full disk instead of waiting. Thread-safe. */
    void stopWaitingForSpace() {
        failOnFullDisk = true;
    }

    /** Returns the log index of the last durable checkpoint. Thread-safe. */
    long checkpointedIndex() {
        return checkpointedIndex;
    }

    /** Returns whether a checkpoint is needed to collect segment garbage, even without changes. Thread-safe. */
    boolean needsCleaning() {
        return needsCleaning;
    }

    /** Returns the size of the live records and the sorted key list. Thread-safe. */
    long liveBytes() {
        return liveBytes;
    }

    /** Returns {@link #liveBytes} minus the {@link QuotaExemption}. Thread-safe. */
    long quotaBytes() {
        return quotaBytes;
    }

    /** Returns the size of LMDB's pages on disk, including free pages. Thread-safe. */
    long usedBytes() {
        return usedBytes;
    }

    /** Returns the size of LMDB's free pages, which are reusable without collecting garbage. Thread-safe. */
    long freePageBytes() {
        return usedBytes - occupiedBytes;
    }

    /** Estimates the disk space that a snapshot needs at least. Its receiver packs the key list densely. Thread-safe. */
    long snapshotBytes() {
        return occupiedBytes - keyListBytes / 4 * 3;
    }

    /** See {@link CheckpointSpace#changesMax}. Thread-safe. */
    long changesMax() {
        return changesMax;
    }

    /** Returns how many more bytes can safely be stored, as of the last checkpoint that was started. Thread-safe. */
    long spareBytes() {
        return spareBytes;
    }

    /** Returns whether the file system was nearly full at the last checkpoint. Thread-safe. */
    boolean isDiskLow() {
        return diskLow;
    }

    /** Stops the thread. Returns whether it finished within the timeout, so that LMDB may be closed. */
    boolean stop(long timeoutMillis) {
        thread.shutdown();
        boolean interrupted = Thread.interrupted();
        try {
            boolean ended = thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
            if (ended) {
                preallocator.close();
            }
            return ended;
        } catch (InterruptedException again) {
            interrupted = true;
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
