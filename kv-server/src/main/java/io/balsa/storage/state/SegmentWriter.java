package io.balsa.storage.state;

import io.balsa.base.platform.NativeMemory;
import io.balsa.storage.lmdb.Environments;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/** Appends records to new segments within one transaction. Not thread-safe. */
final class SegmentWriter {
    private final Dbi<ByteBuffer> dbi;
    private final StateLayout layout;
    private final Txn<ByteBuffer> txn;
    private final ByteBuffer defaultBuffer;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer segment;
    private long number;
    private long bytes;

    /**
     * @param number the number of the first new segment
     * @param buffer a reusable buffer from {@link #newBuffer}
     */
    SegmentWriter(Dbi<ByteBuffer> dbi, StateLayout layout, Txn<ByteBuffer> txn, long number, ByteBuffer buffer) {
        this.dbi = dbi;
        this.layout = layout;
        this.txn = txn;
        this.number = number;
        this.defaultBuffer = buffer;
        this.segment = reset(buffer);
    }

    /** Allocates a segment buffer, sized so that a full segment and LMDB's page header fill whole pages. */
    static ByteBuffer newBuffer() {
        return buffer(Segment.BYTES_MAX - Environments.PAGE_HEADER_BYTES);
    }

    private static ByteBuffer buffer(int bytes) {
        return NativeMemory.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ByteBuffer reset(ByteBuffer buffer) {
        return buffer.clear().position(Segment.HEADER_BYTES);
    }

    /** Appends a record with the remaining bytes of {@code value}, or a removal if it is null. Returns its location. */
    long put(byte[] key, @Nullable ByteBuffer value) {
        ensureCapacity(Segment.sizeOf(key, value == null ? 0 : value.remaining()));
        int at = segment.position();
        Segment.write(segment, key, value, crc);
        return Segment.location(number, at);
    }

    /** Appends an unchanged copy of the current record of {@code from}, and returns the copy's location. */
    long copy(Segment from) {
        ensureCapacity(from.recordBytes());
        int at = segment.position();
        from.copyTo(segment);
        return Segment.location(number, at);
    }

    private void ensureCapacity(int recordBytes) {
        if (segment.remaining() < recordBytes) {
            end();
            int needed = Segment.HEADER_BYTES + recordBytes;
            segment = reset(needed > defaultBuffer.capacity() ? buffer(needed) : defaultBuffer);
        }
        bytes += segment.position() == Segment.HEADER_BYTES ? Segment.HEADER_BYTES + recordBytes : recordBytes;
    }

    /** Writes the current segment to LMDB unless it is empty. The caller must not append more records afterwards. */
    void end() {
        if (segment.position() > Segment.HEADER_BYTES) {
            segment.flip();
            Segment.writeHeader(segment, number, crc);
            try {
                dbi.put(txn, layout.segmentKey(number), segment, PutFlags.MDB_APPEND);
            } finally {
                if (segment.capacity() > defaultBuffer.capacity()) {
                    NativeMemory.free(segment);
                }
                segment = reset(defaultBuffer);
            }
            number++;
        }
    }

    long number() {
        return number;
    }

    /** Returns the total size of the appended records and their segment headers. */
    long bytes() {
        return bytes;
    }
}
