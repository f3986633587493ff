package io.balsa.storage.state;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.base.platform.DirectoryEntries;
import io.balsa.base.platform.Renames;
import io.balsa.kv.State;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.Check;
import io.balsa.raft.EntryId;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.OpenFile;
import io.balsa.storage.lmdb.FileBlocks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's key-value map: two memtables in front of an LMDB environment, which a background thread updates
 * with checkpoints. The package comment gives an overview.
 *
 * <p>Changes go to the active memtable. When that is full or old, it becomes the flushing memtable, but only at an
 * entry boundary ({@link #applied}). The checkpointer then writes it and its log index in one transaction. A read
 * checks the active memtable, then the flushing one, then LMDB. The flushing memtable is released only after its
 * transaction is durable, so reads return the same values before and after that moment.
 *
 * <p>A leader may apply entries before its log has them. The flushing memtable then waits for the log
 * ({@link #limitCheckpoints}). Postponing the switch of memtables instead could starve checkpoints under a steady load.
 *
 * <p>Memory is bounded: if the active memtable is full while the other is still being written, {@link #hasCapacity} returns
 * false, and the caller must stop applying entries. Large values that overwrite a key are kept in the
 * {@link WriteBuffer}, which has its own limit and may defer a checkpoint ({@link CheckpointDeferral}).
 *
 * <p>Only one thread may use this class, except for methods marked as thread-safe. It is unusable after {@link #close}
 * or a failed checkpoint.
 */
public final class BufferedState implements State, AutoCloseable {
    /** The default size of LMDB's memory map. It reserves only address space, and is halved until mapping succeeds. */
    public static final long MAP_BYTES_DEFAULT = 256L << 30;

    /** The default capacity of each of the two memtables. */
    public static final long TABLE_BYTES_DEFAULT = 8 << 20;

    /**
     * How long the free disk space measured by the last checkpoint remains valid. Only a checkpoint measures it. After
     * this time, one memtable's worth of writes is therefore allowed even if the disk was full, so that a new
     * checkpoint runs.
     */
    private static final long SPARE_RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long CLOSE_MILLIS_MAX = 10_000;

    /**
     * A checkpoint of {@code table}, the flushing memtable, with the changes up to entry {@code index}.
     *
     * @param result null while the checkpoint waits for that entry to be durable in the log
     */
    private record Flush(
            MemTable table, long index, @Nullable Future<Checkpointer.Result> result) {
        boolean awaitsLog() {
            return result == null;
        }

        boolean isDone() {
            return result != null && result.isDone();
        }
    }

    private final Path directory;
    private final OpenFile openFile;
    private final long tableBytes;
    private final LongSupplier nanoClock;
    private final StoredState.Options options;
    private volatile StoredState disk;

    /**
     * The key of the last read that found its value on disk, compared by identity. A read is usually followed by a
     * write of the same key. That write is marked as replacing a stored key, which saves a lookup at the next
     * checkpoint.
     */
    private byte[] lastStored = MemTable.REMOVED;

    private final WriteBuffer buffer;

    // The two memtables take turns as the active one, so that their memory is reused.
    private final MemTable first;
    private final MemTable second;
    private MemTable active;

    private @Nullable Flush flush;
    private long loggedIndex = Long.MAX_VALUE;
    private final CheckpointSchedule schedule;
    private final CheckpointDeferral deferral;
    private long changedBytes;
    private long skippedRecords;

    /** The approximate number of rows that the active memtable's long keys have in addition to their first. */
    private long extraRows;

    private long bufferedAtNanos;

    /** The size of all values that the active memtable had buffered at {@link #bufferedAtNanos}. */
    private long bufferedBytes;

    private volatile boolean mayUseBuffer;
    private final AtomicLong requestedIndex = new AtomicLong();
    private volatile long lastApplied;
    private long flushedAtNanos;
    private long dirtySinceNanos;
    private boolean dirty;
    private boolean applyingEntry;
    private volatile long memoryBytes;
    private boolean closed;
    private volatile boolean abandoned;

    private BufferedState(Path directory, LongSupplier nanoClock, StoredState.Options options) {
        this.directory = directory;
        this.tableBytes = options.tableBytes();
        this.schedule = new CheckpointSchedule(tableBytes, new SplittableRandom());
        this.deferral = new CheckpointDeferral(tableBytes, options.bufferBytes());
        this.buffer = new WriteBuffer(options.bufferBytes());
        this.first = new MemTable(buffer);
        this.second = new MemTable(buffer);
        this.active = first;
        this.nanoClock = nanoClock;
        this.options = options;
        this.disk = StoredState.open(directory, null, options);
        this.openFile = new OpenFile(directory.resolve(StoredState.FILE));
        this.lastApplied = disk.checkpointedIndex();
        this.flushedAtNanos = nanoClock.getAsLong();
    }

    /** Opens or creates the state with the default sizes. */
    public static BufferedState open(DataDirectory directory, CheckpointObserver observer) {
        return open(directory, MAP_BYTES_DEFAULT, TABLE_BYTES_DEFAULT, observer);
    }

    /**
     * Opens the state at its last checkpoint, or creates it. It has no write buffer.
     *
     * @param mapBytes the maximum size of the state; reserves only address space, and is fixed while the state is open
     * @param tableBytes the capacity of each of the two memtables
     * @throws StorageException if the state is corrupt, or the disk is full or fails
     */
    public static BufferedState open(
            DataDirectory directory, long mapBytes, long tableBytes, CheckpointObserver observer) {
        return open(directory.state(), mapBytes, tableBytes, System::nanoTime, observer);
    }

    /** Opens the state with a write buffer of {@code bufferBytes}, which is used only after {@link #setAmpleSpace}. */
    public static BufferedState open(
            DataDirectory directory, long mapBytes, long tableBytes, long bufferBytes, CheckpointObserver observer) {
        return open(
                directory.state(),
                System::nanoTime,
                new StoredState.Options(mapBytes, tableBytes, bufferBytes, KeyIndex.FULL_HASH_MASK, observer));
    }

    public static BufferedState open(
            Path directory, long mapBytes, long tableBytes, LongSupplier nanoClock, CheckpointObserver observer) {
        return open(
                directory,
                nanoClock,
                new StoredState.Options(mapBytes, tableBytes, 0, KeyIndex.FULL_HASH_MASK, observer));
    }

    static BufferedState open(Path directory, LongSupplier nanoClock, StoredState.Options options) {
        return new BufferedState(directory, nanoClock, options);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        checkOpen();
        byte[] value = active.get(key);
        if (value == null && flush != null) {
            value = flush.table().get(key);
        }
        if (value != null) {
            return value == MemTable.REMOVED ? null : value;
        }
        value = disk.get(key);
        if (value != null) {
            lastStored = key;
        }
        return value;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        change(key, value);
    }

    @Override
    public void remove(byte[] key) {
        change(key, MemTable.REMOVED);
    }

    private void change(byte[] key, byte[] value) {
        checkOpen();
        Check.that(
                key.length > 0 && key.length <= KEY_BYTES_MAX,
                "a key must be 1 to " + KEY_BYTES_MAX + " bytes, got %d",
                key.length);
        Check.that(!disk.isBeingRead(), "the state must not be changed while it is scanned");
        boolean mayBuffer = value.length >= WriteBuffer.VALUE_BYTES_MIN && mayUseBuffer && !active.contains(key);
        long replacedBytes = mayBuffer ? checkpointedBytes(key) : 0;
        if (replacedBytes > 0) {
            active.putBuffered(key, value, key == lastStored, replacedBytes);
        } else {
            active.put(key, value, key == lastStored);
        }
        changedBytes += key.length + value.length;
        extraRows += key.length / KeyNode.LINK_BYTES;
        applyingEntry = true;
    }

    /** Returns the size of the key's record as of the last checkpoint that was started, or 0 if it has none. */
    private long checkpointedBytes(byte[] key) {
        return flush != null && flush.table().contains(key) ? flush.table().recordBytes(key) : disk.recordBytes(key);
    }

    @Override
    public void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor) {
        scanHeads(start, end, reverse, Integer.MAX_VALUE, visitor);
    }

    @Override
    public void scanHeads(byte[] start, byte @Nullable [] end, boolean reverse, int headBytes, Visitor visitor) {
        checkOpen();
        if (end != null && Arrays.compareUnsigned(start, end) >= 0) {
            return;
        }
        disk.scan(start, end, reverse, stored -> {
            Entries entries = stored;
            if (flush != null) {
                entries = new MergedEntries(flush.table().range(start, end, reverse), entries, reverse);
            }
            entries = new MergedEntries(active.range(start, end, reverse), entries, reverse);
            while (entries.next()) {
                if (entries.isRemoval()) {
                    skippedRecords++;
                } else if (!visitor.visit(entries.key(), entries.value(headBytes))) {
                    return;
                }
            }
        });
    }

    @Override
    public long skippedRecords() {
        return skippedRecords;
    }

    /**
     * Marks the entry at {@code index} as fully applied, and starts a checkpoint if one is due.
     *
     * @throws StorageException if a checkpoint failed, in which case the server must halt
     */
    @Override
    public void applied(long index) {
        checkOpen();
        Check.that(index >= lastApplied, "applied goes back from %d to %d", lastApplied, index);
        Check.that(!disk.isBeingRead(), "the state must not be changed while it is scanned");
        completeCheckpoint();
        lastApplied = index;
        applyingEntry = false;
        long now = nanoClock.getAsLong();
        if (!dirty && index > (flush == null ? durableIndex() : flush.index())) {
            dirty = true;
            dirtySinceNanos = now;
        }
        BufferedValues values = active.bufferedValues();
        if (values.heldBytes() + values.absorbedBytes() != bufferedBytes) {
            bufferedBytes = values.heldBytes() + values.absorbedBytes();
            bufferedAtNanos = now;
        }
        checkpointIfDue(now);
        updateMemoryBytes();
    }

    private void checkpointIfDue(long now) {
        boolean due = hasTooManyChanges()
                || (isCheckpointRequested() && now - flushedAtNanos >= CheckpointSchedule.REQUESTED_PAUSE_NANOS)
                || (schedule.isDue(active.bytes(), changedBytes, now - dirtySinceNanos) && !mayDefer(now));
        if (flush == null && ((dirty && due) || disk.wantsCheckpoint())) {
            var _ = startFlush(); // completeCheckpoint() retrieves the result later.
        }
    }

    private boolean isCheckpointRequested() {
        return requestedIndex.get() > durableIndex();
    }

    private boolean hasTooManyChanges() {
        return active.size() + extraRows >= disk.changesMax();
    }

    private boolean mayDefer(long now) {
        return mayUseBuffer
                && !isCheckpointRequested()
                && deferral.allows(
                        active, changedBytes, now - dirtySinceNanos, now - bufferedAtNanos, schedule.factor());
    }

    /**
     * Requests a checkpoint of everything applied so far, and returns the last applied index. It starts once the previous
     * one is {@link CheckpointSchedule#REQUESTED_PAUSE_NANOS} old. Thread-safe.
     */
    public long requestCheckpoint() {
        long index = lastApplied;
        requestedIndex.accumulateAndGet(index, Math::max);
        return index;
    }

    /**
     * Reports whether the disk has space for a deferred checkpoint and for the log until then. If not, the write buffer
     * is not used. Thread-safe.
     */
    public void setAmpleSpace(boolean isAmple) {
        mayUseBuffer = isAmple && options.bufferBytes() > 0;
    }

    /** Returns the capacity of the write buffer. Thread-safe. */
    public long bufferBytes() {
        return options.bufferBytes();
    }

    /** Blocks until everything applied is durable, however slow the disk is. */
    public void checkpoint() {
        checkOpen();
        Check.that(!applyingEntry, "cannot checkpoint while applying an entry");
        Check.that(lastApplied <= loggedIndex, "cannot checkpoint entry %d before the log has it", lastApplied);
        disk.stopWaitingForSpace();
        while (flush != null || lastApplied > durableIndex()) {
            if (await(flush == null ? startFlush() : flush, Long.MAX_VALUE) == null) {
                throw new StorageException("interrupted while waiting for a checkpoint");
            }
            completeCheckpoint();
        }
    }

    private Flush startFlush() {
        MemTable table = active;
        active = table == first ? second : first;
        lastStored = MemTable.REMOVED; // Forget the last key found on disk, because this checkpoint may delete it.
        changedBytes = 0;
        extraRows = 0;
        bufferedBytes = 0;
        schedule.checkpointStarted();
        dirty = false;
        flush = submit(table, lastApplied);
        return flush;
    }

    private Flush submit(MemTable table, long index) {
        return new Flush(table, index, index <= loggedIndex ? disk.checkpoint(table, index) : null);
    }

    @Override
    public void limitCheckpoints(long loggedIndex) {
        this.loggedIndex = loggedIndex;
        if (flush != null && flush.awaitsLog()) {
            flush = submit(flush.table(), flush.index());
        }
    }

    /** Call it only before the memtables are discarded, because reads then miss that checkpoint's changes. */
    private void dropCheckpointThatAwaitsLog() {
        if (flush != null && flush.awaitsLog()) {
            flush = null;
        }
    }

    /** Completes a finished checkpoint, if any: updates the key index and releases the flushing memtable. */
    private void completeCheckpoint() {
        Flush running = flush;
        if (running == null || !running.isDone()) {
            return;
        }
        Checkpointer.Result result = await(running, 0);
        if (result == null) {
            return;
        }
        try {
            disk.apply(result.changes());
        } catch (RuntimeException | Error failure) {
            abandon(); // With a partly updated index, another checkpoint could discard live records.
            throw failure;
        }
        if (!result.complete()) {
            flush = submit(running.table(), running.index());
            return;
        }
        flush = null;
        flushedAtNanos = nanoClock.getAsLong();
        running.table().clear(tableBytes + tableBytes / 4);
        updateMemoryBytes();
    }

    /** Waits for a checkpoint and returns its result. Returns null after a timeout or an interrupt. */
    private static Checkpointer.@Nullable Result await(Flush running, long timeoutMillis) {
        try {
            return Objects.requireNonNull(running.result()).get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof CorruptStoreException corruption) {
                throw corruption;
            }
            throw new StorageException("a checkpoint failed: " + failure.getMessage(), failure);
        }
    }

    private void updateMemoryBytes() {
        memoryBytes = active.bytes() + (flush == null ? 0 : flush.table().bytes());
    }

    @Override
    public long lastApplied() {
        checkOpen();
        return lastApplied;
    }

    /**
     * Returns whether more entries may be applied now. If not, checkpoints have fallen behind; retry later.
     *
     * @throws StorageException if a checkpoint failed, in which case the server must halt
     */
    @Override
    public boolean hasCapacity() {
        checkOpen();
        Check.that(!disk.isBeingRead(), "not allowed while the state is scanned");
        completeCheckpoint();
        if (!applyingEntry) {
            // Check here too: while the quota rejects writes, no entry may follow to trigger the next checkpoint.
            checkpointIfDue(nanoClock.getAsLong());
        }
        return flush == null
                || (!hasTooManyChanges() && (active.bytes() < tableBytes || mayKeepBuffering(flush.table())));
    }

    /** Returns whether the active memtable may exceed its capacity, because a deferred checkpoint takes longer to write. */
    private boolean mayKeepBuffering(MemTable written) {
        return active.addedBytes() < tableBytes
                && !buffer.isExhausted()
                && (deferral.absorbsOverwrites(written) || deferral.absorbsOverwrites(active));
    }

    /** Returns the log index of the last durable checkpoint. The log must retain all later entries. Thread-safe. */
    @Override
    public long durableIndex() {
        return disk.checkpointedIndex();
    }

    /** Returns the last included entry of the last installed snapshot, or {@link EntryId#NONE}. Thread-safe. */
    public EntryId installed() {
        return disk.installed();
    }

    /**
     * Opens a snapshot of the last checkpoint. Any thread may call it, except during {@link #replaceBy} or
     * {@link #close}.
     */
    SnapshotReader openSnapshot(SnapshotTransferId transfer, long nowNanos) {
        return disk.openSnapshot(transfer, nowNanos);
    }

    /** Like {@link #openSnapshot}, but without deleted values. */
    SnapshotReader openBackup(SnapshotTransferId transfer, long nowNanos) {
        return disk.openBackup(transfer, nowNanos);
    }

    /**
     * Durably replaces the entire state with the snapshot in {@code file}. A crash leaves either the new state or the
     * old one at its last checkpoint. No snapshot reader may be open on this state.
     *
     * @param contents the key index and segment statistics of the new state
     * @throws StorageException if a checkpoint or the disk failed, in which case the server must halt
     */
    public void replaceBy(Path file, EntryId lastIncluded, Segments.Contents contents) {
        checkOpen();
        Path replaced = directory.resolve(StoredState.FILE);
        Check.that(!disk.isBeingRead() && !applyingEntry, "cannot replace the state while applying an entry");
        Check.that(lastIncluded.index() > lastApplied, "the state goes back from %d to %s", lastApplied, lastIncluded);
        disk.stopWaitingForSpace();
        dropCheckpointThatAwaitsLog();
        if (!closeDisk(flush == null || await(flush, CLOSE_MILLIS_MAX) != null)) {
            throw new StorageException(
                    replaced + ": cannot install a snapshot because a checkpoint or a read has not finished");
        }
        try {
            openFile.replace(() -> Renames.atomically(file, replaced));
            DirectoryEntries.flush(directory);
        } catch (IOException failure) {
            throw new StorageException(replaced + " cannot be replaced by " + file + ": " + failure, failure);
        }
        disk = StoredState.open(directory, contents, options);
        Check.that(
                disk.installed().equals(lastIncluded) && durableIndex() == lastIncluded.index(),
                "%s is the snapshot up to %s, not %s",
                replaced,
                disk.installed(),
                lastIncluded);
        flush = null;
        lastApplied = lastIncluded.index();
        dirty = false;
        updateMemoryBytes();
    }

    /** Returns the file that checkpoints are written to. Thread-safe. */
    public OpenFile openFile() {
        return openFile;
    }

    /** Returns the approximate memory usage of both memtables. Thread-safe. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** Returns the off-heap memory that the write buffer has allocated. */
    long allocatedBufferBytes() {
        return buffer.allocatedBytes();
    }

    /** Returns the size of the live data on disk, as of the last checkpoint. Thread-safe. */
    @Override
    public long liveBytes() {
        return disk.liveBytes();
    }

    /**
     * Returns {@link #liveBytes} minus the {@link QuotaExemption}, so that deleting keys always frees quota.
     * Thread-safe.
     */
    public long quotaBytes() {
        return disk.quotaBytes();
    }

    /** Returns the size of LMDB's pages on disk, including free pages. Thread-safe. */
    public long usedBytes() {
        return disk.usedBytes();
    }

    /** Returns the size of LMDB's free pages, which are reusable without collecting garbage. Thread-safe. */
    public long freePageBytes() {
        return disk.freePageBytes();
    }

    /** Returns the size of the map, which is smaller than requested if address space was short. */
    public long mapBytes() {
        return disk.mapBytes();
    }

    /** Returns the disk space that the state's file takes. Thread-safe. */
    public long fileBytes() {
        return FileBlocks.allocatedBytes(directory.resolve(StoredState.FILE));
    }

    /** Estimates the disk space that a follower needs at least to receive this state. Thread-safe. */
    public long snapshotBytes() {
        return disk.snapshotBytes();
    }

    /** Returns the file's free pages to the file system, unless a checkpoint is being written. Thread-safe. */
    public void releaseFreePages() {
        disk.releaseFreePages();
    }

    /** Blocks until the garbage of all segments is collected, as far as disk space allows. For offline tools. */
    public void collectGarbage() {
        checkOpen();
        Check.that(flush == null, "cannot collect garbage during a checkpoint");
        disk.collectGarbage();
    }

    @Override
    public long spareBytes() {
        long spare = disk.spareBytes() - active.bytes();
        boolean isRecent = flush != null || nanoClock.getAsLong() - flushedAtNanos < SPARE_RECENT_NANOS;
        return isRecent ? spare : Math.max(spare, tableBytes);
    }

    @Override
    public boolean isDiskLow() {
        return disk.isDiskLow();
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the state is closed");
        }
    }

    /**
     * Writes a final checkpoint, so that the next start has no entries to replay, and closes the files. If the disk is
     * too slow, it stops waiting after about 20 seconds, and the next start replays the log. A state that is ahead of
     * the log is not written. A second call does nothing.
     *
     * @throws StorageException if a checkpoint failed; the state is closed nevertheless
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        Check.that(!disk.isBeingRead(), "the state must not be closed while it is scanned");
        disk.stopWaitingForSpace();
        dropCheckpointThatAwaitsLog();
        if (abandoned) {
            closed = true;
            closeDisk(flush == null || finishesInTime(flush));
            return;
        }
        try {
            boolean idle = flush == null || await(flush, CLOSE_MILLIS_MAX) != null;
            completeCheckpoint();
            if (idle && flush == null && !applyingEntry && lastApplied > durableIndex() && lastApplied <= loggedIndex) {
                await(startFlush(), CLOSE_MILLIS_MAX);
            }
        } finally {
            closed = true;
            closeDisk(true);
        }
    }

    /** Makes {@link #close} skip its final checkpoint, because the stored data is corrupt. Thread-safe. */
    public void abandon() {
        abandoned = true;
    }

    private static boolean finishesInTime(Flush running) {
        try {
            return await(running, CLOSE_MILLIS_MAX) != null;
        } catch (StorageException failed) {
            return true; // A failed checkpoint has also finished.
        }
    }

    /**
     * Closes LMDB, empties the memtables and returns true, unless a checkpoint is still running. Closing it then would
     * crash the process.
     */
    @CanIgnoreReturnValue
    private boolean closeDisk(boolean idle) {
        if (!idle || !disk.close(CLOSE_MILLIS_MAX)) {
            return false;
        }
        // Free the write buffer only now that the checkpointer can no longer read it.
        first.clear(0);
        second.clear(0);
        return true;
    }
}
