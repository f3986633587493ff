package io.balsa.storage.lmdb;

import io.balsa.node.StorageException;
import io.balsa.storage.datadir.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Validates LMDB's two meta pages before LMDB opens the file. Commits write them alternately, and LMDB uses the one
 * with the higher transaction ID. They have no checksum, so one flipped bit in an ID could make LMDB fall back to the
 * previous commit and lose the last, acknowledged one.
 *
 * <p>The IDs are therefore checked against the free lists. A commit records the pages that it freed under its own
 * transaction ID, so the highest key in the newer page's free list must equal that page's ID. The exception is a commit
 * that freed nothing, such as one on an empty database, which leaves the free list unchanged. The older page's free
 * list must contain no ID above that page's own; otherwise it is really the newer page. Both free lists are always
 * intact, even after a crash, because a transaction reuses only pages that were already free in the commit before the
 * last.
 *
 * <p>The page size is read from the meta pages, as LMDB does. It is that of the system that created the file, up to 32
 * KiB, and may differ from the current system's.
 *
 * <pre>
 * page                        meta, at byte 16
 *   0          16               0       4         8         24           72          120         128
 *   +----------+---------       +-------+---------+---------+------------+-----------+-----------+-------------+
 *   | header   | meta …         | magic | version | map     | free pages | data      | last page | transaction |
 *   +----------+---------       +-------+---------+---------+------------+-----------+-----------+-------------+
 * tree (48 bytes): the root page is at byte 40, or -1 if there is none. The free pages' tree starts with the page size.
 * </pre>
 */
public final class MetaPages {
    private static final int MAGIC = 0xBEEFC0DE;
    private static final int VERSION = 1;
    private static final int MAGIC_AT = 16;
    private static final int VERSION_AT = MAGIC_AT + 4;
    private static final int FREE_AT = MAGIC_AT + 24;
    private static final int DATA_AT = MAGIC_AT + 72;
    private static final int LAST_PAGE_AT = MAGIC_AT + 120;
    private static final int TXN_AT = MAGIC_AT + 128;
    private static final int META_BYTES = TXN_AT + Long.BYTES;
    private static final int ROOT = 40;
    private static final int PAGE_BYTES_MAX = 1 << 16; // Offsets within a page have 16 bits.
    private static final long NO_PAGE = -1;

    private final Path file;
    private final int pageBytes;
    private final Meta even;
    private final Meta odd;

    private MetaPages(Path file, int pageBytes, Meta even, Meta odd) {
        this.file = file;
        this.pageBytes = pageBytes;
        this.even = even;
        this.odd = odd;
    }

    /** The bytes of one meta page that hold its fields. */
    private record Meta(ByteBuffer bytes) {
        long transaction() {
            return bytes.getLong(TXN_AT);
        }

        long lastPage() {
            return bytes.getLong(LAST_PAGE_AT);
        }

        long dataRoot() {
            return bytes.getLong(DATA_AT + ROOT);
        }

        long freeRoot() {
            return bytes.getLong(FREE_AT + ROOT);
        }

        ByteBuffer tree(int at) {
            return bytes.slice(at, TreeWalk.TREE_BYTES).order(ByteOrder.nativeOrder());
        }
    }

    /**
     * The contents of the last commit's meta page.
     *
     * @param data the descriptor of the tree of records
     * @param free the descriptor of the free list
     */
    public record Newest(int pageBytes, long transaction, long lastPage, ByteBuffer data, ByteBuffer free) {}

    /** Reads the last commit's meta page from a verified file. Returns null if the file is empty. */
    public static @Nullable Newest newest(Path file, FileChannel channel) throws IOException {
        MetaPages pages = read(file, channel);
        if (pages == null) {
            return null;
        }
        Meta newer = pages.newer();
        if (newer.lastPage() < 1 || newer.lastPage() > Integer.MAX_VALUE - 1) {
            throw pages.corrupt("the last page is " + newer.lastPage());
        }
        return new Newest(
                pages.pageBytes, newer.transaction(), newer.lastPage(), newer.tree(DATA_AT), newer.tree(FREE_AT));
    }

    /** Reads both meta pages. Returns null if the file is empty because the server stopped right after creating it. */
    private static @Nullable MetaPages read(Path file, FileChannel channel) throws IOException {
        if (channel.size() == 0) {
            return null;
        }
        Meta even = readOne(file, channel, 0);
        int pageBytes = even.bytes().getInt(FREE_AT);
        if (pageBytes < META_BYTES || pageBytes > PAGE_BYTES_MAX) {
            throw Corruption.found(file, "a meta page", "invalid page size of " + pageBytes + " bytes");
        }
        Meta odd = readOne(file, channel, pageBytes);
        int version = even.bytes().getInt(VERSION_AT);
        if (odd.bytes().getInt(FREE_AT) != pageBytes || odd.bytes().getInt(VERSION_AT) != version) {
            throw Corruption.found(file, "a meta page", "the two meta pages differ in LMDB version or page size");
        }
        if (version != VERSION) {
            throw Corruption.version(file, version, VERSION);
        }
        return new MetaPages(file, pageBytes, even, odd);
    }

    private static Meta readOne(Path file, FileChannel channel, int at) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(META_BYTES).order(ByteOrder.nativeOrder());
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, at + bytes.position()) < 0) {
                throw Corruption.found(file, "the file", "it ends after " + channel.size() + " bytes");
            }
        }
        int magic = bytes.getInt(MAGIC_AT);
        if (magic == Integer.reverseBytes(MAGIC)) {
            throw new StorageException(
                    file + " was written on a machine with a different byte order. Run the server on a matching"
                            + " architecture, or start with an empty data directory and --join to resync from the other servers.");
        }
        if (magic != MAGIC) {
            throw Corruption.found(file, "a meta page", "invalid LMDB header");
        }
        return new Meta(bytes);
    }

    private Meta newer() {
        return even.transaction() >= odd.transaction() ? even : odd;
    }

    private Meta older() {
        return even.transaction() >= odd.transaction() ? odd : even;
    }

    /** Throws if the meta pages of an LMDB data file are inconsistent. A missing or empty file is accepted. */
    public static void verify(Path file) {
        if (!Files.exists(file)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            MetaPages pages = read(file, channel);
            if (pages != null) {
                pages.verifyPair();
                pages.verifyTransactionIds(channel);
            }
        } catch (IOException failure) {
            throw UnreadableFileException.of(file, failure);
        }
    }

    private void verifyPair() {
        long evenNumber = even.transaction();
        long oddNumber = odd.transaction();
        boolean fresh = evenNumber == 0 && oddNumber == 0;
        if (!fresh
                && (Math.abs(evenNumber - oddNumber) != 1
                        || (evenNumber & 1) != 0
                        || evenNumber < 0
                        || oddNumber < 0)) {
            throw corrupt("transactions " + evenNumber + " and " + oddNumber + " are not consecutive");
        }
        if (newer().lastPage() < older().lastPage()) {
            throw corrupt("the last page of transactions " + evenNumber + " and " + oddNumber + " is " + even.lastPage()
                    + " and " + odd.lastPage());
        }
        for (Meta meta : new Meta[] {even, odd}) {
            if (meta.transaction() == 0 && meta.dataRoot() != NO_PAGE) {
                throw corrupt("there are records, but its transaction number is 0");
            }
        }
    }

    /** Checks each meta page's transaction ID against the IDs in its free list. */
    private void verifyTransactionIds(FileChannel channel) throws IOException {
        Meta newer = newer();
        Meta older = older();
        long number = newer.transaction();
        long recorded = highestFreeListId(newer, channel);
        boolean freedNothing = newer.freeRoot() == older.freeRoot()
                && (older.dataRoot() == NO_PAGE || older.dataRoot() == newer.dataRoot());
        if (recorded != number && !(recorded < number && freedNothing)) {
            throw corrupt("its transaction number is " + number + ", but its commit was "
                    + (recorded == 0 ? "one of the first" : "number " + recorded));
        }
        long recordedByOlder = highestFreeListId(older, channel);
        if (recordedByOlder > older.transaction()) {
            throw corrupt("its transaction number is " + older.transaction() + ", but its commit was number "
                    + recordedByOlder);
        }
    }

    /** Returns the highest transaction ID in a meta page's free list, or 0 if the list is empty. */
    private long highestFreeListId(Meta meta, FileChannel channel) throws IOException {
        return meta.freeRoot() == NO_PAGE
                ? 0
                : new FreePages(file, channel, pageBytes).highestKey(meta.freeRoot(), meta.lastPage());
    }

    private StorageException corrupt(String found) {
        return Corruption.found(file, "a meta page", found);
    }
}
