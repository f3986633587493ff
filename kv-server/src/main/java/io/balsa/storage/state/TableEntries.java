package io.balsa.storage.state;

import java.util.Iterator;
import java.util.Map;

/** Iterates over all or part of a {@link MemTable}. */
final class TableEntries implements Entries {
    private final MemTable table;
    private final Iterator<Map.Entry<byte[], Integer>> changes;
    private byte[] key = MemTable.REMOVED;
    private int change;

    TableEntries(MemTable table, Iterator<Map.Entry<byte[], Integer>> changes) {
        this.table = table;
        this.changes = changes;
    }

    @Override
    public boolean next() {
        if (!changes.hasNext()) {
            return false;
        }
        Map.Entry<byte[], Integer> current = changes.next();
        key = current.getKey();
        change = current.getValue();
        return true;
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public boolean isRemoval() {
        return table.isRemoval(change);
    }

    @Override
    public byte[] value(int bytesMax) {
        return table.value(change, bytesMax);
    }
}
