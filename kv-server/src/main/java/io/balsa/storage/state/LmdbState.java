package io.balsa.storage.state;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.kv.State;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.Check;
import io.balsa.raft.EntryId;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's map: changes in memory, in front of an LMDB environment that a background thread brings up to
 * date, one checkpoint after the other.
 *
 * <p>Changes go to the active table. When it is full or old, and only at an {@link #applied} boundary, it becomes the
 * flushing table and a new one the active: the checkpointer writes the flushing one and its index in one transaction.
 * A key's value is what the active table says, else the flushing one, else LMDB. The flushing table is let go only
 * after its transaction is durable, and whether LMDB is read before or after that moment makes no difference to the
 * merged view, as both then say the same.
 *
 * <p>Memory is bounded: when the active table is full and the flushing one still being written, {@link #hasRoom} says
 * no, and the owner must not apply more until it says yes.
 *
 * <p>Owned by one thread; only the methods that say so are thread-safe. After {@link #close}, or after a failed
 * checkpoint, it refuses.
 */
public final class LmdbState implements State, AutoCloseable {
    /** Address space; halved until the system grants it. */
    public static final long MAP_BYTES_DEFAULT = 256L << 30;

    /** What each of the two tables may hold, about. */
    public static final long TABLE_BYTES_DEFAULT = 8 << 20;

    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    /** Changes of a few keys never fill a table, however many they are; but the log has to keep them until the checkpoint. */
    private static final int CHANGED_TABLES = 8;

    /**
     * Of what is due for a checkpoint, a part that is drawn each time. Servers apply the same entries: without it all of them
     * would make their checkpoints at the same moments, and none would be there to answer for one whose disk is busy.
     */
    private static final double DUE_SHARE_MIN = 0.75;

    /** After this time without a checkpoint, space may have been freed, and only another checkpoint would find out. */
    private static final long SPARE_RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long CLOSE_MILLIS_MAX = 10_000;

    private final Path directory;
    private final long tableBytes;
    private final LongSupplier nanoClock;
    private final StoredState.Options options;
    private volatile StoredState disk;

    /** The last key that was found on the disk, the very array: whoever reads a key mostly changes it next. */
    private byte[] lastStored = MemTable.REMOVED;

    private MemTable active = new MemTable();
    private @Nullable MemTable flushing;

    /** Empty. It becomes the active table at the next checkpoint, so that two tables alternate and keep their memory. */
    private MemTable spare = new MemTable();

    private @Nullable Future<Checkpointer.Result> flush;
    private final SplittableRandom random = new SplittableRandom();
    private double dueShare = random.nextDouble(DUE_SHARE_MIN, 1);
    private long changedBytes;
    private long lastApplied;
    private long flushedIndex;
    private long flushedAtNanos;
    private long dirtySinceNanos;
    private boolean dirty;
    private boolean inTheMiddle;
    private volatile long memoryBytes;
    private boolean closed;
    private volatile boolean abandoned;

    private LmdbState(Path directory, LongSupplier nanoClock, StoredState.Options options) {
        this.directory = directory;
        this.tableBytes = options.tableBytes();
        this.nanoClock = nanoClock;
        this.options = options;
        this.disk = StoredState.open(directory, null, options);
        this.lastApplied = disk.checkpointedIndex();
        this.flushedIndex = lastApplied;
        this.flushedAtNanos = nanoClock.getAsLong();
    }

    /** Opens or creates the state with the default sizes. */
    public static LmdbState open(DataDirectory directory, CheckpointObserver observer) {
        return open(directory, MAP_BYTES_DEFAULT, TABLE_BYTES_DEFAULT, observer);
    }

    /**
     * Opens or creates the state, as it was at its last checkpoint.
     *
     * @param mapBytes what it can grow to; address space only, fixed until it is opened again
     * @param tableBytes what each of the two tables in memory may hold
     * @throws StorageException when it is damaged, or the disk is full or fails
     */
    public static LmdbState open(DataDirectory directory, long mapBytes, long tableBytes, CheckpointObserver observer) {
        return open(directory.state(), mapBytes, tableBytes, System::nanoTime, observer);
    }

    public static LmdbState open(
            Path directory, long mapBytes, long tableBytes, LongSupplier nanoClock, CheckpointObserver observer) {
        return open(
                directory, nanoClock, new StoredState.Options(mapBytes, tableBytes, KeyIndex.WHOLE_HASHES, observer));
    }

    static LmdbState open(Path directory, LongSupplier nanoClock, StoredState.Options options) {
        return new LmdbState(directory, nanoClock, options);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        checkOpen();
        byte[] value = active.get(key);
        if (value == null && flushing != null) {
            value = flushing.get(key);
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
                key.length > 0 && key.length <= StateLayout.KEY_BYTES_MAX,
                "a key must be 1 to %d bytes, got %d",
                StateLayout.KEY_BYTES_MAX,
                key.length);
        Check.that(!disk.isBeingRead(), "the state must not be changed while it is scanned");
        active.put(key, value, key == lastStored);
        changedBytes += key.length + value.length;
        inTheMiddle = true;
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
            if (flushing != null) {
                entries = new MergedEntries(flushing.range(start, end, reverse), entries, reverse);
            }
            entries = new MergedEntries(active.range(start, end, reverse), entries, reverse);
            while (entries.next()) {
                if (!entries.isRemoval() && !visitor.visit(entries.key(), entries.value(headBytes))) {
                    return;
                }
            }
        });
    }

    /**
     * As the contract says; also starts a checkpoint when it is time.
     *
     * @throws StorageException when a checkpoint failed: the server must halt
     */
    @Override
    public void applied(long index) {
        checkOpen();
        Check.that(index >= lastApplied, "applied goes back from %d to %d", lastApplied, index);
        Check.that(!disk.isBeingRead(), "the state must not be changed while it is scanned");
        collect();
        lastApplied = index;
        inTheMiddle = false;
        long now = nanoClock.getAsLong();
        if (!dirty && index > flushedIndex) {
            dirty = true;
            dirtySinceNanos = now;
        }
        checkpointIfDue(now);
        noteMemory();
    }

    private void checkpointIfDue(long now) {
        // Where keys hardly repeat, a larger table saves nothing, and its flush holds up the log's for longer.
        long fullBytes = changedBytes <= active.bytes() ? tableBytes / 4 : tableBytes;
        boolean due = active.bytes() >= dueShare * fullBytes
                || changedBytes >= dueShare * CHANGED_TABLES * tableBytes
                || now - dirtySinceNanos >= AGE_NANOS_MAX;
        if (flushing == null && ((dirty && due) || disk.wantsCheckpoint())) {
            var unused = startFlush(); // Asked for its outcome by a later call.
        }
    }

    /** Blocks until everything applied is durable, however slow the disk is. */
    public void checkpoint() {
        checkOpen();
        Check.that(!inTheMiddle, "cannot checkpoint while applying an entry");
        disk.waitNoMore();
        while (flush != null || lastApplied > flushedIndex) {
            if (await(flush == null ? startFlush() : flush, Long.MAX_VALUE) == null) {
                throw new StorageException("interrupted while waiting for a checkpoint");
            }
            collect();
        }
    }

    private Future<Checkpointer.Result> startFlush() {
        flushing = active;
        active = spare;
        spare = flushing; // Emptied when its checkpoint is durable, before another one can start.
        lastStored = MemTable.REMOVED; // It may be among those that go now.
        changedBytes = 0;
        dueShare = random.nextDouble(DUE_SHARE_MIN, 1);
        flushedIndex = lastApplied;
        dirty = false;
        flush = disk.checkpoint(flushing, flushedIndex);
        return flush;
    }

    /** Lets the flushing table go when it is durable, and has the index say where its records are. */
    private void collect() {
        if (flush != null && flush.isDone()) {
            Checkpointer.Result result = await(flush, 0);
            if (result != null) {
                try {
                    disk.apply(result.changes());
                } catch (RuntimeException | Error failure) {
                    abandon(); // An index that knows half of them must not decide what a checkpoint keeps.
                    throw failure;
                }
                if (!result.complete()) {
                    flush = disk.checkpoint(Objects.requireNonNull(flushing), flushedIndex);
                    return;
                }
                flush = null;
                flushing = null;
                flushedAtNanos = nanoClock.getAsLong();
                spare.clear(tableBytes + tableBytes / 4);
                noteMemory();
            }
        }
    }

    /** Waits for a checkpoint; returns its result when it is durable, else null. */
    private static Checkpointer.@Nullable Result await(Future<Checkpointer.Result> future, long timeoutMillis) {
        try {
            return future.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof CorruptStoreException damaged) {
                throw damaged;
            }
            throw new StorageException("a checkpoint failed: " + failure.getMessage(), failure);
        }
    }

    private void noteMemory() {
        memoryBytes = active.bytes() + (flushing == null ? 0 : flushing.bytes());
    }

    @Override
    public long lastApplied() {
        checkOpen();
        return lastApplied;
    }

    /**
     * Whether more may be applied now. When not, the disk has fallen behind; ask again after a while.
     *
     * @throws StorageException when a checkpoint failed: the server must halt
     */
    @Override
    public boolean hasRoom() {
        checkOpen();
        Check.that(!disk.isBeingRead(), "not allowed while the state is scanned");
        collect();
        if (!inTheMiddle) {
            checkpointIfDue(
                    nanoClock.getAsLong()); // Nothing may follow: where a quota refuses it until this has made room.
        }
        return flushing == null || active.bytes() < tableBytes;
    }

    /** The index of the last durable checkpoint: the log is needed from the entry after it on. Thread-safe. */
    @Override
    public long durableIndex() {
        return disk.checkpointedIndex();
    }

    /** The end of the snapshot that this state was replaced by; {@link EntryId#NONE} if it never was. Thread-safe. */
    public EntryId installed() {
        return disk.installed();
    }

    /** A snapshot of the last checkpoint; on any thread, but not while {@link #replaceBy} or {@link #close} run. */
    SnapshotReader openSnapshot(SnapshotTransferId transfer, long nowNanos) {
        return disk.openSnapshot(transfer, nowNanos);
    }

    /**
     * Takes a whole state from {@code file} and forgets everything else. When it returns the new one is durable; a crash
     * before leaves this one as it was at its last checkpoint. No snapshot of this state may be open.
     *
     * @param contents what is in the new one's segments
     * @throws StorageException when a checkpoint or the disk failed: the server must halt
     */
    public void replaceBy(Path file, EntryId lastIncluded, Segments.Contents contents) {
        checkOpen();
        Path replaced = directory.resolve(StoredState.FILE);
        Check.that(!disk.isBeingRead() && !inTheMiddle, "cannot replace the state while applying an entry");
        Check.that(lastIncluded.index() > lastApplied, "the state goes back from %d to %s", lastApplied, lastIncluded);
        disk.waitNoMore();
        if (!closeDisk(flush == null || await(flush, CLOSE_MILLIS_MAX) != null)) {
            throw new StorageException(replaced + ": cannot install a snapshot because a checkpoint has not finished");
        }
        try {
            Files.move(file, replaced, StandardCopyOption.ATOMIC_MOVE);
            Directories.flush(directory);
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
        active = new MemTable();
        spare = new MemTable();
        flushing = null;
        flush = null;
        lastApplied = lastIncluded.index();
        flushedIndex = lastApplied;
        dirty = false;
        noteMemory();
    }

    /** What the two tables take in memory, about. Thread-safe. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** What the state's pages that are in use take, as of the last checkpoint. Thread-safe. */
    @Override
    public long liveBytes() {
        return disk.liveBytes();
    }

    /** Returns {@link #liveBytes} without history, so that deleting keys always frees quota. Thread-safe. */
    public long quotaBytes() {
        return disk.quotaBytes();
    }

    /** What the state's pages take on disk, free ones included. Thread-safe. */
    public long usedBytes() {
        return disk.usedBytes();
    }

    /** Returns the size of the pages that checkpoints can reuse without cleaning. Thread-safe. */
    public long freePageBytes() {
        return disk.freePageBytes();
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
     * Writes a last checkpoint, so that the next start has nothing to apply again, and closes the files. Takes at most
     * about 20 seconds: on a disk slower than that the log brings the rest back. A second call does nothing.
     *
     * @throws StorageException when a checkpoint failed; it is closed nevertheless
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        Check.that(!disk.isBeingRead(), "the state must not be closed while it is scanned");
        disk.waitNoMore();
        if (abandoned) {
            closed = true;
            closeDisk(flush == null || endsSoon(flush));
            return;
        }
        try {
            boolean idle = flush == null || await(flush, CLOSE_MILLIS_MAX) != null;
            collect();
            if (idle && flush == null && !inTheMiddle && lastApplied > flushedIndex) {
                await(startFlush(), CLOSE_MILLIS_MAX);
            }
        } finally {
            closed = true;
            closeDisk(true);
        }
    }

    /** Nothing more is written, also at the end: what is on the disk is wrong. Thread-safe. */
    public void abandon() {
        abandoned = true;
    }

    private static boolean endsSoon(Future<Checkpointer.Result> future) {
        try {
            return await(future, CLOSE_MILLIS_MAX) != null;
        } catch (StorageException failed) {
            return true; // It has ended, and why does not matter any more.
        }
    }

    /** False: it stays open until the process ends, since closing it under a running commit would crash. */
    @CanIgnoreReturnValue
    private boolean closeDisk(boolean idle) {
        return idle && disk.close(CLOSE_MILLIS_MAX);
    }
}
