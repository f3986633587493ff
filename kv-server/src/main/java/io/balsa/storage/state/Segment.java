package io.balsa.storage.state;

import io.balsa.storage.lmdb.Corruption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Reads a segment: a sequence of state records written by a checkpoint. What a key's last record says counts, the
 * others are garbage. Integers are little-endian.
 *
 * <pre>
 * segment
 *   +---------+--------+--------+ …
 *   | CRC32C  | record | record |          CRC32C: over the segment's number (8) and size (4)
 *   +---------+--------+--------+ …
 *     4
 * record
 *   +---------+------------+--------------+-----+-------+
 *   | CRC32C  | key's size | value's size | key | value |    value's size: -1, the key was removed
 *   +---------+------------+--------------+-----+-------+    CRC32C: over all that follows it
 *     4         2            4
 * </pre>
 *
 * <p>A record's place is the number of its segment and the byte where it begins there. Stands at one record at a time. Valid as long as the
 * transaction that the segment was read by; owned by one thread.
 */
public final class Segment {
    static final int HEADER_BYTES = 4;
    static final int RECORD_HEADER_BYTES = 10;
    private static final int KEY_SIZE_AT = 4;
    private static final int VALUE_SIZE_AT = 6;
    private static final int REMOVED = -1;
    private static final int OFFSET_BITS = 18;

    /** One that has more holds a single record. */
    static final int BYTES_MAX = 1 << OFFSET_BITS;

    private final Path file;
    private final CRC32C crc = new CRC32C();
    private final byte[] key = new byte[StateLayout.KEY_BYTES_MAX];
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private long number;
    private int at;
    private int keyBytes;
    private int valueBytes;

    // Of the records of one segment, for forEach.
    private long[] hashes = new long[16];
    private int[] offsets = new int[16];

    public Segment(Path file) {
        this.file = file;
    }

    static long place(long segment, int offset) {
        return segment << OFFSET_BITS | offset;
    }

    static long segmentOf(long place) {
        return place >>> OFFSET_BITS;
    }

    /** What a record takes. */
    static int sizeOf(byte[] key, int valueBytes) {
        return RECORD_HEADER_BYTES + key.length + valueBytes;
    }

    /** Writes a record where the target stands. */
    static void write(ByteBuffer target, byte[] key, byte[] value, CRC32C crc) {
        write(target, key, ByteBuffer.wrap(value), value == MemTable.REMOVED, crc);
    }

    /** Writes a record with the remaining bytes of {@code value}, of which a removal has none. */
    static void write(ByteBuffer target, byte[] key, ByteBuffer value, boolean isRemoval, CRC32C crc) {
        int start = target.position();
        target.putInt(0)
                .putShort((short) key.length)
                .putInt(isRemoval ? REMOVED : value.remaining())
                .put(key)
                .put(value);
        target.putInt(start, checksum(target, start + KEY_SIZE_AT, target.position(), crc));
    }

    /** Writes the header of a segment, which is full, into its first bytes. */
    static void writeHeader(ByteBuffer segment, long number, CRC32C crc) {
        segment.putInt(0, headerChecksum(number, segment.limit(), crc));
    }

    private static int headerChecksum(long number, int size, CRC32C crc) {
        crc.reset();
        crc.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(number)
                .putInt(size)
                .flip());
        return (int) crc.getValue();
    }

    private static int checksum(ByteBuffer buffer, int from, int to, CRC32C crc) {
        int position = buffer.position();
        int limit = buffer.limit();
        crc.reset();
        crc.update(buffer.limit(to).position(from));
        buffer.limit(limit).position(position);
        return (int) crc.getValue();
    }

    /** Stands before the first record of a segment. */
    void open(long segment, ByteBuffer stored) {
        number = segment;
        bytes = stored.order(ByteOrder.LITTLE_ENDIAN);
        at = 0;
        keyBytes = HEADER_BYTES - RECORD_HEADER_BYTES; // So that the next record is the first.
        valueBytes = 0;
        int size = bytes.limit();
        if (size < HEADER_BYTES) {
            throw Corruption.found(file, "segment " + number, "invalid size of " + size + " bytes");
        }
        int checksum = headerChecksum(number, size, crc);
        if (bytes.getInt(0) != checksum) {
            throw Corruption.found(file, "segment " + number, Corruption.checksums(bytes.getInt(0), checksum));
        }
    }

    /**
     * Stands at each record of the segment that was opened, one after the other, with the hash of its key, when the index has been read
     * into the processor's caches for all of them.
     */
    void forEach(KeyIndex index, LongConsumer visitor) {
        int count = 0;
        while (next()) {
            if (count == hashes.length) {
                hashes = Arrays.copyOf(hashes, 2 * count);
                offsets = Arrays.copyOf(offsets, 2 * count);
            }
            hashes[count] = index.hash(key, keyBytes);
            offsets[count] = at;
            count++;
        }
        index.touch(hashes, count);
        for (int i = 0; i < count; i++) {
            standAt(offsets[i]);
            visitor.accept(hashes[i]);
        }
    }

    /** Checks all of a segment. */
    public void verify(long segment, ByteBuffer stored) {
        open(segment, stored);
        while (next()) {
            // Each one is checked when it is come to.
        }
    }

    /** Stands at the next record; false after the last. */
    boolean next() {
        int next = at + recordBytes();
        if (next == bytes.limit()) {
            return false;
        }
        standAt(next);
        check();
        return true;
    }

    /** Stands at the record in this place, whose checksum is only looked at by {@link #check}. */
    void seek(long place, ByteBuffer stored) {
        number = segmentOf(place);
        bytes = stored.order(ByteOrder.LITTLE_ENDIAN);
        standAt((int) place & (BYTES_MAX - 1));
    }

    /** Whether the record is what was written; else throws that it is damaged. */
    void check() {
        int checksum = checksum(bytes, at + KEY_SIZE_AT, at + recordBytes(), crc);
        if (bytes.getInt(at) != checksum) {
            String itsKey = StateLayout.named(Arrays.copyOf(key, keyBytes));
            throw Corruption.found(file, itsKey + ", " + named(), Corruption.checksums(bytes.getInt(at), checksum));
        }
    }

    private void standAt(int from) {
        at = from;
        long end = (long) from + RECORD_HEADER_BYTES;
        if (end <= bytes.limit()) {
            keyBytes = bytes.getShort(from + KEY_SIZE_AT) & 0xffff;
            valueBytes = bytes.getInt(from + VALUE_SIZE_AT);
            end += (long) keyBytes + Math.max(0, valueBytes);
        }
        if (end > bytes.limit() || keyBytes < 1 || keyBytes > key.length || valueBytes < REMOVED) {
            throw Corruption.found(file, named(), "it ends at " + end + " of " + bytes.limit());
        }
        bytes.get(from + RECORD_HEADER_BYTES, key, 0, keyBytes);
    }

    private String named() {
        return "the record at " + at + " of segment " + number;
    }

    long place() {
        return place(number, at);
    }

    /** What the record takes. */
    int recordBytes() {
        return RECORD_HEADER_BYTES + keyBytes + Math.max(0, valueBytes);
    }

    /** Its key, in the first {@link #keyBytes}; valid until the next record. */
    byte[] key() {
        return key;
    }

    int keyBytes() {
        return keyBytes;
    }

    /** Whether the record says that the key was removed. */
    boolean isRemoval() {
        return valueBytes == REMOVED;
    }

    /** A copy. */
    byte[] value() {
        return value(valueBytes);
    }

    /** A copy, cut off after {@code bytesMax}. */
    byte[] value(int bytesMax) {
        byte[] value = new byte[Math.min(valueBytes, bytesMax)];
        bytes.get(at + RECORD_HEADER_BYTES + keyBytes, value);
        return value;
    }

    /** All of the record, as it is. */
    ByteBuffer record() {
        return bytes.slice(at, recordBytes());
    }
}
