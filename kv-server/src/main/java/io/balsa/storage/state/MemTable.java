package io.balsa.storage.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The changes since the last checkpoint: a value or {@link #REMOVED} for each key. One thread modifies the table and
 * runs range queries. Once passed to the checkpointer it is immutable, so both threads may read it. The keys are sorted
 * only on the first range query, because most tables never get one.
 *
 * <p>Changes are numbered from 0, in the order in which their keys were first changed. There is no object per change:
 * the records are in a {@link RecordArena}, and a hash table with linear probing maps keys to change numbers. If a
 * large value is <em>buffered</em>, its record holds only a handle into {@link BufferedValues}.
 */
final class MemTable {
    /** The sentinel value of a removed key. It is distinguished from an empty value by identity. */
    static final byte[] REMOVED = new byte[0];

    /** An upper bound on the size of a record's header and of its entries in the hash table and in the key order. */
    private static final int OVERHEAD_BYTES = 96;

    private static final int CHANGES_MIN = 64;
    private static final int NONE = -1;

    private final KeyHash keyHash = new KeyHash();
    private final RecordArena records = new RecordArena();
    private final BitSet stored = new BitSet();
    private final BitSet buffered = new BitSet();
    private final BufferedValues bufferedValues;

    // Each change's address in the arena and its key's hash, indexed by change number.
    private long[] addresses = new long[CHANGES_MIN];
    private int[] hashes = new int[CHANGES_MIN];

    /** The hash table. Each slot holds a change number plus 1, or 0 if it is empty. At least half are empty. */
    private int[] slots = new int[2 * CHANGES_MIN];

    // Caches the last two lookups by key identity, because a read is usually followed by a write of the same key.
    private byte[] recentKey = REMOVED;
    private byte[] earlierKey = REMOVED;
    private int recent = NONE;
    private int earlier = NONE;

    private @Nullable SortedChanges sorted;
    private int size;
    private long bytes;

    /** How much larger the buffered values are than the values of earlier checkpoints that they replace. */
    private long growthBytes;

    /** Creates a table that buffers no values. */
    MemTable() {
        this(new WriteBuffer(0));
    }

    MemTable(WriteBuffer buffer) {
        this.bufferedValues = new BufferedValues(buffer);
    }

    boolean contains(byte[] key) {
        return find(key) != NONE;
    }

    /** Returns a copy of the key's value, {@link #REMOVED} if it was removed, or null if it is not in this table. */
    byte @Nullable [] get(byte[] key) {
        int change = find(key);
        return change == NONE ? null : value(change, Integer.MAX_VALUE);
    }

    private int find(byte[] key) {
        if (key == recentKey) {
            return recent;
        }
        if (key == earlierKey) {
            return earlier;
        }
        earlierKey = recentKey;
        earlier = recent;
        recentKey = key;
        recent = size == 0 ? NONE : search(key);
        return recent;
    }

    private int search(byte[] key) {
        int hash = (int) keyHash.of(key, key.length);
        int mask = slots.length - 1;
        for (int slot = hash & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
            int change = slots[slot] - 1;
            if (hashes[change] == hash && records.hasKey(addresses[change], key)) {
                return change;
            }
        }
        return NONE;
    }

    /** @param isStored whether the key is known to exist on disk; see {@link #wasStored} */
    void put(byte[] key, byte[] value, boolean isStored) {
        int change = find(key);
        if (change == NONE) {
            add(key, value, isStored);
        } else if (buffered.get(change)) {
            replaceBuffered(change, key, value);
        } else {
            replace(change, key, value);
        }
    }

    /**
     * Adds a key that is not in this table, and keeps its value in the write buffer unless that is exhausted. Later
     * values of the key are buffered too.
     *
     * @param replacedBytes the size of the key's record in earlier checkpoints; see {@link #recordBytes}
     */
    void putBuffered(byte[] key, byte[] value, boolean isStored, long replacedBytes) {
        long handle = bufferedValues.add(value);
        if (handle == BufferedValues.NONE) {
            add(key, value, isStored);
        } else {
            buffered.set(size);
            add(key, encode(handle), isStored);
            growthBytes += recordBytes(key, value.length) - replacedBytes;
        }
    }

    private void replaceBuffered(int change, byte[] key, byte[] value) {
        long old = handle(change);
        bufferedValues.remove(old);
        growthBytes -= BufferedValues.length(old);
        long handle = value.length == 0 ? BufferedValues.NONE : bufferedValues.add(value);
        if (handle == BufferedValues.NONE) {
            buffered.clear(change);
            replace(change, key, value);
        } else {
            records.setValue(addresses[change], encode(handle));
            growthBytes += value.length;
        }
    }

    private static byte[] encode(long handle) {
        return ByteBuffer.allocate(Long.BYTES).putLong(handle).array();
    }

    private long handle(int change) {
        return records.valueView(addresses[change]).getLong();
    }

    private void replace(int change, byte[] key, byte[] value) {
        if (value.length <= records.capacity(addresses[change])) {
            records.setValue(addresses[change], value);
        } else {
            // The old record's space is not reused. Spare capacity keeps a slowly growing value from filling the table.
            addresses[change] = addRecord(key, value, value.length + value.length / 4);
        }
    }

    private long addRecord(byte[] key, byte[] value, int capacity) {
        bytes += key.length + capacity + OVERHEAD_BYTES;
        return records.add(key, value, capacity);
    }

    private void add(byte[] key, byte[] value, boolean isStored) {
        if (size == addresses.length) {
            resize(2 * size);
        }
        int change = size++;
        addresses[change] = addRecord(key, value, value.length);
        hashes[change] = (int) keyHash.of(key, key.length);
        stored.set(change, isStored);
        index(change);
        recentKey = key;
        recent = change;
        // Invalidate the cached result of an earlier lookup, which may say that the new key is absent.
        earlierKey = REMOVED;
        earlier = NONE;
        if (sorted != null) {
            sorted.add(change, key);
        }
    }

    private void index(int change) {
        int mask = slots.length - 1;
        int slot = hashes[change] & mask;
        while (slots[slot] != 0) {
            slot = (slot + 1) & mask;
        }
        slots[slot] = change + 1;
    }

    private void resize(int changes) {
        addresses = Arrays.copyOf(addresses, changes);
        hashes = Arrays.copyOf(hashes, changes);
        slots = new int[2 * changes];
        for (int change = 0; change < size; change++) {
            index(change);
        }
    }

    int size() {
        return size;
    }

    byte[] key(int change) {
        return records.key(addresses[change]);
    }

    boolean isRemoval(int change) {
        return records.isRemoval(addresses[change]);
    }

    /** Returns a copy of at most {@code bytesMax} of a change's value, or {@link #REMOVED}. */
    byte[] value(int change, int bytesMax) {
        return buffered.get(change)
                ? bufferedValues.get(handle(change), bytesMax)
                : records.value(addresses[change], bytesMax);
    }

    /** Returns a change's value, if possible without copying it, valid until this table changes. It must not be a removal. */
    ByteBuffer valueView(int change) {
        return buffered.get(change)
                ? ByteBuffer.wrap(value(change, Integer.MAX_VALUE))
                : records.valueView(addresses[change]);
    }

    /** Returns the size that a key of this table will count for once it is on disk, or 0 if it was removed. */
    long recordBytes(byte[] key) {
        int change = find(key);
        if (buffered.get(change)) {
            return recordBytes(key, BufferedValues.length(handle(change)));
        }
        return isRemoval(change) ? 0 : recordBytes(key, valueView(change).remaining());
    }

    private static long recordBytes(byte[] key, int valueBytes) {
        return KeyIndex.rounded(Segment.sizeOf(key, valueBytes));
    }

    /** Returns true if the change's key is known to exist on disk already, and false if it may or may not exist. */
    boolean wasStored(int change) {
        return stored.get(change);
    }

    /** Returns the changes in a key range, in ascending or descending key order. */
    Entries range(byte[] start, byte @Nullable [] end, boolean reverse) {
        return new TableEntries(this, sorted().range(start, end), reverse);
    }

    private SortedChanges sorted() {
        SortedChanges present = sorted;
        if (present == null) {
            present = new SortedChanges((change, key) -> records.compareKey(addresses[change], key));
            for (int change = 0; change < size; change++) {
                present.add(change, key(change));
            }
            sorted = present;
        }
        return present;
    }

    /** Empties the table for reuse, and retains at most about {@code keptBytesMax} of its memory. */
    void clear(long keptBytesMax) {
        long expected = Math.max(CHANGES_MIN, Math.min(size, keptBytesMax / OVERHEAD_BYTES));
        size = 0;
        if (addresses.length > 4 * expected) {
            resize(2 * Integer.highestOneBit((int) expected));
        } else {
            Arrays.fill(slots, 0);
        }
        records.clear(keptBytesMax);
        bufferedValues.clear(keptBytesMax);
        buffered.clear();
        growthBytes = 0;
        recentKey = REMOVED;
        earlierKey = REMOVED;
        recent = NONE;
        earlier = NONE;
        sorted = null;
        bytes = 0;
    }

    /** Returns the approximate memory usage of the changes. */
    long bytes() {
        return bytes + bufferedValues.heldBytes();
    }

    /** Returns an upper bound on both the table's heap usage and the amount by which its checkpoint grows the live data. */
    long addedBytes() {
        return bytes + Math.max(0, growthBytes);
    }

    BufferedValues bufferedValues() {
        return bufferedValues;
    }
}
