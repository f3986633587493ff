package io.balsa.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Reads LMDB's free list directly from the file. The free list is a tree whose keys are the IDs of the transactions
 * that freed the pages. Every field is validated before it is used.
 *
 * <pre>
 * page
 *   0        8     10      12      14      16                        upper
 *   +--------+-----+-------+-------+-------+-------------------+-----+---------------+
 *   | number | pad | flags | lower | upper | node offsets …    |     | … nodes       |
 *   +--------+-----+-------+-------+-------+-------------------+-----+---------------+
 *   flags: 1 for a branch, 2 for a leaf.  There are (lower - 16) / 2 node offsets, sorted by key.
 *
 * node
 *   0     2     4       6          8
 *   +-----+-----+-------+----------+-----+------
 *   | low | mid | high  | key size | key | data
 *   +-----+-----+-------+----------+-----+------
 *   In a branch, low, mid and high form the page number of the child.
 * </pre>
 */
final class FreePages {
    private static final int HEADER_BYTES = 16;
    private static final int NODE_HEADER_BYTES = 8;
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int KINDS = 15;
    private static final int DEPTH_MAX = 32; // LMDB's limit.

    private final Path file;
    private final FileChannel channel;
    private final int pageBytes;
    private final ByteBuffer page;

    FreePages(Path file, FileChannel channel, int pageBytes) {
        this.file = file;
        this.channel = channel;
        this.pageBytes = pageBytes;
        this.page = ByteBuffer.allocate(pageBytes).order(ByteOrder.nativeOrder());
    }

    /** Returns the highest key in the tree at {@code root}, rejecting page numbers above {@code lastPage}. */
    long highestKey(long root, long lastPage) throws IOException {
        long number = root;
        for (int depth = 0; depth < DEPTH_MAX; depth++) {
            read(number, lastPage);
            int kind = page.getShort(10) & KINDS;
            int node = lastNode(number);
            if (kind == LEAF) {
                int key = node + NODE_HEADER_BYTES;
                check(page.getShort(node + 6) == Long.BYTES && key <= pageBytes - Long.BYTES, number);
                return page.getLong(key);
            }
            check(kind == BRANCH, number);
            number = part(node) | (part(node + 2) << 16) | (part(node + 4) << 32);
        }
        throw Corruption.found(file, "the free list", "it is deeper than " + DEPTH_MAX + " pages");
    }

    private long part(int at) {
        return page.getShort(at) & 0xffffL;
    }

    private void read(long number, long lastPage) throws IOException {
        check(number >= 2 && number <= lastPage, number);
        page.clear();
        while (page.hasRemaining()) {
            int count = channel.read(page, number * pageBytes + page.position());
            check(count >= 0, number);
        }
        check(page.getLong(0) == number, number);
    }

    /** Returns the offset of the node with the highest key in the current page. */
    private int lastNode(long number) {
        int lower = page.getShort(12) & 0xffff;
        check(lower >= HEADER_BYTES + 2 && lower <= pageBytes && lower % 2 == 0, number);
        int node = page.getShort(lower - 2) & 0xffff;
        check(node >= lower && node <= pageBytes - NODE_HEADER_BYTES, number);
        return node;
    }

    private void check(boolean holds, long number) {
        if (!holds) {
            throw Corruption.found(file, "page " + number + " of the free list", "it is not a valid LMDB page");
        }
    }
}
