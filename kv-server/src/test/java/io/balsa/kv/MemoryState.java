package io.balsa.kv;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link State} that simulates durability: {@link #checkpoint} saves a copy, and {@link #crash} returns
 * it. Not thread-safe.
 */
public final class MemoryState implements State {
    private final NavigableMap<byte[], byte[]> map;
    private long lastApplied;
    private boolean changedSinceApplied;
    private NavigableMap<byte[], byte[]> durableMap;
    private long durableIndex;

    public MemoryState() {
        this(newMap(), 0, newMap(), 0);
    }

    private MemoryState(
            NavigableMap<byte[], byte[]> map,
            long lastApplied,
            NavigableMap<byte[], byte[]> durableMap,
            long durableIndex) {
        this.map = map;
        this.lastApplied = lastApplied;
        this.durableMap = durableMap;
        this.durableIndex = durableIndex;
    }

    private static NavigableMap<byte[], byte[]> newMap() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    /** Returns an independent copy, including the last checkpoint. */
    public MemoryState copy() {
        // The durable map is never changed, only replaced, so it may be shared.
        return new MemoryState(new TreeMap<>(map), lastApplied, durableMap, durableIndex);
    }

    /** Returns a checkpointed state with these records and this applied index. */
    public static MemoryState holding(NavigableMap<byte[], byte[]> records, long index) {
        return new MemoryState(new TreeMap<>(records), index, new TreeMap<>(records), index);
    }

    /** Makes the applied state durable. Throws {@link AssertionError} if an entry is partly applied. */
    public void checkpoint() {
        if (changedSinceApplied) {
            throw new AssertionError("a checkpoint between a change and applied()");
        }
        durableMap = new TreeMap<>(map);
        durableIndex = lastApplied;
    }

    /** Returns the state that a restart would load from the last checkpoint, without changing this one. */
    public MemoryState crash() {
        return new MemoryState(new TreeMap<>(durableMap), durableIndex, durableMap, durableIndex);
    }

    /** Returns a corrupt state that combines the last checkpoint's records with the current applied index. */
    public MemoryState crashWithIndexAhead() {
        return new MemoryState(new TreeMap<>(durableMap), lastApplied, durableMap, lastApplied);
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    /** Returns the number of records in all tables. */
    public int size() {
        return map.size();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return map.get(key);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        if (key.length == 0 || key.length > KEY_BYTES_MAX) {
            throw new AssertionError("a record's key has 1 to " + KEY_BYTES_MAX + " bytes, not " + key.length);
        }
        changedSinceApplied = true;
        map.put(key, value);
    }

    @Override
    public void remove(byte[] key) {
        changedSinceApplied = true;
        map.remove(key);
    }

    @Override
    public void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor) {
        NavigableMap<byte[], byte[]> range =
                end == null ? map.tailMap(start, true) : map.subMap(start, true, end, false);
        for (var entry : (reverse ? range.descendingMap() : range).entrySet()) {
            if (!visitor.visit(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    @Override
    public void applied(long index) {
        if (index < lastApplied) {
            throw new AssertionError("applied went back from " + lastApplied + " to " + index);
        }
        lastApplied = index;
        changedSinceApplied = false;
    }

    @Override
    public long lastApplied() {
        return lastApplied;
    }
}
