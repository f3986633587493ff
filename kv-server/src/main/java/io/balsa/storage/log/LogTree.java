package io.balsa.storage.log;

import io.balsa.node.StorageException;
import io.balsa.raft.Check;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.storage.lmdb.Corruption;
import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.lmdb.MetaPages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * The part of the log that is stored in LMDB rather than in the {@link WriteAheadLog}. All records are in the main
 * database and have integer keys. Key 0 holds the head (term, vote and last compacted entry), and each block of entries
 * is stored under the index of its first entry ({@link EntryCodec}).
 *
 * <p>All data read from disk is verified. A corrupt entry causes a {@link StorageException} that names it. It is never
 * silently truncated, because it may have been acknowledged.
 *
 * <p>LMDB reads through a memory map, and pages that were read stay mapped and count toward the process's memory.
 * Compaction reads most of the log once, so the file is remapped regularly to release those pages.
 *
 * <p>Used only by the log's thread. Must not be used after a failed {@link #commit}.
 */
final class LogTree implements AutoCloseable {
    private static final int HEAD_KEY = 0;

    /**
     * If a block's first entry is at least this large, the block may grow to several times the usual size. Each block
     * is padded to whole pages, so fewer blocks waste less space. With blocks of the usual size, padding added 8% to a
     * log of 16 KiB values.
     */
    private static final int LARGE_ENTRY_BYTES = 4 << 10;

    private static final int LARGE_BLOCK_TIMES = 4;

    private static final long TRIM_BYTES_MIN = 512 << 10;
    private static final int TRIM_BLOCKS = 512;

    /** The file is remapped each time this many bytes have been read, which releases the mapped pages. */
    private static final long READ_BYTES_MAX = 1 << 20;

    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> entries;
    private final int blockBytes;
    private final EntryCodec codec;
    private final BlockReader reader;
    private final Txn<ByteBuffer> readTxn;
    private final Cursor<ByteBuffer> readCursor;
    private final ByteBuffer key = ByteBuffer.allocateDirect(Long.BYTES).order(ByteOrder.nativeOrder());

    private final long mapBytes;

    private EntryCodec.Head head;
    private EntryId last;
    private long bytes;
    private long usedBytes;
    private long lastCommit;
    private long readBytes;

    private LogTree(Env<ByteBuffer> env, Path file, int blockBytes, long verifiedBytes) {
        this.env = env;
        this.mapBytes = env.info().mapSize;
        this.blockBytes = blockBytes;
        this.codec = new EntryCodec(file);
        this.reader = new BlockReader(codec);
        this.entries = Environments.tree(env, DbiFlags.MDB_INTEGERKEY);
        this.readTxn = env.txnRead();
        this.readCursor = entries.openCursor(readTxn);
        LogScan scan = new LogScan(codec, reader, readCursor, verifiedBytes);
        try {
            scan.run(entries.stat(readTxn).entries);
            this.head = scan.head();
            this.last = scan.last();
            this.bytes = scan.bytes();
            this.lastCommit = readTxn.id();
            this.usedBytes = Environments.usedBytes(env);
            readTxn.reset();
            remap();
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /**
     * Opens or creates the database, and verifies it with a {@link LogScan}.
     *
     * @param mapBytes the maximum size of the database
     * @param blockBytes the size at which a new block is started
     * @param verifiedBytes how much of the end of the log has its entry checksums verified
     */
    static LogTree open(Path file, long mapBytes, int blockBytes, long verifiedBytes) {
        MetaPages.verify(file);
        Env<ByteBuffer> env = Environments.open(file.resolveSibling(""), mapBytes);
        return Environments.handOver(env, file, () -> new LogTree(env, file, blockBytes, verifiedBytes));
    }

    long mapBytes() {
        return mapBytes;
    }

    EntryCodec.Head head() {
        return head;
    }

    /** Returns the last entry in LMDB, or the last compacted entry if there is none. */
    EntryId last() {
        return last;
    }

    /** Returns the total size of all blocks. */
    long bytes() {
        return bytes;
    }

    /** Returns the size of LMDB's pages on disk, including free pages. */
    long usedBytes() {
        return usedBytes;
    }

    /** Returns the ID of the last committed LMDB transaction. */
    long lastCommit() {
        return lastCommit;
    }

    /** Returns the term of an entry, which must be in LMDB. */
    long termAt(long index) {
        return reading(() -> {
            seekBlock(readCursor, index);
            reader.seek(index);
            return reader.id().term();
        });
    }

    /** Returns entries from a range that is in LMDB: at least one, and as many as fit in {@code bytesMax}. */
    List<LogEntry> read(long firstIndex, long lastIndex, long bytesMax) {
        return reading(() -> {
            List<LogEntry> result = new ArrayList<>();
            seekBlock(readCursor, firstIndex);
            reader.seek(firstIndex);
            long read = 0;
            while (true) {
                LogEntry entry = reader.entry();
                read += entry.sizeBytes();
                if (read > bytesMax && !result.isEmpty()) {
                    return result;
                }
                readBytes += entry.sizeBytes();
                result.add(entry);
                if (entry.index() >= lastIndex) {
                    return result;
                }
                stepTo(entry.index() + 1);
            }
        });
    }

    /** Advances the reader to the next entry, which may be in the next block, and verifies it. */
    private void stepTo(long index) {
        if (!reader.next()) {
            long found = readCursor.next() ? keyOf(readCursor) : -1;
            if (found != index) {
                throw Corruption.found(codec.file(), "entry " + index, "it is missing; the next entry is " + found);
            }
            reader.open(found, readCursor.val());
            Check.that(reader.next(), "the block at %d is empty", found);
        }
        reader.verify();
    }

    private interface Reading<T> {
        T run();
    }

    private <T> T reading(Reading<T> reading) {
        readTxn.renew();
        try {
            readCursor.renew(readTxn);
            return reading.run();
        } catch (LmdbException failure) {
            throw Environments.failed(codec.file(), "reading the file", failure);
        } finally {
            readTxn.reset(); // An open read transaction would prevent the reuse of freed pages.
            remapIfDue();
        }
    }

    /**
     * Remaps the file once {@code READ_BYTES_MAX} have been read, to release the mapped pages. No transaction may be
     * open, because remapping invalidates its buffers.
     */
    private void remapIfDue() {
        if (readBytes >= READ_BYTES_MAX) {
            remap();
        }
    }

    private void remap() {
        readBytes = 0;
        try {
            env.setMapSize(mapBytes);
        } catch (LmdbException failure) {
            throw Environments.failed(codec.file(), "remapping the file", failure);
        }
    }

    /** Positions the cursor and the reader at the block that contains the entry. */
    private void seekBlock(Cursor<ByteBuffer> cursor, long index) {
        boolean atOrAfter = cursor.get(keyFor(index), GetOp.MDB_SET_RANGE);
        if (!atOrAfter) {
            Check.that(cursor.last(), "the log has no block for entry %d", index);
        } else if (keyOf(cursor) != index) {
            Check.that(cursor.prev(), "the log has no block for entry %d", index);
        }
        reader.open(keyOf(cursor), cursor.val());
    }

    /**
     * Writes entries and performs one compaction step in a single durable transaction. The entries replace all stored
     * entries at or after the first one's index. Compaction removes a bounded number of whole blocks from the front,
     * about twice as many bytes as were added. Removing many at once would stall the Raft thread and create a long free
     * list that every later commit rewrites.
     *
     * @param newHead the log metadata to store; its last compacted entry is ignored and determined here
     * @param added the entries to write; may be empty
     * @param trimBefore blocks whose entries all precede this index may be removed
     */
    void commit(EntryCodec.Head newHead, List<LogEntry> added, long trimBefore) {
        EntryId newLast = added.isEmpty() ? last : added.getLast().id();
        EntryCodec.Head written = newHead;
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            long before = bytes;
            if (!added.isEmpty()) {
                truncateFrom(txn, added.getFirst().index());
                append(txn, added);
            }
            written = newHead.with(trim(txn, trimBefore, Math.max(TRIM_BYTES_MIN, 2 * (bytes - before))));
            if (!written.equals(head)) {
                codec.writeHead(entries.reserve(txn, keyFor(HEAD_KEY), EntryCodec.HEAD_BYTES), written);
            }
            long number = txn.id();
            txn.commit();
            lastCommit = number;
        } catch (LmdbException failure) {
            throw Environments.failed(codec.file(), "the commit of " + added.size() + " entries", failure);
        }
        usedBytes = Environments.usedBytes(env);
        head = written;
        last = newLast;
        remapIfDue();
    }

    private void append(Txn<ByteBuffer> txn, List<LogEntry> added) {
        int from = 0;
        while (from < added.size()) {
            int size = EntryCodec.BLOCK_HEADER_BYTES + EntryCodec.sizeOf(added.get(from));
            int sizeMax = size < LARGE_ENTRY_BYTES ? blockBytes : LARGE_BLOCK_TIMES * blockBytes;
            int to = from + 1;
            while (to < added.size() && size + EntryCodec.sizeOf(added.get(to)) <= sizeMax) {
                size += EntryCodec.sizeOf(added.get(to));
                to++;
            }
            long firstIndex = added.get(from).index();
            ByteBuffer target = entries.reserve(txn, keyFor(firstIndex), size, PutFlags.MDB_APPEND);
            codec.writeBlock(target, added, from, to, EntryCodec.Seal.NONE);
            bytes += size;
            from = to;
        }
    }

    /** Removes the entries from {@code firstIndex} on, and rewrites a block that is only partly removed. */
    private void truncateFrom(Txn<ByteBuffer> txn, long firstIndex) {
        if (firstIndex > last.index()) {
            return;
        }
        List<LogEntry> kept = new ArrayList<>();
        try (Cursor<ByteBuffer> cursor = entries.openCursor(txn)) {
            seekBlock(cursor, firstIndex);
            while (reader.next() && reader.index() < firstIndex) {
                reader.verify();
                kept.add(reader.entry());
            }
            long removedFrom = reader.firstIndex();
            while (cursor.last() && keyOf(cursor) >= removedFrom) {
                bytes -= cursor.val().remaining();
                cursor.delete();
            }
        }
        append(txn, kept);
    }

    /** Removes a bounded number of blocks from the front of the log, and returns the new last compacted entry. */
    private EntryId trim(Txn<ByteBuffer> txn, long before, long bytesMax) {
        EntryId lastCompacted = head.lastCompacted();
        if (lastCompacted.index() + 1 >= before) {
            return lastCompacted;
        }
        long trimmed = 0;
        try (Cursor<ByteBuffer> cursor = entries.openCursor(txn)) {
            for (int blocks = 0; blocks < TRIM_BLOCKS && trimmed < bytesMax; blocks++) {
                if (!cursor.get(keyFor(HEAD_KEY + 1), GetOp.MDB_SET_RANGE)) {
                    break;
                }
                reader.open(keyOf(cursor), cursor.val());
                if (reader.lastIndex() >= before) {
                    break;
                }
                trimmed += cursor.val().remaining();
                reader.seek(reader.lastIndex());
                lastCompacted = reader.id();
                cursor.delete();
            }
        }
        bytes -= trimmed;
        readBytes += trimmed;
        return lastCompacted;
    }

    /** Removes all entries, in one durable transaction. */
    void reset(EntryId lastCompacted) {
        EntryCodec.Head newHead = head.with(lastCompacted);
        try (Txn<ByteBuffer> txn = env.txnWrite()) {
            entries.drop(txn);
            codec.writeHead(entries.reserve(txn, keyFor(HEAD_KEY), EntryCodec.HEAD_BYTES), newHead);
            long number = txn.id();
            txn.commit();
            lastCommit = number;
        } catch (LmdbException failure) {
            throw Environments.failed(codec.file(), "the reset to " + lastCompacted, failure);
        }
        usedBytes = Environments.usedBytes(env);
        head = newHead;
        last = lastCompacted;
        bytes = 0;
    }

    /** Returns the shared key buffer, set to {@code index} in native byte order as LMDB's integer keys require. */
    private ByteBuffer keyFor(long index) {
        return key.putLong(0, index);
    }

    static long keyOf(Cursor<ByteBuffer> cursor) {
        return cursor.key().order(ByteOrder.nativeOrder()).getLong(0);
    }

    @Override
    public void close() {
        readCursor.close();
        readTxn.close();
        env.close();
    }
}
