package io.balsa.storage.state;

import java.util.Arrays;
import java.util.Iterator;

/** Iterates over all or part of a {@link MemTable}. */
final class TableEntries implements Entries {
    private final Iterator<MemTable.Change> iterator;
    private byte[] key = MemTable.REMOVED;
    private byte[] value = MemTable.REMOVED;

    TableEntries(Iterator<MemTable.Change> iterator) {
        this.iterator = iterator;
    }

    @Override
    public boolean next() {
        if (!iterator.hasNext()) {
            return false;
        }
        MemTable.Change current = iterator.next();
        key = current.key();
        value = current.value();
        return true;
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public boolean isRemoval() {
        return value == MemTable.REMOVED;
    }

    @Override
    public byte[] value(int bytesMax) {
        return Arrays.copyOf(value, Math.min(value.length, bytesMax));
    }
}
