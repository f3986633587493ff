package io.balsa.storage.lmdb;

import io.balsa.base.platform.NativeMemory;
import io.balsa.node.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Walks an LMDB tree directly in the file and checks everything that LMDB assumes: each page's number, type and layout,
 * that no page is referenced twice, the key order, and the counts. LMDB follows corrupt offsets and page numbers
 * without checking them, which can crash the process. This class uses read calls instead of a memory map, so a corrupt
 * file cannot crash it.
 *
 * <pre>
 * tree descriptor, in a meta page
 *   0     4       6       8                16             24                32        40
 *   +-----+-------+-------+----------------+--------------+-----------------+---------+------+
 *   | pad | flags | depth | branches       | leaves       | overflow pages  | entries | root |
 *   +-----+-------+-------+----------------+--------------+-----------------+---------+------+
 * </pre>
 *
 * <p>A leaf node has the layout shown in {@link FreePages}, except that low and mid form the value's size and high
 * holds flags. With flag 1, the node's data is the number of an overflow page, where the value follows the page header.
 * That header has the page count at byte 12. The count may be larger than necessary, because a value that shrinks
 * within a transaction keeps its pages.
 *
 * <p>Not thread-safe.
 */
public final class TreeWalk implements AutoCloseable {
    /** Receives every record in key order. Both buffers are valid only during the call. */
    public interface Visitor {
        void record(ByteBuffer key, ByteBuffer value);
    }

    /** How keys are compared. */
    public enum Order {
        BYTES,
        /** Unsigned 8-byte integers in native byte order. */
        INTEGERS
    }

    static final int TREE_BYTES = 48;
    private static final int HEADER_BYTES = 16;
    private static final int NODE_HEADER_BYTES = 8;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int OVERFLOW = 4;
    private static final int BIG_VALUE = 1;
    private static final int KEY_BYTES_MAX = 511;
    private static final int DEPTH_MAX = 32; // LMDB's limit.
    private static final long NO_PAGE = -1;

    private final Path file;
    private final FileChannel channel;
    private final int pageBytes;
    private final long lastPage;
    private final BitSet visited;
    private final @Nullable ByteBuffer[] pages = new ByteBuffer[DEPTH_MAX];
    private ByteBuffer overflow;

    // The state of the current walk.
    private Order order = Order.BYTES;
    private Visitor visitor = (key, value) -> {};
    private final byte[] lastKey = new byte[KEY_BYTES_MAX];
    private int lastKeyBytes;
    private boolean lastIsBound;
    private int depth;
    private long branches;
    private long leaves;
    private long overflows;
    private long entries;

    /**
     * Creates a walker for one file.
     *
     * @param filePages the actual number of pages in the file, which limits the initial allocation if {@code lastPage}
     *     is corrupt
     */
    public TreeWalk(Path file, FileChannel channel, int pageBytes, long lastPage, long filePages) {
        this.file = file;
        this.channel = channel;
        this.pageBytes = pageBytes;
        this.lastPage = lastPage;
        this.visited = new BitSet((int) Math.min(filePages, lastPage + 1));
        this.overflow = page(pageBytes);
    }

    private static ByteBuffer page(int bytes) {
        return NativeMemory.allocate(bytes).order(ByteOrder.nativeOrder());
    }

    /** Returns the pages visited by all walks so far. */
    public BitSet visited() {
        return visited;
    }

    /** Walks the tree with the given {@value #TREE_BYTES}-byte descriptor, and returns its number of records. */
    public long walk(ByteBuffer tree, String name, Order keyOrder, Visitor newVisitor) throws IOException {
        order = keyOrder;
        visitor = newVisitor;
        lastKeyBytes = -1;
        lastIsBound = false;
        branches = 0;
        leaves = 0;
        overflows = 0;
        entries = 0;
        depth = tree.getShort(6) & 0xffff;
        long root = tree.getLong(40);
        if (root == NO_PAGE) {
            if (depth != 0) {
                throw corrupt("the " + name, "it has no root but a depth of " + depth);
            }
        } else {
            if (depth < 1 || depth > DEPTH_MAX) {
                throw corrupt("the " + name, "its depth is " + depth);
            }
            walkPage(root, 1);
        }
        if (tree.getLong(8) != branches
                || tree.getLong(16) != leaves
                || tree.getLong(24) != overflows
                || tree.getLong(32) != entries) {
            throw corrupt(
                    "the " + name,
                    "it counts " + tree.getLong(8) + " branches, " + tree.getLong(16) + " leaves, " + tree.getLong(24)
                            + " overflow pages and " + tree.getLong(32) + " records, but has " + branches + ", "
                            + leaves
                            + ", " + overflows + " and " + entries);
        }
        return entries;
    }

    private void walkPage(long number, int level) throws IOException {
        ByteBuffer page = read(number, level);
        int lower = page.getShort(12) & 0xffff;
        int upper = page.getShort(14) & 0xffff;
        if (lower < HEADER_BYTES || lower % 2 != 0 || lower > upper || upper > pageBytes) {
            throw corrupt(number, "invalid bounds: node data starts at " + upper + ", node offsets end at " + lower);
        }
        int kind = page.getShort(10) & 0xffff;
        int nodes = (lower - HEADER_BYTES) / 2;
        if (kind == LEAF) {
            if (level != depth) {
                throw corrupt(number, "it is a leaf at level " + level + " of " + depth);
            }
            if (nodes < 1) {
                throw corrupt(number, "it is a leaf without records");
            }
            leaves++;
            walkLeaf(page, number, nodes, upper);
        } else {
            if (kind != BRANCH || level >= depth) {
                throw corrupt(number, "unexpected page type " + kind + " at level " + level);
            }
            if (nodes < 1) {
                throw corrupt(number, "it is a branch without pages");
            }
            branches++;
            walkBranch(page, number, nodes, upper, level);
        }
    }

    private void walkBranch(ByteBuffer page, long number, int nodes, int upper, int level) throws IOException {
        int bytes = 0;
        for (int i = 0; i < nodes; i++) {
            int node = nodeOffset(page, number, i, upper);
            int keyBytes = page.getShort(node + 6) & 0xffff;
            bytes += even(checkEnd(number, node, keyBytes, 0));
            if (i > 0) { // The first key of a branch is never compared, and may be missing.
                checkFollows(page, number, node, keyBytes, true);
            }
            walkPage(part(page, node) | (part(page, node + 2) << 16) | (part(page, node + 4) << 32), level + 1);
        }
        if (bytes != pageBytes - upper) {
            throw corrupt(number, "invalid node data size of " + bytes + " bytes at offset " + upper);
        }
    }

    private void walkLeaf(ByteBuffer page, long number, int nodes, int upper) throws IOException {
        int bytes = 0;
        for (int i = 0; i < nodes; i++) {
            int node = nodeOffset(page, number, i, upper);
            int flags = page.getShort(node + 4) & 0xffff;
            int keyBytes = page.getShort(node + 6) & 0xffff;
            long valueBytes = part(page, node) | (part(page, node + 2) << 16);
            if ((flags & ~BIG_VALUE) != 0) {
                throw corrupt(number, "record " + i + " has flags " + flags);
            }
            boolean big = flags == BIG_VALUE;
            bytes += even(checkEnd(number, node, keyBytes, big ? Long.BYTES : valueBytes));
            checkFollows(page, number, node, keyBytes, false);
            entries++;
            int keyAt = node + NODE_HEADER_BYTES;
            ByteBuffer value = big
                    ? readOverflow(page.getLong(keyAt + keyBytes), valueBytes)
                    : page.slice(keyAt + keyBytes, (int) valueBytes);
            visitor.record(page.slice(keyAt, keyBytes).order(ByteOrder.nativeOrder()), value);
        }
        if (bytes != pageBytes - upper) {
            throw corrupt(number, "invalid node data size of " + bytes + " bytes at offset " + upper);
        }
    }

    private int nodeOffset(ByteBuffer page, long number, int index, int upper) {
        int node = page.getShort(HEADER_BYTES + 2 * index) & 0xffff;
        if (node < upper || node % 2 != 0 || node > pageBytes - NODE_HEADER_BYTES) {
            throw corrupt(number, "node " + index + " has invalid offset " + node);
        }
        return node;
    }

    /** Checks a node's key size and that the node fits in its page, and returns the node's size. */
    private int checkEnd(long number, int node, int keyBytes, long dataBytes) {
        long end = node + NODE_HEADER_BYTES + keyBytes + dataBytes;
        if (end > pageBytes || keyBytes > KEY_BYTES_MAX || (order == Order.INTEGERS && keyBytes % Long.BYTES != 0)) {
            throw corrupt(number, "the node at " + node + " has a key of " + keyBytes + " bytes and ends at " + end);
        }
        return (int) end - node;
    }

    private static int even(int bytes) {
        return (bytes + 1) & ~1;
    }

    private static long part(ByteBuffer page, int at) {
        return page.getShort(at) & 0xffffL;
    }

    /**
     * Checks that a key is greater than the previous one in the walk. {@code isBound} marks a separator key in a branch
     * page; the first record after a separator may have the same key.
     */
    private void checkFollows(ByteBuffer page, long number, int node, int keyBytes, boolean isBound) {
        int at = node + NODE_HEADER_BYTES;
        boolean follows = lastKeyBytes < 0;
        if (!follows) {
            int compared;
            if (order == Order.INTEGERS) {
                long last =
                        ByteBuffer.wrap(lastKey).order(ByteOrder.nativeOrder()).getLong(0);
                compared = keyBytes == Long.BYTES ? Long.compareUnsigned(last, page.getLong(at)) : 1;
            } else {
                byte[] key = new byte[keyBytes];
                page.get(at, key);
                compared = Arrays.compareUnsigned(lastKey, 0, lastKeyBytes, key, 0, keyBytes);
            }
            follows = compared < 0 || (compared == 0 && lastIsBound && !isBound);
        }
        boolean sized = keyBytes >= 1 && (order == Order.BYTES || keyBytes == Long.BYTES);
        if (!follows || !sized) {
            throw corrupt(number, "the keys are not in order at " + node);
        }
        page.get(at, lastKey, 0, keyBytes);
        lastKeyBytes = keyBytes;
        lastIsBound = isBound;
    }

    private ByteBuffer read(long number, int level) throws IOException {
        markVisited(number, 1);
        ByteBuffer page = pages[level - 1];
        if (page == null) {
            page = page(pageBytes);
            pages[level - 1] = page;
        }
        page.clear();
        fill(page, number);
        if (page.getLong(0) != number) {
            throw corrupt(number, "its header contains page number " + page.getLong(0));
        }
        return page;
    }

    private ByteBuffer readOverflow(long number, long valueBytes) throws IOException {
        int bytes = (int) Math.min(Integer.MAX_VALUE - pageBytes, HEADER_BYTES + valueBytes);
        int needed = (bytes + pageBytes - 1) / pageBytes;
        markVisited(number, needed);
        if (overflow.capacity() < bytes) {
            overflow = NativeMemory.replace(overflow, needed * pageBytes).order(ByteOrder.nativeOrder());
        }
        overflow.clear().limit(bytes);
        fill(overflow, number);
        long count = Integer.toUnsignedLong(overflow.getInt(12));
        if (overflow.getLong(0) != number || (overflow.getShort(10) & 0xffff) != OVERFLOW || count < needed) {
            throw corrupt(
                    number,
                    "invalid overflow header: page " + overflow.getLong(0) + ", type " + overflow.getShort(10) + ", "
                            + count + " pages for a value that needs " + needed);
        }
        markVisited(number + needed, count - needed);
        overflows += count;
        return overflow.slice(HEADER_BYTES, (int) valueBytes);
    }

    private void markVisited(long number, long count) {
        if (number < 2 || number > lastPage - count + 1) {
            throw corrupt(number, "the last page is " + lastPage);
        }
        for (int page = (int) number; page < number + count; page++) {
            if (visited.get(page)) {
                throw corrupt(page, "it is referenced twice");
            }
            visited.set(page);
        }
    }

    private void fill(ByteBuffer target, long number) throws IOException {
        long at = number * pageBytes;
        while (target.hasRemaining()) {
            int count = channel.read(target, at + target.position());
            if (count < 0) {
                throw corrupt(number, "it is beyond the end of the file");
            }
        }
    }

    private StorageException corrupt(long number, String found) {
        return corrupt("page " + number, found);
    }

    private StorageException corrupt(String what, String found) {
        return Corruption.found(file, what, found);
    }

    /** Frees the buffers. */
    @Override
    public void close() {
        NativeMemory.free(overflow);
        for (ByteBuffer page : pages) {
            if (page != null) {
                NativeMemory.free(page);
            }
        }
    }
}
