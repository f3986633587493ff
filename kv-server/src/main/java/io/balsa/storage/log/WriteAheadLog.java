package io.balsa.storage.log;

import io.balsa.base.platform.DirectoryEntries;
import io.balsa.base.platform.NativeMemory;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.storage.datadir.UnreadableFileException;
import io.balsa.storage.lmdb.Corruption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A fixed-size file for the log entries that are not in LMDB yet. Each append writes and flushes one block
 * ({@link EntryCodec}) and nothing else, whereas LMDB would also rewrite a path in its data tree and one in its free
 * list. When the file is full, or LMDB is written for another reason, the entries move to LMDB in large blocks as part
 * of that commit, and the file is reused from its start.
 *
 * <pre>
 *   page 0          page 1          page 2          page 3          page 4
 *   +---------------+---------------+---------------+---------------+---------------
 *   | block 41      | block 42 to 60, of two pages  | block 61      | block 17 (stale)
 *   +---------------+---------------+---------------+---------------+---------------
 * </pre>
 *
 * <p>Each block starts on a new page, so an append never rewrites acknowledged data. A block is valid only if its
 * {@link EntryCodec.Seal} matches the log's current opening number and LMDB's last transaction. An LMDB commit
 * therefore empties the file without writing to it. Recovery reads blocks up to the first incomplete one, which is an
 * interrupted append. An incomplete block that is followed by valid ones is corruption.
 *
 * <p>Used only by the log's thread, except for {@link #flushBlock}.
 */
public final class WriteAheadLog implements AutoCloseable {
    /** The page size is fixed by the file format, so that the file can move to a system with a different page size. */
    private static final int PAGE_BYTES = 4 << 10;

    /**
     * An append larger than {@code bytesMax / APPEND_DIVISOR} bypasses the write-ahead log and goes directly to LMDB.
     * The write-ahead log saves one disk flush but writes the data twice, which does not pay off for large appends.
     */
    private static final int APPEND_DIVISOR = 4;

    /**
     * The file's length as a multiple of {@code bytesMax}. The extra space holds the padding of each block to whole
     * pages, so that many single-entry appends fit before they move to LMDB.
     */
    private static final int FILE_SIZE_FACTOR = 4;

    private final Path path;
    private final FileChannel file;
    private final EntryCodec codec;
    private final int bytesMax;
    private final List<LogEntry> entries = new ArrayList<>();
    private ByteBuffer block;
    private int end;

    /** The offset at which the file counts as full; see {@link #pickEndMax}. */
    private int endMax;

    private long blockBytes;

    private WriteAheadLog(Path path, FileChannel file, int bytesMax) {
        this.path = path;
        this.file = file;
        this.bytesMax = bytesMax;
        this.codec = new EntryCodec(path);
        this.block = NativeMemory.allocate(PAGE_BYTES);
        pickEndMax();
    }

    /**
     * Picks how much of the file to use before its entries move to LMDB: at least half. Servers that append the same
     * entries thus move them at different times, and the others can form a majority meanwhile.
     */
    private void pickEndMax() {
        endMax = ThreadLocalRandom.current().nextInt(fileBytes(bytesMax) / 2, fileBytes(bytesMax) + 1);
    }

    /**
     * Creates or overwrites the file. It is written page by page, because the page cache keeps the data of one write as
     * a unit, and each append would dirty that entire unit.
     *
     * @param bytesMax the maximum total size of the blocks; a multiple of the page size
     */
    public static WriteAheadLog create(Path path, int bytesMax) {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
            for (int at = 0; at < fileBytes(bytesMax); at += PAGE_BYTES) {
                writeFully(file, zeros.clear(), at);
            }
            file.force(true);
            DirectoryEntries.flush(path.resolveSibling(""));
        } catch (IOException failure) {
            throw failed(path, "creating the file", failure);
        }
        return open(path, bytesMax);
    }

    static int fileBytes(int bytesMax) {
        return FILE_SIZE_FACTOR * bytesMax;
    }

    /**
     * Opens the file and treats it as empty. The caller must first store a new {@code Head.opening} in LMDB. Each block
     * is tagged with that random number, so changing it invalidates the blocks already in the file.
     */
    static WriteAheadLog open(Path path, int bytesMax) {
        try {
            return new WriteAheadLog(path, FileChannel.open(path, StandardOpenOption.WRITE), bytesMax);
        } catch (IOException failure) {
            throw failed(path, "opening the file", failure);
        }
    }

    private static void writeFully(FileChannel file, ByteBuffer bytes, long at) throws IOException {
        int start = bytes.position();
        while (bytes.hasRemaining()) {
            file.write(bytes, at + bytes.position() - start);
        }
    }

    private static StorageException failed(Path path, String what, IOException failure) {
        return new StorageException(
                path + ": " + what + " failed: " + failure.getMessage()
                        + ". The disk may be failing or full: check it, then restart the server.",
                failure);
    }

    /**
     * Returns the entries that the previous run left in the file, in order, starting at {@code firstIndex}.
     *
     * @param bytesMax the size limit with which the file was created
     * @param seal the stamp that identifies LMDB's last commit; blocks with any other stamp are stale
     * @throws CorruptStoreException if the file is missing or has the wrong size, or a valid block follows a corrupt
     *     one
     * @throws StorageException if the disk fails
     */
    static List<LogEntry> recover(Path path, int bytesMax, EntryCodec.Seal seal, long firstIndex) {
        List<LogEntry> entries = new ArrayList<>();
        EntryCodec codec = new EntryCodec(path);
        BlockReader reader = new BlockReader(codec);
        ByteBuffer content = content(path, fileBytes(bytesMax));
        int at = 0;
        long index = firstIndex;
        while (at + EntryCodec.BLOCK_HEADER_BYTES <= content.capacity()) {
            ByteBuffer block = sealedBlock(codec, content, at, seal);
            if (block != null && EntryCodec.firstIndex(block) != index) {
                throw Corruption.found(
                        path,
                        "entry " + index,
                        "its block is incomplete but is followed by the block of entry "
                                + EntryCodec.firstIndex(block));
            }
            if (block == null || !isComplete(reader, index, block)) {
                // Probably the end of the log. Keep scanning, because a valid block after this one means corruption.
                at += PAGE_BYTES;
                continue;
            }
            reader.open(index, block);
            while (reader.next()) {
                entries.add(reader.entry());
            }
            index = reader.lastIndex() + 1;
            at += roundUpToPages(block.capacity());
        }
        return entries;
    }

    /**
     * Returns the last entry that was appended to the file, even if its block is stale, or {@link EntryId#NONE}. Follows
     * the blocks from the first page, because a later page may hold a client's imitation of one.
     */
    static EntryId lastAppended(Path path, int bytesMax) {
        EntryCodec codec = new EntryCodec(path);
        BlockReader reader = new BlockReader(codec);
        ByteBuffer content = content(path, fileBytes(bytesMax)).order(ByteOrder.LITTLE_ENDIAN);
        EntryCodec.Seal seal = EntryCodec.seal(content);
        EntryId last = EntryId.NONE;
        int at = 0;
        while (at < content.capacity()) {
            ByteBuffer block = sealedBlock(codec, content, at, seal);
            if (block == null || !isComplete(reader, EntryCodec.firstIndex(block), block)) {
                break;
            }
            reader.open(EntryCodec.firstIndex(block), block);
            reader.seek(reader.lastIndex());
            last = reader.id();
            at += roundUpToPages(block.capacity());
        }
        return last;
    }

    /** Reads the file backwards, page by page, so that the kernel does not read ahead; see {@link #create}. */
    private static ByteBuffer content(Path path, int fileBytes) {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            if (file.size() != fileBytes) {
                throw Corruption.found(path, "the file", "it has " + file.size() + " bytes, not " + fileBytes);
            }
            ByteBuffer content = ByteBuffer.allocate(fileBytes);
            for (int at = fileBytes - PAGE_BYTES; at >= 0; at -= PAGE_BYTES) {
                ByteBuffer page = content.slice(at, PAGE_BYTES);
                while (page.hasRemaining() && file.read(page, at + page.position()) >= 0) {
                    // Read until the page is full. Nothing else changes the file's length.
                }
            }
            return content;
        } catch (NoSuchFileException missing) {
            throw Corruption.found(path, "the file", "it is missing, so the latest log entries may be lost");
        } catch (IOException failure) {
            throw UnreadableFileException.of(path, failure);
        }
    }

    /** Returns the block at offset {@code at} if its header is intact and has the given seal, otherwise null. */
    private static @Nullable ByteBuffer sealedBlock(
            EntryCodec codec, ByteBuffer content, int at, EntryCodec.Seal seal) {
        ByteBuffer header = content.slice(at, EntryCodec.BLOCK_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        if (!EntryCodec.seal(header).equals(seal) || !codec.isHeaderIntact(header)) {
            return null;
        }
        int bytes = EntryCodec.blockBytes(header);
        return bytes < EntryCodec.BLOCK_HEADER_BYTES || bytes > content.capacity() - at
                ? header
                : content.slice(at, bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static boolean isComplete(BlockReader reader, long index, ByteBuffer block) {
        try {
            reader.open(index, block);
            reader.verifyAll();
            return true;
        } catch (CorruptStoreException incomplete) {
            return false; // The block is from an interrupted append or, if another block follows it, corrupt.
        }
    }

    private static int roundUpToPages(int bytes) {
        return Math.toIntExact((bytes + PAGE_BYTES - 1L) / PAGE_BYTES * PAGE_BYTES);
    }

    boolean hasCapacityFor(List<LogEntry> more) {
        long bytes = EntryCodec.sizeOf(more);
        return bytes <= bytesMax / APPEND_DIVISOR
                && blockBytes + bytes <= bytesMax
                && end + roundUpToPages((int) bytes) <= endMax;
    }

    /** Encodes entries as the next block, and returns its size. {@link #flushBlock} and {@link #appended} must follow. */
    int encodeBlock(List<LogEntry> more, EntryCodec.Seal seal) {
        int bytes = (int) EntryCodec.sizeOf(more);
        if (block.capacity() < bytes) {
            block = NativeMemory.replace(block, roundUpToPages(bytes));
        }
        codec.writeBlock(block.slice(0, bytes), more, 0, more.size(), seal);
        return bytes;
    }

    /**
     * Writes the encoded block, and waits until it is durable. It may run on another thread, while the log's thread only reads.
     *
     * @throws StorageException if the disk fails; no further appends are allowed
     */
    void flushBlock(List<LogEntry> more, int bytes) {
        try {
            writeFully(file, block.slice(0, bytes), end);
            file.force(false);
        } catch (IOException failure) {
            throw failed(path, "the append of " + more.size() + " entries", failure);
        }
    }

    /** Adds the entries of the block that is now durable. */
    void appended(List<LogEntry> more, int bytes) {
        end += roundUpToPages(bytes);
        blockBytes += bytes;
        entries.addAll(more);
    }

    /** Returns all entries in the file, in order. */
    List<LogEntry> entries() {
        return Collections.unmodifiableList(entries);
    }

    /** Returns the total size of the blocks, without padding. */
    long blockBytes() {
        return blockBytes;
    }

    /** Forgets all entries, after an LMDB commit has invalidated their blocks. */
    void clear() {
        entries.clear();
        end = 0;
        blockBytes = 0;
        pickEndMax();
    }

    @Override
    public void close() {
        block = NativeMemory.replace(block, 0);
        try {
            file.close();
        } catch (IOException failure) {
            throw failed(path, "closing the file", failure);
        }
    }
}
