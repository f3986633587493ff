package io.balsa.storage.log;

import io.balsa.node.Storage;
import io.balsa.node.StorageException;
import io.balsa.raft.Check;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.storage.datadir.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log: older entries are in LMDB ({@link LogTree}), and the newest in the {@link WriteAheadLog}.
 *
 * <p>A plain append goes to the write-ahead log, which needs one flush of very few pages. Unless the disk is very
 * fast, {@link #startAppend} leaves that to the {@link Flusher}. Every other write is one
 * durable LMDB transaction: a change of term or vote, a truncation after a conflict, compaction, or an append that does
 * not fit in the write-ahead log. That transaction also moves the write-ahead log's entries into LMDB.
 * {@link LogPreallocator} extends LMDB's file in advance, because a flush that must also record a new file length takes
 * about twice as long. Both cost disk bandwidth, so a {@link BulkLoad} avoids most of their writes.
 *
 * <p>All data read from disk is verified. A corrupt entry causes a {@link StorageException} that names it. It is never
 * silently truncated, because it may have been acknowledged.
 *
 * <p>Any thread may open the log. Afterwards only one thread may use it, except for methods marked as thread-safe.
 * After a failed {@link #write}, all later writes are rejected.
 */
public final class LmdbLog implements Storage, AutoCloseable {
    /** The default size of LMDB's memory map. It reserves only address space; the log is compacted far sooner. */
    public static final long MAP_BYTES_DEFAULT = 64L << 30;

    private static final long NOTHING_TRIMMED = 0;
    private static final long COPY_STEP_BYTES = 4 << 20;

    /** During a bulk load, larger appends go straight to LMDB, which saves a copy but needs a second flush. */
    private static final long BULK_WAL_BYTES_MAX = 64 << 10;

    private final Path file;
    private final CommitObserver observer;
    private final LogTree tree;
    private final WriteAheadLog wal;
    private final LogPreallocator preallocator;
    private final BulkLoad bulkLoad = new BulkLoad(System::nanoTime);

    private final Flusher flusher;
    private @Nullable BackgroundAppend appending;
    private @Nullable Supplier<String> clusterUuid;
    private long trimTarget;
    private boolean trimDue;
    private volatile long usedBytes;
    private volatile long liveBytes;
    private volatile long retainableBytes = Long.MAX_VALUE;
    private boolean failed;
    private boolean closed;
    private volatile boolean abandoned;

    /**
     * Tuning parameters of the log.
     *
     * @param blockBytes the size at which a new block is started in LMDB
     * @param preallocatedBytes how much of LMDB's file to preallocate beyond its content; 0 disables preallocation
     * @param verifiedBytes how much of the end of the log has its entry checksums verified at startup
     * @param walBytes the maximum total size of the blocks in the write-ahead log; a multiple of the page size
     */
    public record Options(
            int blockBytes, long preallocatedBytes, long verifiedBytes, int walBytes, FlushMode flushMode) {
        static final Options DEFAULT = new Options(64 << 10, 16 << 20, 64 << 20, 1 << 20);

        public Options(int blockBytes, long preallocatedBytes, long verifiedBytes, int walBytes) {
            this(blockBytes, preallocatedBytes, verifiedBytes, walBytes, FlushMode.ADAPTIVE);
        }
    }

    private LmdbLog(Path file, LogTree tree, Options options, CommitObserver observer) {
        this.file = file;
        this.tree = tree;
        this.observer = observer;
        this.flusher = new Flusher(options.flushMode(), System::nanoTime);
        this.wal = recoverWal(file.resolveSibling("tail"), options.walBytes());
        this.preallocator = LogPreallocator.open(file, options.preallocatedBytes());
        preallocator.preallocateInitial(tree.usedBytes());
        updateSize();
    }

    /**
     * Opens the write-ahead log and moves its entries into LMDB. The same transaction changes the random number that
     * valid blocks must carry, which invalidates all blocks in the file. For a new log, the file is created before the
     * first commit, so that a missing file later indicates corruption.
     */
    private WriteAheadLog recoverWal(Path path, int bytes) {
        EntryCodec.Head head = tree.head();
        if (head.opening() == 0) {
            WriteAheadLog first = WriteAheadLog.create(path, bytes);
            tree.commit(head.reopened(), List.of(), NOTHING_TRIMMED);
            return first;
        }
        List<LogEntry> recovered = WriteAheadLog.recover(
                path, bytes, head.seal(tree.lastCommit()), tree.last().index() + 1);
        tree.commit(head.reopened(), recovered, NOTHING_TRIMMED);
        return WriteAheadLog.open(path, bytes);
    }

    /** Opens or creates the log with the default sizes. */
    public static LmdbLog open(DataDirectory directory, CommitObserver observer) {
        return open(directory, MAP_BYTES_DEFAULT, observer);
    }

    /**
     * Opens or creates the log, and verifies that it has no gaps and that its last 64 MiB match their checksums.
     *
     * @param mapBytes the maximum size of the log; reserves only address space, and is fixed while the log is open
     * @throws StorageException if the log is corrupt, or the disk is full or fails
     */
    public static LmdbLog open(DataDirectory directory, long mapBytes, CommitObserver observer) {
        return open(directory.log(), mapBytes, Options.DEFAULT, observer);
    }

    public static LmdbLog open(Path directory, long mapBytes, Options options, CommitObserver observer) {
        Path file = directory.resolve("data.mdb");
        LogTree tree = LogTree.open(file, mapBytes, options.blockBytes(), options.verifiedBytes());
        try {
            return new LmdbLog(file, tree, options, observer);
        } catch (RuntimeException failure) {
            tree.close();
            throw failure;
        }
    }

    @Override
    public HardState hardState() {
        return tree.head().hardState();
    }

    @Override
    public EntryId last() {
        List<LogEntry> appended = wal.entries();
        return appended.isEmpty() ? tree.last() : appended.getLast().id();
    }

    @Override
    public EntryId lastCompacted() {
        return tree.head().lastCompacted();
    }

    @Override
    public long entryBytes() {
        return tree.bytes() + wal.blockBytes();
    }

    @Override
    public long retainableBytes() {
        return Math.min(retainableBytes, mapBytes() / 2);
    }

    /** Returns the size of the map, which is smaller than requested if address space was short. Thread-safe. */
    public long mapBytes() {
        return tree.mapBytes();
    }

    /** Returns the stored {@link EntryCodec#clusterTag}. */
    public int clusterTag() {
        return tree.head().cluster();
    }

    /** Makes every later write, and closing the log, store the cluster whose UUID is supplied. It is empty while unknown. */
    public void recordCluster(Supplier<String> uuid) {
        clusterUuid = uuid;
    }

    private int wantedClusterTag() {
        return clusterUuid == null ? clusterTag() : EntryCodec.clusterTag(clusterUuid.get());
    }

    /** Sets {@link #retainableBytes}. Thread-safe. */
    public void setRetainableBytes(long bytes) {
        retainableBytes = bytes;
    }

    /**
     * Writes a durable LMDB file that can replace this log's file once it is closed. It has the term, the vote and the entries
     * after {@code checkpointIndex}, and treats the write-ahead log as empty.
     */
    public void copyTo(Path copy, long checkpointIndex) throws IOException {
        preallocator.release(usedBytes); // On a full disk, this is the only space for the copy.
        long compacted = Math.max(lastCompacted().index(), Math.min(checkpointIndex, last().index()));
        try (LogTree target = LogTree.open(copy, MAP_BYTES_DEFAULT, Options.DEFAULT.blockBytes(), 0)) {
            target.reset(new EntryId(compacted, termAt(compacted)));
            target.commit(tree.head().reopened(), List.of(), NOTHING_TRIMMED);
            while (target.last().index() < last().index()) {
                target.commit(
                        target.head(),
                        read(target.last().index() + 1, last().index(), COPY_STEP_BYTES),
                        NOTHING_TRIMMED);
            }
        }
    }

    /** Returns the approximate size of the log's entries. Thread-safe. */
    public long liveBytes() {
        return liveBytes;
    }

    /** Returns the size of LMDB's pages on disk, including free pages but not preallocated space. Thread-safe. */
    public long usedBytes() {
        return usedBytes;
    }

    /** Returns an entry's term. Also accepts the index of the last compacted entry, whose term Raft needs. */
    @Override
    public long termAt(long index) {
        checkOpen();
        if (index == lastCompacted().index()) {
            return lastCompacted().term();
        }
        checkInLog(index);
        return index > tree.last().index() ? walEntry(index).term() : tree.termAt(index);
    }

    @Override
    public List<LogEntry> read(long firstIndex, long lastIndex, long bytesMax) {
        checkOpen();
        checkInLog(firstIndex);
        checkInLog(lastIndex);
        long index = firstIndex;
        long bytes = 0;
        List<LogEntry> result = new ArrayList<>();
        if (firstIndex <= tree.last().index()) {
            result.addAll(tree.read(firstIndex, Math.min(lastIndex, tree.last().index()), bytesMax));
            index += result.size();
            bytes = result.stream().mapToLong(LogEntry::sizeBytes).sum();
        }
        while (index > tree.last().index() && index <= lastIndex) {
            LogEntry entry = walEntry(index);
            bytes += entry.sizeBytes();
            if (bytes > bytesMax && !result.isEmpty()) {
                break;
            }
            result.add(entry);
            index++;
        }
        return result;
    }

    private LogEntry walEntry(long index) {
        return wal.entries().get(Math.toIntExact(index - tree.last().index() - 1));
    }

    private void checkInLog(long index) {
        Check.that(
                index > lastCompacted().index() && index <= last().index(),
                "entry %d is not in the log, which starts after %s and ends at %s",
                index,
                lastCompacted(),
                last());
    }

    @Override
    public void write(@Nullable HardState hardState, List<LogEntry> newEntries) {
        checkOpen();
        if (newEntries.isEmpty() && (hardState == null || hardState.equals(hardState()))) {
            return;
        }
        checkWritable();
        checkFollows(newEntries);
        long start = System.nanoTime();
        failed = true; // Stays set if the write throws.
        EntryCodec.Head newHead = hardState == null ? tree.head() : tree.head().with(hardState);
        if (newHead.equals(tree.head()) && suitsWal(newEntries)) {
            int bytes = wal.encodeBlock(newEntries, tree.head().seal(tree.lastCommit()));
            flusher.run(() -> wal.flushBlock(newEntries, bytes));
            wal.appended(newEntries, bytes);
            written(System.nanoTime() - start, newEntries, bytes);
        } else {
            commit(newHead, newEntries);
            written(System.nanoTime() - start, newEntries, newEntries.isEmpty() ? 0 : EntryCodec.sizeOf(newEntries));
        }
    }

    private void written(long nanos, List<LogEntry> newEntries, long bytes) {
        failed = false;
        observer.committed(nanos, newEntries.size(), bytes);
        bulkLoad.written(newEntries.size(), bytes);
        updateSize();
    }

    @Override
    public @Nullable Flush startAppend(List<LogEntry> newEntries, Runnable onDone) {
        if (!flusher.usesBackground()) {
            return null;
        }
        checkOpen();
        checkWritable();
        checkFollows(newEntries);
        appending = suitsWal(newEntries) ? new BackgroundAppend(newEntries, onDone) : null;
        return appending;
    }

    private final class BackgroundAppend implements Flush {
        private final List<LogEntry> entries;
        private final int bytes;
        private final CompletableFuture<Long> duration;

        BackgroundAppend(List<LogEntry> entries, Runnable onDone) {
            this.entries = entries;
            this.bytes = wal.encodeBlock(entries, tree.head().seal(tree.lastCommit()));
            this.duration = flusher.start(() -> wal.flushBlock(entries, bytes), onDone);
        }

        @Override
        public boolean isDone() {
            return duration.isDone();
        }

        @Override
        public long finish() {
            appending = null;
            failed = true; // Stays set if the flush has failed.
            long nanos = Flusher.await(duration);
            wal.appended(entries, bytes);
            written(nanos, entries, bytes);
            observer.flushedInBackground();
            return nanos;
        }
    }

    private boolean suitsWal(List<LogEntry> newEntries) {
        return onlyAppends(newEntries)
                && !trimDue
                && wantedClusterTag() == clusterTag()
                && wal.hasCapacityFor(newEntries)
                && !(bulkLoad.isActive() && EntryCodec.sizeOf(newEntries) > BULK_WAL_BYTES_MAX);
    }

    private boolean onlyAppends(List<LogEntry> newEntries) {
        return newEntries.getFirst().index() > last().index();
    }

    /** Commits the new entries to LMDB, together with the write-ahead log's entries that they do not replace. */
    private void commit(EntryCodec.Head newHead, List<LogEntry> newEntries) {
        List<LogEntry> added = new ArrayList<>();
        for (LogEntry entry : wal.entries()) {
            if (newEntries.isEmpty() || entry.index() < newEntries.getFirst().index()) {
                added.add(entry);
            }
        }
        added.addAll(newEntries);
        long replacedFrom =
                newEntries.isEmpty() ? Long.MAX_VALUE : newEntries.getFirst().index();
        tree.commit(newHead.withCluster(wantedClusterTag()), added, Math.min(trimTarget, replacedFrom));
        wal.clear();
        trimDue = false;
    }

    private void checkWritable() {
        // Recovery would take a block that follows an incomplete one for corruption.
        Check.that(appending == null, "the log is written during a flush");
        if (failed) {
            throw new StorageException(file + ": an earlier commit failed, so further commits are rejected");
        }
    }

    private void checkFollows(List<LogEntry> newEntries) {
        if (newEntries.isEmpty()) {
            return;
        }
        long expected = newEntries.getFirst().index();
        Check.that(
                expected > lastCompacted().index() && expected <= last().index() + 1,
                "entry %d does not follow the log, which ends at %s",
                expected,
                last());
        for (LogEntry entry : newEntries) {
            Check.that(entry.index() == expected, "found entry %d, expected %d", entry.index(), expected);
            expected++;
        }
    }

    /**
     * Schedules the removal of the entries before {@code index}. Removal starts with the next write and continues with
     * each LMDB commit. Each step removes a bounded number of whole blocks, at a higher rate than entries are appended.
     */
    @Override
    public void truncateBefore(long index) {
        Check.that(index <= last().index() + 1, "cannot compact up to %d; the log ends at %s", index, last());
        // Force an LMDB commit to start the compaction. A nearly idle log would otherwise not commit for a long time.
        trimDue |= trimTarget <= lastCompacted().index() + 1;
        trimTarget = Math.max(trimTarget, index);
    }

    @Override
    public void reset(EntryId lastIncluded) {
        checkOpen();
        checkWritable();
        Check.that(
                lastIncluded.index() > lastCompacted().index(),
                "the log goes back from %s to %s",
                lastCompacted(),
                lastIncluded);
        long start = System.nanoTime();
        failed = true; // Stays set if the reset throws.
        tree.reset(lastIncluded);
        wal.clear();
        failed = false;
        observer.committed(System.nanoTime() - start, 0, 0);
        updateSize();
    }

    private void updateSize() {
        usedBytes = tree.usedBytes();
        liveBytes = entryBytes();
    }

    @Override
    public void prepare() {
        checkOpen();
        if (bulkLoad.isActive()) {
            preallocator.reserveStep(usedBytes);
        } else {
            preallocator.preallocateStep(usedBytes);
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the log is closed");
        }
    }

    /** Makes {@link #close} skip its final commit and leave the files unchanged. Thread-safe. */
    public void abandon() {
        abandoned = true;
    }

    /**
     * Moves the write-ahead log's entries into LMDB and closes the files. Completed writes are durable even without
     * this call. A second call does nothing.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            if (appending != null) {
                appending.finish(); // The flush still uses the file and the buffer.
            }
            if (!failed && !abandoned && (!wal.entries().isEmpty() || wantedClusterTag() != clusterTag())) {
                commit(tree.head(), List.of());
            }
        } finally {
            flusher.close();
            tree.close();
            wal.close();
            preallocator.close();
        }
    }
}
