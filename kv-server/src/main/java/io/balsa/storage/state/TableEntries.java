package io.balsa.storage.state;

/** Iterates over all or part of a {@link MemTable}. */
final class TableEntries implements Entries {
    private final MemTable table;
    private final SortedChanges.Range changes;
    private final boolean reverse;
    private byte[] key = MemTable.REMOVED;
    private int change;

    TableEntries(MemTable table, SortedChanges.Range changes, boolean reverse) {
        this.table = table;
        this.changes = changes;
        this.reverse = reverse;
    }

    @Override
    public boolean next() {
        if (changes.isEmpty()) {
            return false;
        }
        change = reverse ? changes.takeLast() : changes.takeFirst();
        key = table.key(change);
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
