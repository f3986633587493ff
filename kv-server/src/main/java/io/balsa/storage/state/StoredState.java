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
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * A state as of its last checkpoint: the LMDB environment, the index of its keys in memory, and the checkpointer. What is replaced
 * as one when a snapshot is installed.
 *
 * <p>The index stands still while a checkpoint is written, and is told of it by {@link #apply}. Until then what it says is old, and
 * still true: a checkpoint deletes only segments that the index has stopped naming before. Owned by one thread, but for what says
 * otherwise.
 */
public final class StoredState {
    public static final String FILE = "data.mdb";
    static final long MAP_BYTES_MIN = 1L << 30;

    /**
     * How a state is opened.
     *
     * @param mapBytes address space; halved until the system grants it
     * @param tableBytes what each table in front of it may hold; as much garbage never matters, and may always be cleaned
     * @param hashMask see {@link KeyIndex}
     */
    record Options(long mapBytes, long tableBytes, long hashMask, CheckpointObserver observer) {}

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> dbi;
    private final int pageBytes;
    private final Txn<ByteBuffer> readTxn;
    private final StateLayout tables;
    private final KeyIndex index;
    private final MappedSegments mapped;
    private final RecordFinder records;
    private final Checkpointer checkpointer;
    private final EntryId installed;
    private int readers;

    private StoredState(Env<ByteBuffer> env, StateLayout tables, Segments.@Nullable Contents known, Options options) {
        this.env = env;
        this.tables = tables;
        this.dbi = env.openDbi((byte[]) null, new DbiFlags[0]);
        this.pageBytes = env.stat().pageSize;
        this.readTxn = env.txnRead();
        ByteBuffer applied = dbi.get(readTxn, tables.appliedKey());
        if (applied == null && dbi.stat(readTxn).entries > 0) {
            throw Corruption.found(tables.file(), "the checkpoint's index", "it is missing");
        }
        long checkpointed = applied == null ? 0 : tables.readApplied(applied);
        ByteBuffer end = dbi.get(readTxn, tables.installedKey());
        this.installed = end == null ? EntryId.NONE : tables.readInstalled(end);
        Segments segments = new Segments(dbi, tables);
        Segments.Contents contents = known == null ? segments.read(readTxn, options.hashMask()) : known;
        readTxn.reset();
        this.index = contents.index();
        this.mapped = new MappedSegments(number -> segment(segments, number));
        mapped.expect(contents.next() - contents.first());
        this.records = new RecordFinder(tables.file(), index, mapped);
        CheckpointWriter writer =
                new CheckpointWriter(dbi, new StateLayout(tables.file()), contents, options.tableBytes());
        this.checkpointer = new Checkpointer(env, dbi, writer, tables.file(), checkpointed, options);
    }

    /** @param known what is in its segments; null: they are read */
    static StoredState open(Path directory, Segments.@Nullable Contents known, Options options) {
        StateLayout tables = new StateLayout(directory.resolve(FILE));
        MetaPages.verify(tables.file());
        long mapBytes = options.mapBytes();
        Env<ByteBuffer> env =
                Environments.open(directory, mapBytes, Math.min(mapBytes, MAP_BYTES_MIN), EnvFlags.MDB_NOTLS);
        try {
            return new StoredState(env, tables, known, options);
        } catch (LmdbException failure) {
            env.close();
            throw Environments.failed(tables.file(), "opening the file", failure);
        } catch (RuntimeException failure) {
            env.close();
            throw failure;
        }
    }

    /** A copy of the key's value; null: the key is not there. */
    byte @Nullable [] get(byte[] key) {
        return records.get(key);
    }

    private ByteBuffer segment(Segments segments, long number) {
        beginRead();
        try {
            return MappedSegments.kept(segments.get(readTxn, number), pageBytes);
        } catch (LmdbException failure) {
            throw Environments.failed(tables.file(), "reading the file", failure);
        } finally {
            endRead();
        }
    }

    /** Reads a range. Other reads may go on meanwhile, but nothing may change. */
    interface Scan {
        void over(Entries entries);
    }

    /** Hands the entries from {@code start} (inclusive) to {@code end} (exclusive; null: to the last), or backwards, to the scan. */
    void scan(byte[] start, byte @Nullable [] end, boolean reverse, Scan scan) {
        beginRead();
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(readTxn)) {
            scan.over(new DiskEntries(tables, cursor, this::listed, start, end, reverse));
        } catch (LmdbException failure) {
            throw Environments.failed(tables.file(), "reading the file", failure);
        } finally {
            endRead();
        }
    }

    /** The value of a key that stands in the order of keys. */
    private byte[] listed(byte[] key, int bytesMax) {
        byte[] value = records.get(key, bytesMax);
        if (value == null) {
            throw Corruption.found(tables.file(), StateLayout.named(key), "it has no record");
        }
        return value;
    }

    /** A visitor may read, too: the outermost read begins and ends the transaction. */
    private void beginRead() {
        if (readers == 0) {
            readTxn.renew();
        }
        readers++;
    }

    private void endRead() {
        readers--;
        if (readers == 0) {
            readTxn.reset(); // An idle read transaction would keep every freed page.
        }
    }

    boolean isBeingRead() {
        return readers > 0;
    }

    /** Starts a checkpoint; its outcome goes to {@link #apply} before the next. */
    Future<Checkpointer.Result> checkpoint(MemTable table, long lastApplied) {
        return checkpointer.start(table, lastApplied);
    }

    /** The checkpoint is durable: from now on its records are found. */
    void apply(IndexChanges changes) {
        changes.applyTo(index);
        mapped.expect(changes.segments());
    }

    /** See {@link Checkpointer#isBehind}. */
    boolean wantsCheckpoint() {
        return checkpointer.isBehind();
    }

    /** See {@link Checkpointer#waitNoMore}. Thread-safe. */
    void waitNoMore() {
        checkpointer.waitNoMore();
    }

    /** The index of the last durable checkpoint. Thread-safe. */
    long checkpointedIndex() {
        return checkpointer.checkpointedIndex();
    }

    /** What the records that count and the pages of keys take. Thread-safe. */
    long liveBytes() {
        return checkpointer.liveBytes();
    }

    /** Returns {@link #liveBytes} without history. Thread-safe. */
    long quotaBytes() {
        return checkpointer.quotaBytes();
    }

    /** What the pages take on disk. Thread-safe. */
    long usedBytes() {
        return checkpointer.usedBytes();
    }

    /** See {@link Checkpointer#freePageBytes}. Thread-safe. */
    long freePageBytes() {
        return checkpointer.freePageBytes();
    }

    /** See {@link Checkpointer#spareBytes}. Thread-safe. */
    long spareBytes() {
        return checkpointer.spareBytes();
    }

    /** See {@link Checkpointer#isDiskLow}. Thread-safe. */
    boolean isDiskLow() {
        return checkpointer.isDiskLow();
    }

    /** The end of the snapshot that this came from; {@link EntryId#NONE} if it did not. Thread-safe. */
    EntryId installed() {
        return installed;
    }

    /** A snapshot of the last checkpoint; on any thread, but not while {@link #close} runs. */
    SnapshotReader openSnapshot(SnapshotTransferId transfer, long nowNanos) {
        return new SnapshotReader(transfer, env, dbi, new StateLayout(tables.file()), nowNanos);
    }

    /** False: a checkpoint does not end in time. Then it stays open until the process ends, since closing it would crash. */
    boolean close(long timeoutMillis) {
        if (!checkpointer.stop(timeoutMillis)) {
            return false;
        }
        readTxn.close();
        env.close();
        return true;
    }
}
