package io.balsa.storage.state;

import io.balsa.base.platform.NativeMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The off-heap memory that both memtables share for their {@link BufferedValues}. It is allocated on demand, in slabs,
 * and freed explicitly: the garbage collector might not free it for hours. Used only by the state's thread.
 */
final class WriteBuffer {
    /** Smaller values stay on the heap. Their throughput is not limited by disk bandwidth. */
    static final int VALUE_BYTES_MIN = 2 << 10;

    static final int SLAB_BYTES = 256 << 10;

    private final long bytesMax;
    private final ArrayDeque<ByteBuffer> spareSlabs = new ArrayDeque<>();
    private long allocatedBytes;

    WriteBuffer(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns a slab with undefined contents, or null if the buffer is exhausted. */
    @Nullable
    ByteBuffer take() {
        if (!spareSlabs.isEmpty()) {
            return spareSlabs.pop();
        }
        if (isExhausted()) {
            return null;
        }
        allocatedBytes += SLAB_BYTES;
        return NativeMemory.allocate(SLAB_BYTES);
    }

    boolean isExhausted() {
        return spareSlabs.isEmpty() && allocatedBytes + SLAB_BYTES > bytesMax;
    }

    /** Takes back a slab, which no thread may access afterwards. */
    void giveBack(ByteBuffer slab) {
        spareSlabs.push(slab);
    }

    /** Frees the unused slabs beyond {@code keptBytesMax}. */
    void trim(long keptBytesMax) {
        while ((long) spareSlabs.size() * SLAB_BYTES > keptBytesMax) {
            NativeMemory.free(spareSlabs.pop());
            allocatedBytes -= SLAB_BYTES;
        }
    }

    long allocatedBytes() {
        return allocatedBytes;
    }
}
