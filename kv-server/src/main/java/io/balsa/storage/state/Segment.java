package io.balsa.storage.state;

import io.balsa.kv.State;
import io.balsa.storage.lmdb.Corruption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment, which is a sequence of state records written by a checkpoint. Each key's latest record is live, and
 * its earlier records are garbage. Integers are little-endian.
 *
 * <pre>
 * segment
 *   +---------+--------+--------+ …
 *   | CRC32C  | record | record |          CRC32C: covers the segment's number (8) and size (4)
 *   +---------+--------+--------+ …
 *     4
 * record
 *   +---------+------------+--------------+-----+-------+
 *   | CRC32C  | key's size | value's size | key | value |    value's size: -1 if the key was removed
 *   +---------+------------+--------------+-----+-------+    CRC32C: covers the rest of the record
 *     4         2            4
 * </pre>
 *
 * <p>A record's location consists of its segment's number and its offset in that segment. An instance is a cursor over
 * one segment's records, and is valid only as long as that segment's buffer. Not thread-safe.
 */
public final class Segment {
    static final int HEADER_BYTES = 4;
    static final int RECORD_HEADER_BYTES = 10;
    private static final int KEY_SIZE_AT = 4;
    private static final int VALUE_SIZE_AT = 6;
    private static final int REMOVED = -1;
    private static final int OFFSET_BITS = 18;

    /** The maximum size of a segment, unless it consists of a single larger record. */
    static final int BYTES_MAX = 1 << OFFSET_BITS;

    private final Path file;
    private final CRC32C crc = new CRC32C();
    private final byte[] key = new byte[State.KEY_BYTES_MAX];
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private long number;
    private int at;
    private int keyBytes;
    private int valueBytes;

    // Scratch space for forEach: the key hash and offset of each record in the segment.
    private long[] hashes = new long[16];
    private int[] offsets = new int[16];

    public Segment(Path file) {
        this.file = file;
    }

    static long location(long segment, int offset) {
        return segment << OFFSET_BITS | offset;
    }

    static long segmentOf(long location) {
        return location >>> OFFSET_BITS;
    }

    static int offsetOf(long location) {
        return (int) location & (BYTES_MAX - 1);
    }

    static int sizeOf(byte[] key, int valueBytes) {
        return RECORD_HEADER_BYTES + key.length + valueBytes;
    }

    /** Writes a record at the target's current position. */
    static void write(ByteBuffer target, byte[] key, byte[] value, CRC32C crc) {
        write(target, key, value == MemTable.REMOVED ? null : ByteBuffer.wrap(value), crc);
    }

    /** Writes a record with the remaining bytes of {@code value}, or a removal if it is null. */
    static void write(ByteBuffer target, byte[] key, @Nullable ByteBuffer value, CRC32C crc) {
        int start = target.position();
        target.putInt(0).putShort((short) key.length);
        if (value == null) {
            target.putInt(REMOVED).put(key);
        } else {
            target.putInt(value.remaining()).put(key).put(value);
        }
        target.putInt(start, checksum(target, start + KEY_SIZE_AT, target.position(), crc));
    }

    /** Writes the header checksum at the start of a completed segment. */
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

    /** Verifies a segment's header and positions this reader before its first record. */
    void open(long segment, ByteBuffer stored) {
        number = segment;
        bytes = stored.order(ByteOrder.LITTLE_ENDIAN);
        at = 0;
        keyBytes = HEADER_BYTES - RECORD_HEADER_BYTES; // Makes next() advance to the first record.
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
     * Positions this reader at each record of the open segment in turn, and passes the hash of its key to the visitor.
     * The index slots of all records are first prefetched into the CPU cache.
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
        index.prefetch(hashes, count);
        for (int i = 0; i < count; i++) {
            positionAt(offsets[i]);
            visitor.accept(hashes[i]);
        }
    }

    /** Verifies the checksums of a segment's header and all of its records. */
    void verify(long segment, ByteBuffer stored) {
        open(segment, stored);
        while (next()) {
            // next() verifies each record.
        }
    }

    /** Like {@link #verify}, and returns the segment's last value of a key, or null. */
    public byte @Nullable [] verifyAndFind(long segment, ByteBuffer stored, byte[] wanted) {
        byte[] found = null;
        open(segment, stored);
        while (next()) {
            if (Arrays.equals(key, 0, keyBytes, wanted, 0, wanted.length) && !isRemoval()) {
                found = value();
            }
        }
        return found;
    }

    /** Advances to the next record and verifies it. Returns false after the last record. */
    boolean next() {
        int next = at + recordBytes();
        if (next == bytes.limit()) {
            return false;
        }
        positionAt(next);
        check();
        return true;
    }

    /** Positions this reader at the record with the given location, without verifying it; see {@link #check}. */
    void seek(long location, ByteBuffer stored) {
        number = segmentOf(location);
        bytes = stored.order(ByteOrder.LITTLE_ENDIAN);
        positionAt(offsetOf(location));
    }

    /** Verifies the current record's checksum, and throws if the record is corrupt. */
    void check() {
        int checksum = checksum(bytes, at + KEY_SIZE_AT, at + recordBytes(), crc);
        if (bytes.getInt(at) != checksum) {
            String keyDescription = StateLayout.describe(Arrays.copyOf(key, keyBytes));
            throw Corruption.found(
                    file, keyDescription + ", " + describe(), Corruption.checksums(bytes.getInt(at), checksum));
        }
    }

    private void positionAt(int from) {
        at = from;
        long end = (long) from + RECORD_HEADER_BYTES;
        if (end <= bytes.limit()) {
            keyBytes = bytes.getShort(from + KEY_SIZE_AT) & 0xffff;
            valueBytes = bytes.getInt(from + VALUE_SIZE_AT);
            end += (long) keyBytes + Math.max(0, valueBytes);
        }
        if (end > bytes.limit() || keyBytes < 1 || keyBytes > key.length || valueBytes < REMOVED) {
            throw Corruption.found(file, describe(), "it ends at " + end + " of " + bytes.limit());
        }
        bytes.get(from + RECORD_HEADER_BYTES, key, 0, keyBytes);
    }

    private String describe() {
        return "the record at " + at + " of segment " + number;
    }

    long location() {
        return location(number, at);
    }

    /** Returns the encoded size of the current record. */
    int recordBytes() {
        return RECORD_HEADER_BYTES + keyBytes + Math.max(0, valueBytes);
    }

    /** Returns a reused buffer whose first {@link #keyBytes} bytes are the current record's key. */
    byte[] key() {
        return key;
    }

    int keyBytes() {
        return keyBytes;
    }

    boolean isRemoval() {
        return valueBytes == REMOVED;
    }

    /** Returns a copy of the current record's value. */
    byte[] value() {
        return value(valueBytes);
    }

    /** Returns a copy of the current record's value, truncated to {@code bytesMax}. */
    byte[] value(int bytesMax) {
        byte[] value = new byte[Math.min(valueBytes, bytesMax)];
        bytes.get(at + RECORD_HEADER_BYTES + keyBytes, value);
        return value;
    }

    /** Appends the encoded current record, including its header, to {@code target}. */
    void copyTo(ByteBuffer target) {
        target.put(target.position(), bytes, at, recordBytes()).position(target.position() + recordBytes());
    }
}
