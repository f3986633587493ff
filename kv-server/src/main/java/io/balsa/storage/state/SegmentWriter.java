package io.balsa.storage.state;

import io.balsa.storage.lmdb.Environments;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.lmdbjava.Dbi;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/** Puts records into new segments, in one transaction. Owned by one thread. */
final class SegmentWriter {
    private final Dbi<ByteBuffer> dbi;
    private final StateLayout tables;
    private final Txn<ByteBuffer> txn;
    private final ByteBuffer usual;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer segment;
    private long number;
    private long bytes;

    /**
     * Begins with segment {@code number}.
     *
     * @param buffer for one segment; see {@link #newBuffer}
     */
    SegmentWriter(Dbi<ByteBuffer> dbi, StateLayout tables, Txn<ByteBuffer> txn, long number, ByteBuffer buffer) {
        this.dbi = dbi;
        this.tables = tables;
        this.txn = txn;
        this.number = number;
        this.usual = buffer;
        this.segment = begun(buffer);
    }

    /** A segment and what LMDB puts before it fill whole pages. */
    static ByteBuffer newBuffer() {
        return buffer(Segment.BYTES_MAX - Environments.PAGE_HEADER_BYTES);
    }

    private static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ByteBuffer begun(ByteBuffer buffer) {
        return buffer.clear().position(Segment.HEADER_BYTES);
    }

    /** Appends a record, or that the key is gone if the value is {@link MemTable#REMOVED}; returns its place. */
    long put(byte[] key, byte[] value) {
        return put(key, ByteBuffer.wrap(value), value == MemTable.REMOVED);
    }

    /** Appends a record with the remaining bytes of {@code value}; returns its place. */
    long put(byte[] key, ByteBuffer value) {
        return put(key, value, false);
    }

    private long put(byte[] key, ByteBuffer value, boolean isRemoval) {
        makeRoom(Segment.sizeOf(key, value.remaining()));
        int at = segment.position();
        Segment.write(segment, key, value, isRemoval, crc);
        return Segment.place(number, at);
    }

    /** Appends the record that another segment stands at, as it is; returns its new place. */
    long copy(Segment from) {
        makeRoom(from.recordBytes());
        int at = segment.position();
        segment.put(from.record());
        return Segment.place(number, at);
    }

    private void makeRoom(int recordBytes) {
        if (segment.remaining() < recordBytes) {
            end();
            int needed = Segment.HEADER_BYTES + recordBytes;
            segment = begun(needed > usual.capacity() ? buffer(needed) : usual);
        }
        bytes += segment.position() == Segment.HEADER_BYTES ? Segment.HEADER_BYTES + recordBytes : recordBytes;
    }

    /** Writes the last segment; nothing may follow. */
    void end() {
        if (segment.position() > Segment.HEADER_BYTES) {
            segment.flip();
            Segment.writeHeader(segment, number, crc);
            dbi.put(txn, tables.segmentKey(number), segment, PutFlags.MDB_APPEND);
            number++;
        }
    }

    /** The number of the next segment. */
    long number() {
        return number;
    }

    /** What was appended takes so much. */
    long bytes() {
        return bytes;
    }
}
