package io.balsa.storage;

import io.balsa.kv.machine.StateRecords;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.Membership;
import io.balsa.report.elections.ElectionCodec;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.UnreadableFileException;
import io.balsa.storage.lmdb.Corruption;
import io.balsa.storage.lmdb.FreeRecords;
import io.balsa.storage.lmdb.MetaPages;
import io.balsa.storage.lmdb.TreeWalk;
import io.balsa.storage.log.BlockReader;
import io.balsa.storage.log.EntryCodec;
import io.balsa.storage.state.Segment;
import io.balsa.storage.state.StateLayout;
import io.balsa.storage.state.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an entire store: the structure of LMDB's trees ({@link TreeWalk}), that no free page is in use, and each
 * record's checksum and position. LMDB trusts its pages, so undetected corruption could crash the process or overwrite
 * live data. The check writes nothing, and the store must not be open.
 */
public final class Scrub {
    private static final int INTEGER_KEYS = 8;

    /** The mask for the tree flags that define key order. LMDB stores some environment flags in the same field. */
    private static final int KEY_ORDER_FLAGS = 0x7e;

    /**
     * The statistics of an integrity check.
     *
     * @param bytes the total size of the pages in use
     */
    public record Result(long records, long bytes, long nanos) {
        static final Result EMPTY = new Result(0, 0, 0);

        Result plus(Result other) {
            return new Result(records + other.records, bytes + other.bytes, nanos + other.nanos);
        }
    }

    private Scrub() {}

    /**
     * Verifies the log and the state. Files that have not been created yet count as valid.
     *
     * @throws CorruptStoreException if data is corrupt
     * @throws StorageException if the disk fails
     */
    public static Result run(DataDirectory directory) {
        return log(directory.log()).plus(state(directory.state()));
    }

    /** What the LMDB file of a log contains; see {@link ClusterCheck#logTag()}. */
    record LogSummary(EntryCodec.Head head, long transaction, EntryId last, int clusterTag) {}

    /** The index of a state's checkpoint, the last entry of its last installed snapshot, and its membership. */
    record StateSummary(long applied, EntryId installed, Membership membership) {}

    /** Verifies and summarizes a log, which must have been created. */
    static LogSummary summarizeLog(Path directory) {
        Path file = directory.resolve("data.mdb");
        LogRecords records = new LogRecords(file);
        log(file, records);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return new LogSummary(
                    records.head,
                    Objects.requireNonNull(MetaPages.newest(file, channel)).transaction(),
                    records.nextIndex < 0
                            ? records.head.lastCompacted()
                            : new EntryId(records.nextIndex - 1, records.term),
                    records.clusterTag);
        } catch (IOException failure) {
            throw UnreadableFileException.of(file, failure);
        }
    }

    /** Verifies and summarizes a state. */
    static StateSummary summarizeState(Path directory) {
        Path file = directory.resolve(StoredState.FILE);
        CheckedState records = new CheckedState(file);
        state(file, records);
        return new StateSummary(records.applied, records.installed, ClusterCheck.membership(records.membership));
    }

    static Result log(Path directory) {
        Path file = directory.resolve("data.mdb");
        return log(file, new LogRecords(file));
    }

    private static Result log(Path file, LogRecords records) {
        Result result = scrub(file, TreeWalk.Order.INTEGERS, records);
        records.end();
        return result;
    }

    public static Result state(Path directory) {
        Path file = directory.resolve(StoredState.FILE);
        return state(file, new CheckedState(file));
    }

    private static Result state(Path file, CheckedState records) {
        Result result = scrub(file, TreeWalk.Order.BYTES, records);
        if (result.records() > 0 && !records.hasApplied) {
            throw Corruption.found(file, "the checkpoint's index", "it is missing");
        }
        return new Result(result.records() - records.segments, result.bytes(), result.nanos());
    }

    static Result journal(Path directory) {
        Path file = directory.resolve("data.mdb");
        return scrub(
                file,
                TreeWalk.Order.INTEGERS,
                (key, value) -> ElectionCodec.decode(LmdbJournal.verifiedPayload(file, value)));
    }

    /** Verifies the structure of an LMDB file, and passes each record to the visitor for further checks. */
    static Result scrub(Path file, TreeWalk.Order order, TreeWalk.Visitor records) {
        long start = System.nanoTime();
        MetaPages.verify(file);
        try {
            if (!Files.exists(file)) {
                return Result.EMPTY;
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                MetaPages.Newest meta = MetaPages.newest(file, channel);
                return meta == null ? Result.EMPTY : scrub(file, channel, meta, order, records, start);
            }
        } catch (IOException failure) {
            throw UnreadableFileException.of(file, failure);
        }
    }

    private static Result scrub(
            Path file,
            FileChannel channel,
            MetaPages.Newest meta,
            TreeWalk.Order order,
            TreeWalk.Visitor visitor,
            long start)
            throws IOException {
        int pageBytes = meta.pageBytes();
        long lastPage = meta.lastPage();
        ByteBuffer data = meta.data();
        ByteBuffer free = meta.free();
        int keys = order == TreeWalk.Order.INTEGERS && data.getLong(40) != -1 ? INTEGER_KEYS : 0;
        boolean hasExpectedKeyOrder = data.getLong(40) == -1 || (data.getShort(4) & 0xffff) == keys;
        if (!hasExpectedKeyOrder || (free.getShort(4) & KEY_ORDER_FLAGS) != INTEGER_KEYS) {
            throw Corruption.found(
                    file, "a meta page", "invalid tree flags " + data.getShort(4) + " and " + free.getShort(4));
        }
        long filePages = channel.size() / pageBytes;
        TreeWalk walk = new TreeWalk(file, channel, pageBytes, lastPage, filePages);
        FreeRecords freeRecords = new FreeRecords(file, meta);
        long records;
        try (walk) {
            records = walk.walk(data, "data tree", order, visitor);
            walk.walk(free, "free list", TreeWalk.Order.INTEGERS, freeRecords);
        }
        BitSet freePages = freeRecords.pages();
        if (freePages.intersects(walk.visited())) {
            freePages.and(walk.visited());
            throw Corruption.found(file, "page " + freePages.nextSetBit(0), "it is both in use and on the free list");
        }
        int missing = freePages.nextClearBit((int) Math.min(filePages, lastPage + 1));
        if (missing <= lastPage) { // Pages beyond the end of the file must be free; LMDB may skip writing those.
            throw Corruption.found(
                    file, "a meta page", "the last page is " + lastPage + ", but the file ends before page " + missing);
        }
        return new Result(records, (long) walk.visited().cardinality() * pageBytes, System.nanoTime() - start);
    }

    /** Verifies the log's metadata record, and that its blocks of entries are intact and contiguous. */
    private static final class LogRecords implements TreeWalk.Visitor {
        private final EntryCodec codec;
        private final BlockReader reader;
        private EntryCodec.Head head = EntryCodec.Head.INITIAL;
        private long nextIndex = -1;
        private long term;
        private int clusterTag;

        LogRecords(Path file) {
            codec = new EntryCodec(file);
            reader = new BlockReader(codec);
        }

        @Override
        public void record(ByteBuffer key, ByteBuffer value) {
            long index = key.getLong(0);
            if (index == 0) {
                head = codec.readHead(value);
                clusterTag = head.cluster();
                return;
            }
            reader.open(index, value);
            if (nextIndex >= 0 && index != nextIndex) {
                throw Corruption.found(
                        codec.file(),
                        "the log after entry " + (nextIndex - 1),
                        "the next block begins with entry " + index);
            }
            if (nextIndex < 0 && index != head.lastCompacted().index() + 1) {
                throw Corruption.found(
                        codec.file(),
                        "the log",
                        "it begins with entry " + index + " but was compacted up to " + head.lastCompacted());
            }
            term = Math.max(term, head.lastCompacted().term());
            while (reader.next()) {
                reader.verify();
                if (reader.id().term() < term) {
                    throw Corruption.found(
                            codec.file(),
                            "entry " + reader.index(),
                            "its term " + reader.id().term() + " follows " + term);
                }
                term = reader.id().term();
                if (reader.isMembership()) {
                    clusterTag = ClusterCheck.logTag(clusterTag, reader.entry());
                }
            }
            nextIndex = reader.lastIndex() + 1;
        }

        void end() {
            if (term > head.hardState().currentTerm()) {
                throw Corruption.found(
                        codec.file(),
                        "the term and vote record",
                        "its term is " + head.hardState().currentTerm() + ", but the log has an entry of term " + term);
            }
        }
    }

    private static final class CheckedState implements TreeWalk.Visitor {
        private final StateLayout layout;
        private final Segment segment;
        private boolean hasApplied;
        private long applied;
        private EntryId installed = EntryId.NONE;
        private long segments;
        private final byte[] membershipKey = StateRecords.membershipKey();
        private byte @Nullable [] membership;

        CheckedState(Path file) {
            layout = new StateLayout(file);
            segment = new Segment(file);
        }

        @Override
        public void record(ByteBuffer key, ByteBuffer value) {
            if (StateLayout.isRow(key)) {
                layout.verifyRow(StateLayout.copyOf(key), value);
            } else if (!StateLayout.isLocal(key)) {
                // Segments are visited from the oldest to the newest.
                byte[] newer = segment.verifyAndFind(layout.segmentOf(key), value, membershipKey);
                membership = newer == null ? membership : newer;
                segments++;
            } else if (key.remaining() == 1) {
                applied = layout.readApplied(value);
                hasApplied = true;
            } else {
                installed = layout.readInstalled(value);
            }
        }
    }
}
