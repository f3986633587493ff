package io.balsa.storage.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a state as a stream of records, and splits it into snapshot chunks. A record may span chunks. Numbers are
 * big-endian.
 *
 * <pre>
 * chunk
 *   0             4             12
 *   +-------------+-------------+--------------------+
 *   | CRC32C      | offset      | part of the stream |
 *   +-------------+-------------+--------------------+
 *   CRC32C: covers the previous chunk's checksum (0 for the first chunk), the offset and the part.
 *   offset: the position of this part in the stream.
 *
 * stream
 *   +---------+-------+--------+--------+ … +--------+-----------+
 *   | version | index | record | record |   | 0  (2) | records   |
 *   +---------+-------+--------+--------+ … +--------+-----------+
 *     1         8                             end       8
 *
 * record (in key order)
 *   +------------+--------------+-----+-------+
 *   | key's size | value's size | key | value |
 *   +------------+--------------+-----+-------+
 *     2            4
 * </pre>
 *
 * <p>The checksums are chained, so a missing or duplicate chunk, or one from another snapshot, is detected. A snapshot
 * without the end marker is incomplete. Not thread-safe.
 */
public final class SnapshotEncoder {
    static final byte VERSION = 2;
    static final int CHUNK_HEADER_BYTES = 12;
    static final int STREAM_HEADER_BYTES = 9;
    static final int RECORD_HEADER_BYTES = 6;

    /** Iterates over the records of an unchanging state. */
    public interface Source {
        /** Returns the next record's key, which is never empty, or null after the last record. */
        byte @Nullable [] nextKey();

        /** The value of the key that {@link #nextKey} returned last. */
        byte[] value();

        /** Returns whether the current chunk should end although it is not full. */
        default boolean endsChunk() {
            return false;
        }
    }

    private final Source source;
    private final int partBytesMax;
    private byte[] unsent;
    private int unsentFrom;
    private int previousChecksum;
    private long offset;
    private long records;
    private boolean ended;

    /**
     * Creates an encoder.
     *
     * @param index the index of the last entry that the state has applied
     * @param chunkBytesMax the maximum size of a chunk, including its header
     */
    public SnapshotEncoder(Source source, long index, int chunkBytesMax) {
        this.source = source;
        this.partBytesMax = chunkBytesMax - CHUNK_HEADER_BYTES;
        this.unsent = ByteBuffer.allocate(STREAM_HEADER_BYTES)
                .put(VERSION)
                .putLong(index)
                .array();
    }

    /** Whether the last chunk has been returned. */
    public boolean done() {
        return ended && unsentFrom == unsent.length;
    }

    /** Returns the next chunk. Must not be called once {@link #done} returns true. */
    public ByteBuffer next() {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_HEADER_BYTES + partBytesMax);
        chunk.putInt(0).putLong(offset);
        while (chunk.hasRemaining() && !done() && !source.endsChunk()) {
            if (unsentFrom == unsent.length) {
                readRecord(chunk);
            } else {
                int count = Math.min(chunk.remaining(), unsent.length - unsentFrom);
                chunk.put(unsent, unsentFrom, count);
                unsentFrom += count;
            }
        }
        offset += chunk.position() - CHUNK_HEADER_BYTES;
        chunk.flip();
        previousChecksum = checksum(previousChecksum, chunk);
        return chunk.putInt(0, previousChecksum).asReadOnlyBuffer();
    }

    /** Writes the next record to the chunk if it fits, and otherwise to {@link #unsent}. */
    private void readRecord(ByteBuffer chunk) {
        byte[] key = source.nextKey();
        if (key == null) {
            unsentFrom = 0;
            unsent =
                    ByteBuffer.allocate(10).putShort((short) 0).putLong(records).array();
            ended = true;
            return;
        }
        byte[] value = source.value();
        int bytes = RECORD_HEADER_BYTES + key.length + value.length;
        ByteBuffer target = chunk;
        if (bytes > chunk.remaining()) {
            unsent = new byte[bytes];
            unsentFrom = 0;
            target = ByteBuffer.wrap(unsent);
        }
        target.putShort((short) key.length).putInt(value.length).put(key).put(value);
        records++;
    }

    /** Computes the CRC32C of the previous chunk's checksum and this chunk, excluding its own checksum field. */
    static int checksum(int previous, ByteBuffer chunk) {
        CRC32C crc = new CRC32C();
        for (int shift = 24; shift >= 0; shift -= 8) {
            crc.update(previous >>> shift);
        }
        crc.update(chunk.duplicate().position(Integer.BYTES));
        return (int) crc.getValue();
    }
}
