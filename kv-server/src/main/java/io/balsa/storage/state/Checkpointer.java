package io.balsa.storage.state;

import io.balsa.node.StorageException;
import io.balsa.storage.lmdb.Environments;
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
import org.lmdbjava.Txn;

/**
 * Writes tables to {@code state/}, each in one atomic, synchronous transaction together with the index that it brings
 * the state to, on a thread of its own. At most one at a time is handed to it.
 *
 * <p>Visibility: handing a task to an executor makes what the Raft thread did before visible to this thread, so the
 * table needs no lock, as nobody changes it any more; a {@link Future} that is done makes what this thread did visible
 * to who asked it. The two fields that others read at any time are volatile.
 */
final class Checkpointer {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final StateLayout tables;
    private final CheckpointWriter writer;
    private final CheckpointObserver observer;
    private final PagePreallocator fill;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Checkpointer::newThread);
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
            CheckpointObserver observer) {
        this.env = env;
        this.dbi = dbi;
        this.tables = new StateLayout(file);
        this.writer = writer;
        this.checkpointedIndex = checkpointedIndex;
        this.observer = observer;
        this.usedBytes = Environments.usedBytes(env);
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            this.liveBytes = writer.liveBytes() + Environments.treeBytes(dbi, txn);
        }
        this.quotaBytes = withoutHistory(liveBytes);
        this.fill = PagePreallocator.open(file, usedBytes);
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
    Future<IndexChanges> start(MemTable table, long index) {
        return thread.submit(() -> write(table, index));
    }

    private IndexChanges write(MemTable table, long index) {
        StorageException full = commit(table, index);
        if (full != null) {
            observer.waitsForRoom(full);
        }
        while (full != null) {
            if (impatient) {
                throw full;
            }
            LockSupport.parkNanos(RETRY_NANOS);
            full = commit(table, index);
        }
        try (Txn<ByteBuffer> txn = env.txnRead()) {
            writer.touchWritten(txn);
        }
        IndexChanges changes = writer.committed();
        behind = writer.isBehind();
        return changes;
    }

    /**
     * Returns why there was no room. Then nothing is lost by trying again, whatever it was that failed, a write or the flush: the
     * log has all of it, the pages that were written belong to nobody, and the next transaction writes every one of its own anew.
     */
    private @Nullable StorageException commit(MemTable table, long index) {
        long start = System.nanoTime();
        long live;
        fill.beforeTransaction(usedBytes);
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            writer.write(txn, table);
            tables.writeApplied(dbi.reserve(txn, tables.appliedKey(), StateLayout.appliedSize()), index);
            live = writer.liveBytes() + Environments.treeBytes(dbi, txn);
            txn.commit();
        } catch (LmdbException failure) {
            return fullOrThrow(index, failure);
        }
        observer.committed(System.nanoTime() - start);
        usedBytes = Environments.usedBytes(env);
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
