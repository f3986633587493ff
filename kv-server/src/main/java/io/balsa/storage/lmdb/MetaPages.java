package io.balsa.storage.lmdb;

import io.balsa.node.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Validates LMDB's two meta pages before LMDB opens the file. Each commit writes one of them, in turn, and the one with
 * the higher transaction number counts. They have no checksum: one flipped bit in a number and LMDB would go on from
 * the commit before, without the last, acknowledged one.
 *
 * <p>So the newer one must prove its number. A commit puts the pages that it freed under its own number into its tree of free
 * pages: the highest key in there is the transaction's number. Only a commit that found no records may have nothing to free, and
 * then leaves that tree as it was. The older one must not be the commit after the newer, which its own tree would tell. Both trees
 * are whole at any moment, also after a crash: a transaction reuses only what was free already in the commit before the last.
 *
 * <p>How large the pages are, these two say: as large as those of the system that made the file, up to 32 KiB. The file may since have
 * moved to another system, where LMDB goes by its meta pages, too.
 *
 * <pre>
 * page                        meta, at byte 16
 *   0          16               0       4         8         24           72          120         128
 *   +----------+---------       +-------+---------+---------+------------+-----------+-----------+-------------+
 *   | header   | meta …         | magic | version | map     | free pages | data      | last page | transaction |
 *   +----------+---------       +-------+---------+---------+------------+-----------+-----------+-------------+
 * tree (48 bytes): that of the free pages begins with what a page takes; at byte 40 its root page, -1 for none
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
    private static final int PAGE_BYTES_MAX = 1 << 16; // Places in a page are numbers of 16 bits.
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

    /** One of the two, as far as there is anything in it. */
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
     * What the last commit says.
     *
     * @param data its tree of records
     * @param free its tree of free pages
     */
    public record Newest(int pageBytes, long transaction, long lastPage, ByteBuffer data, ByteBuffer free) {}

    /** Reads the meta page of the last commit from a file that was verified; null: nothing was written to it yet. */
    public static @Nullable Newest newest(Path file, FileChannel channel) throws IOException {
        MetaPages pages = read(file, channel);
        if (pages == null) {
            return null;
        }
        Meta newer = pages.newer();
        if (newer.lastPage() < 1 || newer.lastPage() > Integer.MAX_VALUE - 1) {
            throw pages.damaged("the last page is " + newer.lastPage());
        }
        return new Newest(
                pages.pageBytes, newer.transaction(), newer.lastPage(), newer.tree(DATA_AT), newer.tree(FREE_AT));
    }

    /** Null: the file was created, but the server stopped before LMDB wrote anything. */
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
                            + " architecture, or start with an empty data directory to resync from the other servers.");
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

    /** Refuses a data file of LMDB whose meta pages do not fit together; a missing or empty one is fine. */
    public static void verify(Path file) {
        if (!Files.exists(file)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            MetaPages pages = read(file, channel);
            if (pages != null) {
                pages.verifyPair();
                pages.verifyNumbers(channel);
            }
        } catch (IOException failure) {
            throw new StorageException(file + " cannot be read", failure);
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
            throw damaged("transactions " + evenNumber + " and " + oddNumber + " are not consecutive");
        }
        if (newer().lastPage() < older().lastPage()) {
            throw damaged("the last page of transactions " + evenNumber + " and " + oddNumber + " is " + even.lastPage()
                    + " and " + odd.lastPage());
        }
        for (Meta meta : new Meta[] {even, odd}) {
            if (meta.transaction() == 0 && meta.dataRoot() != NO_PAGE) {
                throw damaged("there are records, but its transaction number is 0");
            }
        }
    }

    /** Holds the transactions' numbers against what their commits left in the trees of free pages. */
    private void verifyNumbers(FileChannel channel) throws IOException {
        Meta newer = newer();
        Meta older = older();
        long number = newer.transaction();
        long recorded = recorded(newer, channel);
        boolean freedNothing = newer.freeRoot() == older.freeRoot()
                && (older.dataRoot() == NO_PAGE || older.dataRoot() == newer.dataRoot());
        if (recorded != number && !(recorded < number && freedNothing)) {
            throw damaged("its transaction number is " + number + ", but its commit was "
                    + (recorded == 0 ? "one of the first" : "number " + recorded));
        }
        long recordedByOlder = recorded(older, channel);
        if (recordedByOlder > older.transaction()) {
            throw damaged("its transaction number is " + older.transaction() + ", but its commit was number "
                    + recordedByOlder);
        }
    }

    /** The last commit that the tree of free pages knows; 0 for none. */
    private long recorded(Meta meta, FileChannel channel) throws IOException {
        return meta.freeRoot() == NO_PAGE
                ? 0
                : new FreePages(file, channel, pageBytes).highestKey(meta.freeRoot(), meta.lastPage());
    }

    private StorageException damaged(String found) {
        return Corruption.found(file, "a meta page", found);
    }
}
