package io.balsa.storage.state;

import io.balsa.base.platform.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of the sorted key list. LMDB's keys have at most 511 bytes, so the list is a trie, in which each level holds
 * the next chunk of a key. A node consists of the LMDB keys, called <em>rows</em>, that begin with its head.
 *
 * <pre>
 *   head of the root     1
 *   head of a child      0 | 2 | SHA-256 of the link to it
 *   last row of a key    head | the rest of the key                 at most 501 bytes
 *   link to a child      head | the next chunk of the key | 0       exactly 502 bytes
 * </pre>
 *
 * <p>A key of up to 500 bytes is thus one row of the root. A link sorts exactly where the keys below it belong, so a
 * depth-first walk returns all keys in order, however many share a prefix. Immutable.
 */
final class KeyNode {
    static final KeyNode ROOT = new KeyNode(null, new byte[0], new byte[] {StateLayout.STATE}, new byte[0]);

    static final int CHILD_HEAD_BYTES = 34;
    static final int LINK_BYTES = 502;

    private final @Nullable KeyNode parent;
    private final byte[] link;
    private final byte[] head;

    /** The bytes with which all keys in this node begin. */
    private final byte[] prefix;

    private KeyNode(@Nullable KeyNode parent, byte[] link, byte[] head, byte[] prefix) {
        this.parent = parent;
        this.link = link;
        this.head = head;
        this.prefix = prefix;
    }

    static boolean isLink(byte[] row) {
        return row.length == LINK_BYTES;
    }

    /** Returns the parent, or null for the root. */
    @Nullable
    KeyNode parent() {
        return parent;
    }

    /** Returns the parent's row that links to this node. */
    byte[] link() {
        return link;
    }

    KeyNode child(byte[] childLink) {
        byte[] childHead = ByteBuffer.allocate(CHILD_HEAD_BYTES)
                .put(StateLayout.LOCAL)
                .put(StateLayout.CHILD_NODES)
                .put(Sha256.newDigest().digest(childLink))
                .array();
        return new KeyNode(this, childLink, childHead, key(childLink));
    }

    boolean contains(byte[] row) {
        return startsWith(row, head);
    }

    /** Returns the key that ends in a row of this node. For a link, returns the prefix of the keys below it. */
    byte[] key(byte[] row) {
        int chunkBytes = Math.min(row.length, LINK_BYTES - 1) - head.length;
        byte[] key = Arrays.copyOf(prefix, prefix.length + chunkBytes);
        System.arraycopy(row, head.length, key, prefix.length, chunkBytes);
        return key;
    }

    /** Returns this node's row for a key that begins with its prefix: a link if the rest of the key does not fit. */
    byte[] row(byte[] key) {
        byte[] row = Arrays.copyOf(head, Math.min(LINK_BYTES, head.length + key.length - prefix.length));
        System.arraycopy(key, prefix.length, row, head.length, Math.min(row.length, LINK_BYTES - 1) - head.length);
        return row;
    }

    /** Returns the LMDB key from which this node's rows lead to the keys from {@code start} on. */
    byte[] lowerBound(byte[] start) {
        return startsWith(start, prefix) ? row(start) : head;
    }

    /** Returns the LMDB key before which this node's rows lead to the keys before {@code end}, or to all if it is null. */
    byte[] upperBound(byte @Nullable [] end) {
        if (end == null || !startsWith(end, prefix)) {
            return afterNode(head, head.length);
        }
        byte[] row = row(end);
        if (isLink(row)) {
            row[LINK_BYTES - 1]++; // Include the link, because some keys below it may precede the end.
        }
        return row;
    }

    /** Returns an LMDB key that follows all rows that begin with the first {@code headBytes} of {@code row}. */
    static byte[] afterNode(byte[] row, int headBytes) {
        byte[] after = Arrays.copyOf(row, LINK_BYTES);
        Arrays.fill(after, headBytes, LINK_BYTES, (byte) 0xff);
        return after;
    }

    private static boolean startsWith(byte[] bytes, byte[] start) {
        return bytes.length >= start.length && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
    }
}
