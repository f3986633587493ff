package io.balsa.storage.state;

import io.balsa.raft.EntryId;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.lmdb.Corruption;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.lmdb.MetaPages;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * The state as of its last checkpoint: the LMDB environment, the in-memory key index and the checkpointer. Installing a
 * snapshot replaces all three together.
 *
 * <p>The index does not change while a checkpoint is written, and {@link #apply} updates it afterwards. Until then its
 * old locations stay valid, because a checkpoint deletes only segments that the index no longer references. Only one
 * thread may use this class, except for methods marked as thread-safe.
 */
public final class StoredState {
    public static final String FILE = "data.mdb";

    /**
     * The settings for opening a state.
     *
     * @param mapBytes the size of LMDB's memory map, which is halved until mapping succeeds
     * @param tableBytes the capacity of a memtable, which also scales the thresholds for garbage collection
     * @param bufferBytes the capacity of the {@link WriteBuffer}
     * @param hashMask the hash bits that the {@link KeyIndex} uses
     */
    record Options(long mapBytes, long tableBytes, long bufferBytes, long hashMask, CheckpointObserver observer) {}

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final int pageBytes;
    private final Txn<ByteBuffer> readTxn;
    private final StateLayout layout;
    private final KeyIndex index;
    private final LiveRecords live;
    private final MappedSegments mapped;
    private final RecordFinder records;
    private final CheckpointWriter writer;
    private final Checkpointer checkpointer;
    private final PageReclaimer reclaimer;
    private final EntryId installed;
    private int readers;

    private StoredState(
            Env<ByteBuffer> env,
            Dbi<ByteBuffer> dbi,
            Txn<ByteBuffer> readTxn,
            StateLayout layout,
            Segments.@Nullable Contents known,
            Options options) {
        this.env = env;
        this.layout = layout;
        this.dbi = dbi;
        this.pageBytes = env.stat().pageSize;
        this.readTxn = readTxn;
        ByteBuffer applied = dbi.get(readTxn, layout.appliedKey());
        if (applied == null && dbi.stat(readTxn).entries > 0) {
            throw Corruption.found(layout.file(), "the checkpoint's index", "it is missing");
        }
        long checkpointed = applied == null ? 0 : layout.readApplied(applied);
        if (checkpointed == 0) {
            env.sync(true); // LMDB does not flush a new file. Left empty by a power failure, it would count as lost.
        }
        ByteBuffer end = dbi.get(readTxn, layout.installedKey());
        this.installed = end == null ? EntryId.NONE : layout.readInstalled(end);
        Segments segments = new Segments(dbi, layout);
        Segments.Contents contents = known == null ? segments.read(readTxn, options.hashMask()) : known;
        this.live = new LiveRecords(contents.index(), readTxn.id());
        readTxn.reset();
        this.index = contents.index();
        this.mapped = new MappedSegments(number -> segment(segments, number));
        mapped.ensureCapacity(contents.next() - contents.first());
        this.records = new RecordFinder(layout.file(), index, mapped);
        this.writer = new CheckpointWriter(
                dbi, new StateLayout(layout.file()), contents, options.tableBytes(), env.info().mapSize);
        this.reclaimer = new PageReclaimer(layout.file());
        this.checkpointer = new Checkpointer(env, dbi, writer, reclaimer, layout.file(), checkpointed, options);
    }

    /** @param known the key index and segment statistics, or null to build them by reading all segments */
    static StoredState open(Path directory, Segments.@Nullable Contents known, Options options) {
        StateLayout layout = new StateLayout(directory.resolve(FILE));
        MetaPages.verify(layout.file());
        Env<ByteBuffer> env = Environments.open(directory, options.mapBytes());
        return Environments.handOver(env, layout.file(), () -> {
            Dbi<ByteBuffer> dbi = Environments.tree(env);
            Txn<ByteBuffer> readTxn = env.txnRead();
            try {
                return new StoredState(env, dbi, readTxn, layout, known, options);
            } catch (RuntimeException failure) {
                readTxn.close();
                throw failure;
            }
        });
    }

    /** Returns a copy of the key's value, or null if the key does not exist. */
    byte @Nullable [] get(byte[] key) {
        return records.get(key, Integer.MAX_VALUE);
    }

    /** Returns the size that the key's record counts for in {@link #liveBytes}, or 0 if the key does not exist. */
    long recordBytes(byte[] key) {
        long slot = records.slotOf(key, key.length, index.hash(key, key.length));
        return slot == KeyIndex.NONE ? 0 : index.bytesAt(slot);
    }

    private ByteBuffer segment(Segments segments, long number) {
        beginRead();
        try {
            return MappedSegments.retain(segments.get(readTxn, number), pageBytes);
        } catch (LmdbException failure) {
            throw Environments.failed(layout.file(), "reading the file", failure);
        } finally {
            endRead();
        }
    }

    /** Consumes the entries of a key range. It may perform other reads, but must not modify the state. */
    interface Scan {
        void accept(Entries entries);
    }

    /**
     * Passes the entries from {@code start} (inclusive) to {@code end} (exclusive, or unbounded if null) to
     * {@code scan}, in descending order if {@code reverse} is set.
     */
    void scan(byte[] start, byte @Nullable [] end, boolean reverse, Scan scan) {
        beginRead();
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(readTxn)) {
            scan.accept(new DiskEntries(layout, cursor, this::valueOfListedKey, start, end, reverse));
        } catch (LmdbException failure) {
            throw Environments.failed(layout.file(), "reading the file", failure);
        } finally {
            endRead();
        }
    }

    /** Returns the value of a key from the sorted key list, and reports corruption if the key has no record. */
    private byte[] valueOfListedKey(byte[] key, int bytesMax) {
        byte[] value = records.get(key, bytesMax);
        if (value == null) {
            throw Corruption.found(layout.file(), StateLayout.describe(key), "it has no record");
        }
        return value;
    }

    /** Begins a read. Reads may be nested inside a scan, so only the outermost one starts the transaction. */
    private void beginRead() {
        if (readers == 0) {
            readTxn.renew();
        }
        readers++;
    }

    private void endRead() {
        readers--;
        if (readers == 0) {
            readTxn.reset(); // An open read transaction would prevent the reuse of freed pages.
        }
    }

    boolean isBeingRead() {
        return readers > 0;
    }

    /** Starts a checkpoint. Its result must be passed to {@link #apply} before the next one starts. */
    Future<Checkpointer.Result> checkpoint(MemTable table, long lastApplied) {
        return checkpointer.start(table, lastApplied);
    }

    /** Updates the key index after a checkpoint is durable, so that reads find the new records. */
    void apply(IndexChanges changes) {
        live.apply(changes);
        mapped.ensureCapacity(changes.segments());
    }

    /** Returns whether a checkpoint is needed to collect segment garbage, even without changes. */
    boolean wantsCheckpoint() {
        return checkpointer.needsCleaning();
    }

    /** Makes checkpoints fail on a full disk instead of waiting for space. Thread-safe. */
    void stopWaitingForSpace() {
        checkpointer.stopWaitingForSpace();
    }

    /** Returns the log index of the last durable checkpoint. Thread-safe. */
    long checkpointedIndex() {
        return checkpointer.checkpointedIndex();
    }

    /** Returns the size of the live records and the sorted key list. Thread-safe. */
    long liveBytes() {
        return checkpointer.liveBytes();
    }

    /** Returns {@link #liveBytes} minus the {@link QuotaExemption}. Thread-safe. */
    long quotaBytes() {
        return checkpointer.quotaBytes();
    }

    /** Returns the size of LMDB's pages on disk, including free pages. Thread-safe. */
    long usedBytes() {
        return checkpointer.usedBytes();
    }

    /** See {@link Checkpointer#freePageBytes}. Thread-safe. */
    long freePageBytes() {
        return checkpointer.freePageBytes();
    }

    /** See {@link Checkpointer#snapshotBytes}. Thread-safe. */
    long snapshotBytes() {
        return checkpointer.snapshotBytes();
    }

    /** See {@link CheckpointSpace#changesMax}. Thread-safe. */
    long changesMax() {
        return checkpointer.changesMax();
    }

    /** See {@link PageReclaimer#release}. Thread-safe. */
    void releaseFreePages() {
        reclaimer.release();
    }

    /** See {@link Checkpointer#collectGarbage}. */
    void collectGarbage() {
        checkpointer.collectGarbage(this::apply);
    }

    long mapBytes() {
        return env.info().mapSize;
    }

    /** See {@link Checkpointer#spareBytes}. Thread-safe. */
    long spareBytes() {
        return checkpointer.spareBytes();
    }

    /** See {@link Checkpointer#isDiskLow}. Thread-safe. */
    boolean isDiskLow() {
        return checkpointer.isDiskLow();
    }

    /** Returns the last included entry of the last installed snapshot, or {@link EntryId#NONE}. Thread-safe. */
    EntryId installed() {
        return installed;
    }

    /** Opens a snapshot of the last checkpoint. Any thread may call it, except during {@link #close}. */
    SnapshotReader openSnapshot(SnapshotTransferId transfer, long nowNanos) {
        return reclaimer.track(
                () -> new SnapshotReader(transfer, env.txnRead(), null, dbi, new StateLayout(layout.file()), nowNanos));
    }

    /** Like {@link #openSnapshot}, but without deleted values. */
    SnapshotReader openBackup(SnapshotTransferId transfer, long nowNanos) {
        return reclaimer.track(() -> {
            LiveRecords.View view = live.open(env);
            return new SnapshotReader(transfer, view.txn, view, dbi, new StateLayout(layout.file()), nowNanos);
        });
    }

    /**
     * Closes LMDB and returns true, unless a checkpoint does not finish within the timeout or a snapshot is still being
     * read. LMDB then stays open until the process exits, because closing it would crash the process.
     */
    boolean close(long timeoutMillis) {
        if (!checkpointer.stop(timeoutMillis)) {
            return false;
        }
        writer.free();
        index.free();
        reclaimer.close();
        readTxn.close();
        try {
            env.close();
        } catch (Env.EnvInUseException stillRead) {
            return false;
        }
        return true;
    }
}
