package io.balsa.storage.log;

import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import io.balsa.storage.lmdb.Corruption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes log entries. Entries that are written together form one block, or several if they are large, so that a commit
 * changes as few pages as possible. All numbers are little-endian.
 *
 * <pre>
 * block (in LMDB, its key is the index of its first entry)
 *   0         1          4         8               16          20          24       40          44
 *   +---------+----------+---------+---------------+-----------+-----------+--------+-----------+---------+----
 *   | version | 0  0  0  | entries | first index   | bytes     | content   | seal   | CRC32C    | entry   | …
 *   +---------+----------+---------+---------------+-----------+-----------+--------+-----------+---------+----
 *   bytes: the size of the block.  content: a CRC32C of its entries' checksums.  CRC32C: covers the first 40 bytes.
 *
 * seal (identifies the valid blocks in the {@link WriteAheadLog}; all zeros in LMDB)
 *   0         8         16
 *   +---------+---------+
 *   | opening | commit  |
 *   +---------+---------+
 *   opening: copied from the head.  commit: the ID of the last LMDB transaction before the block was written.
 *
 * entry
 *   0          4          8            16     17
 *   +----------+----------+------------+------+------------------+
 *   | CRC32C   | length   | term       | kind | command (length) |
 *   +----------+----------+------------+------+------------------+
 *   CRC32C: covers the entry's index (8 bytes, implied by its position and not stored) and the rest of the entry.
 *   kind: 0 for a state machine command or, if empty, a leader's no-op; 1 for a membership. Others are rejected.
 *
 * head (the log's metadata, stored in LMDB under key 0)
 *   0         1       4        8            16                20                28                36        44
 *   +---------+-------+--------+------------+-----------------+-----------------+-----------------+---------+--------+
 *   | version | 0 0 0 | vote   | term       | cluster         | compacted index | compacted term  | opening | CRC32C |
 *   +---------+-------+--------+------------+-----------------+-----------------+-----------------+---------+--------+
 *   vote: the server's ID, or 0 for none.  compacted: the last compacted entry, initially zeros.
 *   cluster: {@link #clusterTag} of the cluster's committed UUID, or 0 if it is unknown.
 *   opening: a random, nonzero number that changes each time the log is opened.
 * </pre>
 *
 * <p>Not thread-safe, because it reuses its checksum state.
 */
public final class EntryCodec {
    static final int BLOCK_HEADER_BYTES = 44;
    static final int BLOCK_CHECKSUM_AT = 40;
    static final int CONTENT_AT = 20;
    static final int ENTRY_HEADER_BYTES = 17;
    static final int HEAD_BYTES = 48;
    static final byte VERSION = 4;

    private static final int SEAL_AT = 24;
    private static final int HEAD_CHECKSUM_AT = 44;

    private final Path file;
    private final CRC32C crc = new CRC32C();
    private final Content content = new Content();
    private final ByteBuffer indexBytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);

    /**
     * @param file the file to name in error messages
     */
    public EntryCodec(Path file) {
        this.file = file;
    }

    public Path file() {
        return file;
    }

    /** Returns the encoded size of an entry, including its header. */
    static int sizeOf(LogEntry entry) {
        return ENTRY_HEADER_BYTES + entry.command().remaining();
    }

    /** Writes entries {@code from} to {@code to} (exclusive) as a block that fills {@code target} exactly. */
    void writeBlock(ByteBuffer target, List<LogEntry> entries, int from, int to, Seal seal) {
        target.order(ByteOrder.LITTLE_ENDIAN);
        int bytes = target.remaining();
        target.put(0, VERSION).put(1, (byte) 0).putShort(2, (short) 0);
        target.putInt(4, to - from);
        target.putLong(8, entries.get(from).index());
        target.putInt(16, bytes);
        target.putLong(SEAL_AT, seal.opening()).putLong(SEAL_AT + 8, seal.commit());
        content.reset();
        int at = BLOCK_HEADER_BYTES;
        for (int i = from; i < to; i++) {
            LogEntry entry = entries.get(i);
            ByteBuffer command = entry.command();
            int length = command.remaining();
            target.putInt(at + 4, length);
            target.putLong(at + 8, entry.term());
            target.put(at + 16, entry.kind().code);
            target.put(at + ENTRY_HEADER_BYTES, command, command.position(), length);
            target.putInt(at, entryChecksum(target, at, entry.index(), length));
            content.add(target, at);
            at += ENTRY_HEADER_BYTES + length;
        }
        target.putInt(CONTENT_AT, content.checksum());
        target.putInt(BLOCK_CHECKSUM_AT, checksum(target, 0, BLOCK_CHECKSUM_AT));
    }

    /** The running checksum over the checksums of a block's entries. */
    static final class Content {
        private final CRC32C crc = new CRC32C();
        private final byte[] bytes = new byte[Integer.BYTES];

        void reset() {
            crc.reset();
        }

        /** Adds the entry whose header starts at {@code at}. */
        void add(ByteBuffer block, int at) {
            block.get(at, bytes);
            crc.update(bytes);
        }

        int checksum() {
            return (int) crc.getValue();
        }
    }

    /** Returns the encoded size of a block that contains these entries. */
    static long sizeOf(List<LogEntry> entries) {
        long bytes = BLOCK_HEADER_BYTES;
        for (LogEntry entry : entries) {
            bytes += sizeOf(entry);
        }
        return bytes;
    }

    static Seal seal(ByteBuffer block) {
        return new Seal(block.getLong(SEAL_AT), block.getLong(SEAL_AT + 8));
    }

    static long firstIndex(ByteBuffer block) {
        return block.getLong(8);
    }

    static int blockBytes(ByteBuffer block) {
        return block.getInt(16);
    }

    boolean isHeaderIntact(ByteBuffer block) {
        return block.getInt(BLOCK_CHECKSUM_AT) == checksum(block, 0, BLOCK_CHECKSUM_AT);
    }

    /** Computes the checksum of the entry whose header starts at {@code at}. */
    int entryChecksum(ByteBuffer block, int at, long index, int length) {
        crc.reset();
        indexBytes.putLong(0, index);
        crc.update(indexBytes.array(), 0, Long.BYTES);
        return finish(block, at + 4, at + ENTRY_HEADER_BYTES + length);
    }

    /** Computes the checksum of the bytes {@code from} to {@code to} (exclusive). */
    int checksum(ByteBuffer bytes, int from, int to) {
        crc.reset();
        return finish(bytes, from, to);
    }

    private int finish(ByteBuffer bytes, int from, int to) {
        int limit = bytes.limit();
        bytes.limit(to).position(from);
        crc.update(bytes);
        bytes.limit(limit).position(0);
        return (int) crc.getValue();
    }

    /** Writes the log's metadata record into the first {@value #HEAD_BYTES} bytes of {@code target}. */
    void writeHead(ByteBuffer target, Head head) {
        target.order(ByteOrder.LITTLE_ENDIAN);
        NodeId vote = head.hardState().votedFor();
        target.put(0, VERSION).put(1, (byte) 0).putShort(2, (short) 0);
        target.putInt(4, vote == null ? 0 : vote.value());
        target.putLong(8, head.hardState().currentTerm());
        target.putInt(16, head.cluster());
        target.putLong(20, head.lastCompacted().index());
        target.putLong(28, head.lastCompacted().term());
        target.putLong(36, head.opening());
        target.putInt(HEAD_CHECKSUM_AT, checksum(target, 0, HEAD_CHECKSUM_AT));
    }

    /** Decodes the output of {@link #writeHead}, and throws if it is corrupt or has another format version. */
    public Head readHead(ByteBuffer source) {
        source.order(ByteOrder.LITTLE_ENDIAN);
        if (source.remaining() != HEAD_BYTES) {
            throw Corruption.found(
                    file, "the term and vote record", "invalid size of " + source.remaining() + " bytes");
        }
        int expected = source.getInt(HEAD_CHECKSUM_AT);
        int actual = checksum(source, 0, HEAD_CHECKSUM_AT);
        if (expected != actual) {
            throw Corruption.found(file, "the term and vote record", Corruption.checksums(expected, actual));
        }
        if (source.get(0) != VERSION) {
            throw Corruption.version(file, source.get(0), VERSION);
        }
        int vote = source.getInt(4);
        if (vote < 0) {
            throw Corruption.found(file, "the term and vote record", "invalid vote for server " + vote);
        }
        HardState hardState = new HardState(source.getLong(8), vote == 0 ? null : new NodeId(vote));
        return new Head(
                hardState, new EntryId(source.getLong(20), source.getLong(28)), source.getLong(36), source.getInt(16));
    }

    /** Returns the number that identifies a cluster in its logs; 0 for an empty UUID. */
    public static int clusterTag(String uuid) {
        return uuid.hashCode(); // Its algorithm is specified, so it can be stored.
    }

    /** The log's metadata: term and vote, last compacted entry, the random number chosen when it was opened, and its cluster. */
    public record Head(HardState hardState, EntryId lastCompacted, long opening, int cluster) {
        public static final Head INITIAL = new Head(HardState.INITIAL, EntryId.NONE, 0, 0);

        Head with(HardState newHardState) {
            return new Head(newHardState, lastCompacted, opening, cluster);
        }

        Head with(EntryId newLastCompacted) {
            return new Head(hardState, newLastCompacted, opening, cluster);
        }

        Head withCluster(int tag) {
            return new Head(hardState, lastCompacted, opening, tag);
        }

        /**
         * Returns a copy with a new random {@code opening}, the number that marks the valid blocks in the write-ahead
         * log. It must be unpredictable, so that a client cannot forge a valid block inside a command.
         */
        Head reopened() {
            SecureRandom random = new SecureRandom();
            long candidate = 0;
            while (candidate == 0) {
                candidate = random.nextLong();
            }
            return new Head(hardState, lastCompacted, candidate, cluster);
        }

        Seal seal(long commit) {
            return new Seal(opening, commit);
        }

        /**
         * Equivalent to the record's generated {@code equals}, which creates classes on its first call and would delay
         * startup.
         */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Head that
                    && opening == that.opening
                    && cluster == that.cluster
                    && hardState.equals(that.hardState)
                    && lastCompacted.equals(that.lastCompacted);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * hardState.hashCode() + lastCompacted.hashCode()) + Long.hashCode(opening);
        }
    }

    /**
     * A stamp that makes a block in the write-ahead log valid only until the log is reopened or LMDB commits again.
     *
     * @param opening the random number from the {@link Head}, chosen when the log was opened; 0 for no seal
     * @param commit the ID of the last LMDB transaction before the block was written
     */
    record Seal(long opening, long commit) {
        static final Seal NONE = new Seal(0, 0);
    }
}
