package io.balsa.storage.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the large values of one {@link MemTable} in the {@link WriteBuffer}. A value is a linked list of small blocks,
 * so the memory of an overwritten value can be reused for values of any size, without fragmentation.
 *
 * <p>A block starts with the number of the next one. A value's <em>handle</em> consists of the number of its first
 * block and its length. One thread writes; while it does not, any thread may read.
 */
final class BufferedValues {
    /** The handle that {@link #add} returns if the buffer is exhausted. */
    static final long NONE = -1;

    private static final int BLOCK_BYTES = 512;
    private static final int DATA_BYTES = BLOCK_BYTES - Integer.BYTES;
    private static final int BLOCKS_PER_SLAB = WriteBuffer.SLAB_BYTES / BLOCK_BYTES;

    private final WriteBuffer buffer;
    private final List<ByteBuffer> slabs = new ArrayList<>();

    // The free blocks are a linked list too. Its length, not a link, marks its end.
    private int firstFree;
    private int freeBlocks;

    private long heldBytes;
    private long absorbedBytes;

    BufferedValues(WriteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Stores a value that is not empty, and returns its handle or {@link #NONE}. */
    long add(byte[] value) {
        int blocks = blocksFor(value.length);
        while (freeBlocks < blocks) {
            ByteBuffer slab = buffer.take();
            if (slab == null) {
                return NONE;
            }
            addSlab(slab);
        }
        long handle = (long) firstFree << Integer.SIZE | value.length;
        for (int at = 0; at < value.length; at += DATA_BYTES) {
            slabOf(firstFree).put(dataOffset(firstFree), value, at, Math.min(DATA_BYTES, value.length - at));
            firstFree = next(firstFree);
        }
        freeBlocks -= blocks;
        heldBytes += value.length;
        return handle;
    }

    private void addSlab(ByteBuffer slab) {
        int first = slabs.size() * BLOCKS_PER_SLAB;
        int last = first + BLOCKS_PER_SLAB - 1;
        slabs.add(slab);
        for (int block = first; block < last; block++) {
            link(block, block + 1);
        }
        free(first, last, BLOCKS_PER_SLAB);
    }

    /** Makes the memory of an overwritten or removed value reusable. */
    void remove(long handle) {
        int blocks = blocksFor(length(handle));
        int last = firstBlock(handle);
        for (int i = 1; i < blocks; i++) {
            last = next(last);
        }
        free(firstBlock(handle), last, blocks);
        heldBytes -= length(handle);
        absorbedBytes += length(handle);
    }

    private void free(int first, int last, int blocks) {
        link(last, firstFree);
        firstFree = first;
        freeBlocks += blocks;
    }

    /** Returns a copy of at most {@code bytesMax} of a value. */
    byte[] get(long handle, int bytesMax) {
        byte[] value = new byte[Math.min(length(handle), bytesMax)];
        int block = firstBlock(handle);
        for (int at = 0; at < value.length; at += DATA_BYTES) {
            slabOf(block).get(dataOffset(block), value, at, Math.min(DATA_BYTES, value.length - at));
            block = next(block);
        }
        return value;
    }

    static int length(long handle) {
        return (int) handle;
    }

    private static int firstBlock(long handle) {
        return (int) (handle >>> Integer.SIZE);
    }

    private static int blocksFor(int bytes) {
        return (bytes + DATA_BYTES - 1) / DATA_BYTES;
    }

    private ByteBuffer slabOf(int block) {
        return slabs.get(block / BLOCKS_PER_SLAB);
    }

    private static int offset(int block) {
        return block % BLOCKS_PER_SLAB * BLOCK_BYTES;
    }

    private static int dataOffset(int block) {
        return offset(block) + Integer.BYTES;
    }

    private int next(int block) {
        return slabOf(block).getInt(offset(block));
    }

    private void link(int block, int next) {
        slabOf(block).putInt(offset(block), next);
    }

    /** Removes all values. Of the memory that was in use, the buffer keeps at most {@code keptBytesMax} for reuse. */
    void clear(long keptBytesMax) {
        slabs.forEach(buffer::giveBack);
        buffer.trim(Math.min(memoryBytes(), keptBytesMax));
        slabs.clear();
        freeBlocks = 0;
        heldBytes = 0;
        absorbedBytes = 0;
    }

    /** Returns the size of the current values. */
    long heldBytes() {
        return heldBytes;
    }

    /** Returns the size of the values that were overwritten or removed, and therefore never reach the state's file. */
    long absorbedBytes() {
        return absorbedBytes;
    }

    /** Returns how much of the write buffer this table occupies. */
    long memoryBytes() {
        return (long) slabs.size() * WriteBuffer.SLAB_BYTES;
    }
}
