package io.balsa.storage.state;

import io.balsa.node.StorageException;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.state.CheckpointWriter.Cleaning;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * Writes tables to {@code state/}, each in one atomic, synchronous transaction together with the index that it brings
 * the state to, on a thread of its own. At most one at a time is handed to it.
 *
 * <p>A table that does not fit on the disk is preceded by transactions that only clean segments, for at most one pass over them.
 * Each is returned as an incomplete {@link Result}, because the index must be updated before the next one.
 *
 * <p>Visibility: handing a task to an executor makes what the Raft thread did before visible to this thread, so the
 * table needs no lock, as nobody changes it any more; a {@link Future} that is done makes what this thread did visible
 * to who asked it. The fields that others read at any time are volatile.
 */
final class Checkpointer {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The transactions after which the pages of a cleaned segment are reusable: one deletes it, and LMDB waits for two more. */
    private static final int COMMITS_UNTIL_REUSE = 3;

    /**
     * The outcome of one transaction.
     *
     * @param complete whether it wrote the table; otherwise the same table must be started again
     */
    record Result(IndexChanges changes, boolean complete) {}

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final StateLayout tables;
    private final CheckpointWriter writer;
    private final CheckpointObserver observer;
    private final PagePreallocator fill;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Checkpointer::newThread);
    private final MemTable noChanges = new MemTable();
    private final long tableBytes;

    /** What LMDB's pages in use take, including garbage in segments. */
    private volatile long occupiedBytes;

    // The progress of making room for the current table.
    private boolean resumes;
    private boolean reported;
    private long passEnd;
    private int idleCommitsLeft;

    private volatile boolean diskLow;
    private volatile long spareBytes;
    private volatile long checkpointedIndex;
    private volatile long usedBytes;
    private volatile long liveBytes;
    private volatile long quotaBytes;
    private volatile boolean behind;
    private volatile boolean impatient;

    Checkpointer(
            Env<ByteBuffer> env,
            Dbi<ByteBuffer> dbi,
            CheckpointWriter writer,
            Path file,
            long checkpointedIndex,
            StoredState.Options options) {
        this.env = env;
        this.dbi = dbi;
        this.tables = new StateLayout(file);
        this.writer = writer;
        this.checkpointedIndex = checkpointedIndex;
        this.observer = options.observer();
        this.tableBytes = options.tableBytes();
        this.usedBytes = Environments.usedBytes(env);
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            this.liveBytes = writer.liveBytes() + Environments.treeBytes(dbi, txn);
            this.occupiedBytes = occupiedBytes(txn);
        }
        this.quotaBytes = withoutHistory(liveBytes);
        this.fill = PagePreallocator.open(file, usedBytes);
        this.spareBytes = room().spareBytes(writer.garbageBytes());
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "balsa-checkpointer");
        thread.setDaemon(true); // A server that halts does not wait for it: the transaction is atomic.
        return thread;
    }

    /**
     * Starts to write the table; the future fails with a {@link StorageException}. Until its outcome is applied to the index of the
     * keys, nobody may change that.
     */
    Future<Result> start(MemTable table, long index) {
        return thread.submit(() -> write(table, index));
    }

    private Result write(MemTable table, long index) {
        if (!resumes) {
            reported = false;
            passEnd = writer.nextSegment();
            idleCommitsLeft = COMMITS_UNTIL_REUSE;
        }
        FileRoom room = room();
        diskLow = room.isDiskLow();
        spareBytes = room.spareBytes(writer.garbageBytes()) - table.bytes();
        if (!room.fits(table.bytes()) && writer.garbageBytes() > tableBytes / 8 && makeRoom()) {
            return committed(false);
        }
        long copyBytesMax = room.copyBytesMax(table.bytes());
        StorageException full = commit(table, index, new Cleaning(copyBytesMax, room.isTight(), 0));
        while (full != null) {
            if (makeRoom()) {
                return committed(false);
            }
            if (!reported) {
                reported = true;
                observer.waitsForRoom(full);
            }
            if (impatient) {
                throw full;
            }
            LockSupport.parkNanos(RETRY_NANOS);
            copyBytesMax = 0;
            full = commit(table, index, new Cleaning(0, true, 0));
        }
        Result result = committed(true);
        behind = copyBytesMax > 0 && writer.isBehind();
        return result;
    }

    /** Commits a transaction that only cleans, with as much copying as fits. Returns false if none can help. */
    private boolean makeRoom() {
        if (impatient || writer.nextSegment() == writer.oldestSegment()) {
            return false;
        }
        if (writer.oldestSegment() < passEnd) {
            for (long copyBytesMax : new long[] {room().copyBytesMax(0), 1}) {
                if (copyBytesMax > 0 && commitCleaning(copyBytesMax)) {
                    return true;
                }
            }
        }
        // A transaction that copies nothing still drops dead segments, and lets LMDB reuse pages that were freed
        // earlier.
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
            writer.touchWritten(txn);
        }
        long oldest = writer.oldestSegment();
        IndexChanges changes = writer.committed();
        if (oldest < passEnd && writer.oldestSegment() > oldest) {
            idleCommitsLeft = COMMITS_UNTIL_REUSE;
        }
        resumes = !complete;
        return new Result(changes, complete);
    }

    private FileRoom room() {
        return FileRoom.of(tables.file().toFile(), occupiedBytes, tableBytes);
    }

    private long occupiedBytes(Txn<ByteBuffer> txn) {
        Stat stat = dbi.stat(txn);
        return (stat.branchPages + stat.leafPages + stat.overflowPages) * stat.pageSize;
    }

    /**
     * Returns why there was no room. Then nothing is lost by trying again, whatever it was that failed, a write or the flush: the
     * log has all of it, the pages that were written belong to nobody, and the next transaction writes every one of its own anew.
     */
    private @Nullable StorageException commit(MemTable table, long index, Cleaning cleaning) {
        long start = System.nanoTime();
        long live;
        long occupied;
        if (!cleaning.tight() && !diskLow) {
            fill.beforeTransaction(usedBytes);
        }
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            writer.write(txn, table, cleaning);
            tables.writeApplied(dbi.reserve(txn, tables.appliedKey(), StateLayout.appliedSize()), index);
            live = writer.liveBytes() + Environments.treeBytes(dbi, txn);
            occupied = occupiedBytes(txn);
            txn.commit();
        } catch (LmdbException failure) {
            return fullOrThrow(index, failure);
        }
        observer.committed(System.nanoTime() - start);
        usedBytes = Environments.usedBytes(env);
        occupiedBytes = occupied;
        liveBytes = live;
        quotaBytes = withoutHistory(live);
        checkpointedIndex = index;
        return null;
    }

    private long withoutHistory(long live) {
        return Math.max(0, live - writer.historyBytes());
    }

    private StorageException fullOrThrow(long index, LmdbException failure) {
        StorageException failed = Environments.failed(tables.file(), "the checkpoint at " + index, failure);
        if (Environments.isFull(tables.file(), failure)) {
            return failed;
        }
        throw failed;
    }

    /** One that waits for room fails, and so does every later one that finds none. Thread-safe. */
    void waitNoMore() {
        impatient = true;
    }

    /** The index of the last checkpoint that is durable. Thread-safe. */
    long checkpointedIndex() {
        return checkpointedIndex;
    }

    /** Whether another checkpoint should follow, even of no changes, to clean segments. Thread-safe. */
    boolean isBehind() {
        return behind;
    }

    /** What the records that count and the pages of keys take. Thread-safe. */
    long liveBytes() {
        return liveBytes;
    }

    /** Returns {@link #liveBytes} without history. Thread-safe. */
    long quotaBytes() {
        return quotaBytes;
    }

    /** What the pages take on disk. Thread-safe. */
    long usedBytes() {
        return usedBytes;
    }

    /** Returns the size of the pages that checkpoints can reuse without cleaning. Thread-safe. */
    long freePageBytes() {
        return usedBytes - occupiedBytes;
    }

    /** Returns {@link FileRoom#spareBytes} after the last checkpoint that was started. Thread-safe. */
    long spareBytes() {
        return spareBytes;
    }

    /** Returns whether the file system was nearly full at the last checkpoint. Thread-safe. */
    boolean isDiskLow() {
        return diskLow;
    }

    /** Takes no more; returns whether the thread ended within the time, so that the environment may be closed. */
    boolean stop(long timeoutMillis) {
        thread.shutdown();
        boolean interrupted = Thread.interrupted();
        try {
            boolean ended = thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
            if (ended) {
                fill.close();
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
