package io.balsa.storage.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stores the keys and values of a {@link MemTable} in large, reusable arrays. As separate objects, they would live just
 * long enough for the garbage collector to copy and promote them, which causes long young collections and frequent full
 * ones.
 *
 * <p>A record consists of the key's length, the value's length, the value's capacity, the key and the value. Its
 * address is the number of its array and its offset there. One thread writes; while it does not, any thread may read.
 */
final class RecordArena {
    private static final int CHUNK_BYTES = 256 << 10;

    /** A record larger than this gets its own array, which limits the space wasted at the end of a shared array. */
    private static final int SHARED_BYTES_MAX = CHUNK_BYTES / 4;

    /**
     * Records up to this size are packed into blocks of their own. Those of write sessions change with every write, and
     * would each cost a cache miss if they were spread among the values.
     */
    private static final int SMALL_BYTES_MAX = 128;

    private static final int SMALL_BLOCK_BYTES = 16 << 10;

    private static final int VALUE_LENGTH_AT = 4;
    private static final int CAPACITY_AT = 8;
    private static final int KEY_AT = 12;
    private static final int REMOVED_LENGTH = -1;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final List<byte[]> arrays = new ArrayList<>();
    private final ArrayDeque<byte[]> spareChunks = new ArrayDeque<>();
    private long chunkAddress;
    private int chunkEnd = CHUNK_BYTES;
    private long smallBlockAddress;
    private int smallBlockEnd = SMALL_BLOCK_BYTES;

    /** Appends a record with space for a value of {@code capacity} bytes, and returns its address. */
    long add(byte[] key, byte[] value, int capacity) {
        int bytes = KEY_AT + key.length + capacity;
        long address = bytes <= SMALL_BYTES_MAX ? allocateSmall(bytes) : allocate(bytes);
        byte[] array = arrayOf(address);
        int at = (int) address;
        INTS.set(array, at, key.length);
        INTS.set(array, at + CAPACITY_AT, capacity);
        System.arraycopy(key, 0, array, at + KEY_AT, key.length);
        setValue(address, value);
        return address;
    }

    private long allocateSmall(int bytes) {
        if (smallBlockEnd + bytes > SMALL_BLOCK_BYTES) {
            smallBlockAddress = allocate(SMALL_BLOCK_BYTES);
            smallBlockEnd = 0;
        }
        long address = smallBlockAddress + smallBlockEnd;
        smallBlockEnd += bytes;
        return address;
    }

    private long allocate(int bytes) {
        if (bytes > SHARED_BYTES_MAX) {
            return register(new byte[bytes]);
        }
        if (chunkEnd + bytes > CHUNK_BYTES) {
            chunkAddress = register(spareChunks.isEmpty() ? new byte[CHUNK_BYTES] : spareChunks.pop());
            chunkEnd = 0;
        }
        long address = chunkAddress + chunkEnd;
        chunkEnd += bytes;
        return address;
    }

    private long register(byte[] array) {
        arrays.add(array);
        return (long) (arrays.size() - 1) << Integer.SIZE;
    }

    private byte[] arrayOf(long address) {
        return arrays.get((int) (address >>> Integer.SIZE));
    }

    private int field(long address, int at) {
        return (int) INTS.get(arrayOf(address), (int) address + at);
    }

    private int valueOffset(long address) {
        return (int) address + KEY_AT + field(address, 0);
    }

    int capacity(long address) {
        return field(address, CAPACITY_AT);
    }

    /** Overwrites the value with one that fits the {@link #capacity}, or with {@link MemTable#REMOVED}. */
    void setValue(long address, byte[] value) {
        byte[] array = arrayOf(address);
        INTS.set(array, (int) address + VALUE_LENGTH_AT, value == MemTable.REMOVED ? REMOVED_LENGTH : value.length);
        System.arraycopy(value, 0, array, valueOffset(address), value.length);
    }

    boolean hasKey(long address, byte[] key) {
        return Arrays.equals(arrayOf(address), (int) address + KEY_AT, valueOffset(address), key, 0, key.length);
    }

    int compareKey(long address, byte[] key) {
        return Arrays.compareUnsigned(
                arrayOf(address), (int) address + KEY_AT, valueOffset(address), key, 0, key.length);
    }

    byte[] key(long address) {
        return Arrays.copyOfRange(arrayOf(address), (int) address + KEY_AT, valueOffset(address));
    }

    boolean isRemoval(long address) {
        return field(address, VALUE_LENGTH_AT) == REMOVED_LENGTH;
    }

    /** Returns a copy of at most {@code bytesMax} of the value, or {@link MemTable#REMOVED}. */
    byte[] value(long address, int bytesMax) {
        int length = field(address, VALUE_LENGTH_AT);
        if (length == REMOVED_LENGTH) {
            return MemTable.REMOVED;
        }
        int from = valueOffset(address);
        return Arrays.copyOfRange(arrayOf(address), from, from + Math.min(length, bytesMax));
    }

    /** Returns the value without copying it. The record must not be a removal. */
    ByteBuffer valueView(long address) {
        return ByteBuffer.wrap(arrayOf(address), valueOffset(address), field(address, VALUE_LENGTH_AT));
    }

    /**
     * Removes all records, but keeps some arrays for reuse. It keeps at most twice the number that were in use, so that
     * memory use shrinks when the load drops.
     */
    void clear(long keptBytesMax) {
        int used = 0;
        for (byte[] array : arrays) {
            if (array.length == CHUNK_BYTES) {
                spareChunks.push(array);
                used++;
            }
        }
        while (spareChunks.size() > Math.max(1, Math.min(2L * used, keptBytesMax / CHUNK_BYTES))) {
            spareChunks.removeLast();
        }
        arrays.clear();
        smallBlockEnd = SMALL_BLOCK_BYTES;
        chunkEnd = CHUNK_BYTES;
    }

    long heapBytes() {
        return arrays.stream().mapToLong(array -> array.length).sum() + (long) spareChunks.size() * CHUNK_BYTES;
    }
}
