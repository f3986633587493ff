package io.balsa.storage.state;

import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where segments lie in LMDB's map, so that a record is read without a call of LMDB's. That is safe without a read
 * transaction, until the environment is closed: nobody writes to the pages of a segment before it is deleted, and no checkpoint
 * deletes one that the index still names. Owned by one thread.
 */
final class MappedSegments implements LongFunction<ByteBuffer> {
    private static final int COUNT_MIN = 64;

    private final LongFunction<ByteBuffer> lmdb;

    /** Each at the place that its number's last bits say. One that is deleted stays until another takes its place. */
    private @Nullable ByteBuffer[] buffers = new ByteBuffer[COUNT_MIN];

    private long[] numbers = new long[COUNT_MIN];

    /** @param lmdb the segment of a number, as {@link #kept} */
    MappedSegments(LongFunction<ByteBuffer> lmdb) {
        this.lmdb = lmdb;
    }

    /**
     * What outlives the transaction that has read a segment. LMDB gives pages of its own to every value of which two do not fit into
     * one; others move about with their neighbours.
     *
     * @param pageBytes of this environment
     */
    static ByteBuffer kept(ByteBuffer segment, int pageBytes) {
        return segment.remaining() >= pageBytes / 2
                ? segment.slice()
                : ByteBuffer.allocate(segment.remaining()).put(segment).flip();
    }

    @Override
    public ByteBuffer apply(long number) {
        int at = (int) number & (buffers.length - 1);
        ByteBuffer known = buffers[at];
        if (known != null && numbers[at] == number) {
            return known;
        }
        ByteBuffer segment = lmdb.apply(number);
        if (segment.isDirect()) {
            buffers[at] = segment;
            numbers[at] = number;
        }
        return segment;
    }

    /** Makes room for as many as there are. */
    void expect(long segments) {
        int length = buffers.length;
        while (length < segments) {
            length = Math.multiplyExact(length, 2);
        }
        if (length > buffers.length) {
            buffers = new ByteBuffer[length];
            numbers = new long[length];
        }
    }
}
