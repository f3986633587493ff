package io.balsa.storage.state;

import io.balsa.raft.EntryId;
import io.balsa.storage.lmdb.Corruption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The layout of keys and values in {@code state/}. Integers are little-endian.
 *
 * <pre>
 * key                                     value
 *   +---+---------------------+             +---------+
 *   | 1 | a key of the state  |             | CRC32C  |               the sorted key list, for range scans
 *   +---+---------------------+             +---------+
 *   +---+---+------+----------+             +---------+
 *   | 0 | 2 | node | chunk    |             | CRC32C  |               its rows for long keys; see {@link KeyNode}
 *   +---+---+------+----------+             +---------+
 *   +---+---------------------+             +---------------------+
 *   | 2 | number, big-endian  |             | records             |   a {@link Segment}: values in write order
 *   +---+---------------------+             +---------------------+
 *   +---+                                   +---------+---------+--------------+
 *   | 0 |                                   | CRC32C  | version | lastApplied  |
 *   +---+                                   +---------+---------+--------------+
 *                                             4         1         8
 *   +---+---+                               +---------+---------+---------+--------+
 *   | 0 | 1 |                               | CRC32C  | version | index   | term   |
 *   +---+---+                               +---------+---------+---------+--------+
 *                                             4         1         8         8
 *   The last row is the last included entry of the installed snapshot. It is absent if none was ever installed.
 *   CRC32C: covers the entire key and the rest of the value. Formats 3 and 4 have the same layout, but format 3
 *   has no data that needs command version 7.
 * </pre>
 *
 * <p>Not thread-safe. Methods that return an LMDB key share one buffer, which is valid only until the next such call.
 */
public final class StateLayout {
    private static final int STORED_KEY_BYTES_MAX = 511; // LMDB's own limit.

    static final int CHECKSUM_BYTES = 4;
    static final byte STATE = 1;
    static final byte LOCAL = 0;

    /** Follows {@link #LOCAL}. No other first byte is free, because segments are appended and must sort last. */
    static final byte CHILD_NODES = 2;

    private static final byte SEGMENT = 2;
    private static final byte OLDEST_VERSION = 3;
    private static final byte VERSION = 4;
    private static final int APPLIED_BYTES = CHECKSUM_BYTES + 1 + Long.BYTES;
    private static final int INSTALLED_BYTES = CHECKSUM_BYTES + 1 + 2 * Long.BYTES;
    private static final byte[] INSTALLED = {1};
    private static final byte[] NO_BYTES = {};

    private final Path file;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(STORED_KEY_BYTES_MAX);

    public StateLayout(Path file) {
        this.file = file;
    }

    Path file() {
        return file;
    }

    /** Returns the LMDB key that stores the checkpoint's last applied index. */
    ByteBuffer appliedKey() {
        return keyBuffer.clear().put(LOCAL).flip();
    }

    /** Returns the LMDB key that stores the last included entry of the installed snapshot. */
    public ByteBuffer installedKey() {
        return keyBuffer.clear().put(LOCAL).put(INSTALLED).flip();
    }

    /** Returns the LMDB key of a segment. The key for number 0 sorts before all segments. */
    ByteBuffer segmentKey(long number) {
        return keyBuffer.clear().put(SEGMENT).putLong(number).flip();
    }

    public long segmentOf(ByteBuffer storedKey) {
        if (!isSegment(storedKey) || storedKey.remaining() != 1 + Long.BYTES) {
            throw Corruption.found(file, "a key", "it belongs to an unknown table");
        }
        return storedKey.order(ByteOrder.BIG_ENDIAN).getLong(1);
    }

    /** Copies a complete LMDB key, including its table prefix, into the shared key buffer. */
    ByteBuffer storedKey(byte[] stored) {
        return keyBuffer.clear().put(stored).flip();
    }

    /** Returns whether an LMDB key holds this server's local metadata, which snapshots exclude. */
    public static boolean isLocal(ByteBuffer storedKey) {
        int bytes = storedKey.remaining();
        return storedKey.get(0) == LOCAL && (bytes == 1 || (bytes == 2 && storedKey.get(1) == INSTALLED[0]));
    }

    /** Returns whether an LMDB key is a row of the sorted key list. */
    public static boolean isRow(ByteBuffer storedKey) {
        return storedKey.get(0) == STATE
                || (storedKey.get(0) == LOCAL && storedKey.remaining() > 2 && storedKey.get(1) == CHILD_NODES);
    }

    static boolean isSegment(ByteBuffer storedKey) {
        return storedKey.get(0) == SEGMENT;
    }

    public static byte[] copyOf(ByteBuffer storedKey) {
        byte[] copy = new byte[storedKey.remaining()];
        storedKey.get(0, copy);
        return copy;
    }

    /** Writes the checksum of a row of the sorted key list, which is the row's LMDB value. */
    void writeRow(ByteBuffer target, byte[] row) {
        target.order(ByteOrder.LITTLE_ENDIAN).putInt(checksum(row));
    }

    private void writeLocal(ByteBuffer target, byte[] key, byte[] value) {
        target.order(ByteOrder.LITTLE_ENDIAN)
                .putInt(checksum(LOCAL, key, value))
                .put(value);
    }

    /** Verifies the checksum that the sorted key list stores as a row's value. */
    public void verifyRow(byte[] row, ByteBuffer stored) {
        if (stored.remaining() != CHECKSUM_BYTES) {
            throw Corruption.found(file, describeRow(row), "its checksum field has " + stored.remaining() + " bytes");
        }
        int checksum = checksum(row);
        int found = stored.order(ByteOrder.LITTLE_ENDIAN).getInt(0);
        if (found != checksum) {
            throw Corruption.found(file, describeRow(row), Corruption.checksums(found, checksum));
        }
    }

    static int appliedSize() {
        return APPLIED_BYTES;
    }

    void writeApplied(ByteBuffer target, long index) {
        byte[] value = new byte[APPLIED_BYTES - CHECKSUM_BYTES];
        ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).put(VERSION).putLong(index);
        writeLocal(target, NO_BYTES, value);
    }

    public long readApplied(ByteBuffer stored) {
        if (stored.remaining() != APPLIED_BYTES) {
            throw Corruption.found(file, "the checkpoint's index", "invalid size of " + stored.remaining() + " bytes");
        }
        ByteBuffer value = readLocal(NO_BYTES, stored);
        return value.getLong(1);
    }

    public static int installedSize() {
        return INSTALLED_BYTES;
    }

    public void writeInstalled(ByteBuffer target, EntryId lastIncluded) {
        byte[] value = new byte[INSTALLED_BYTES - CHECKSUM_BYTES];
        ByteBuffer.wrap(value)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(VERSION)
                .putLong(lastIncluded.index())
                .putLong(lastIncluded.term());
        writeLocal(target, INSTALLED, value);
    }

    public EntryId readInstalled(ByteBuffer stored) {
        if (stored.remaining() != INSTALLED_BYTES) {
            throw Corruption.found(
                    file, "the installed snapshot's position", "invalid size of " + stored.remaining() + " bytes");
        }
        ByteBuffer value = readLocal(INSTALLED, stored);
        return new EntryId(value.getLong(1), value.getLong(1 + Long.BYTES));
    }

    private ByteBuffer readLocal(byte[] key, ByteBuffer stored) {
        byte version = stored.get(CHECKSUM_BYTES);
        byte[] value = new byte[stored.remaining() - CHECKSUM_BYTES];
        stored.get(CHECKSUM_BYTES, value);
        int found = stored.order(ByteOrder.LITTLE_ENDIAN).getInt(0);
        int checksum = checksum(LOCAL, key, value);
        if (found != checksum) {
            throw Corruption.found(file, describe(key), Corruption.checksums(found, checksum));
        }
        if (version < OLDEST_VERSION || version > VERSION) {
            throw Corruption.version(file, version, VERSION);
        }
        return ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Describes a key for an error message. */
    static String describe(byte[] key) {
        return key.length == 0
                ? "the checkpoint's index"
                : "key 0x" + HexFormat.of().formatHex(key);
    }

    private static String describeRow(byte[] row) {
        return describe(Arrays.copyOfRange(row, 1, row.length));
    }

    private int checksum(byte[] row) {
        crc.reset();
        crc.update(row);
        return (int) crc.getValue();
    }

    private int checksum(byte table, byte[] key, byte[] value) {
        crc.reset();
        crc.update(table);
        crc.update(key);
        crc.update(value);
        return (int) crc.getValue();
    }
}
