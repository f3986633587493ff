package io.balsa.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Checks that no path through a transaction gives a key two versions. Deletes may overlap each other. */
final class TxnWrites {
    private final NavigableSet<Key> updated = new TreeSet<>();
    private final List<KeyRange> deleted = new ArrayList<>();

    private TxnWrites() {}

    /** Throws {@link DuplicateKeyException} if two operations of a branch conflict. */
    static void check(List<TxnOperation> branch) {
        if (branch.size() > 1) {
            TxnWrites earlier = new TxnWrites();
            for (TxnOperation operation : branch) {
                TxnWrites next = new TxnWrites();
                next.add(operation);
                earlier.checkAgainst(next);
                next.checkAgainst(earlier);
                earlier.add(operation);
            }
        }
    }

    /** The two branches of a nested transaction exclude each other, so they may write the same keys. */
    private void add(TxnOperation operation) {
        if (operation instanceof TxnOperation.Nested nested) {
            nested.txn().then().forEach(this::add);
            nested.txn().otherwise().forEach(this::add);
        } else if (operation instanceof TxnOperation.DeleteRange delete) {
            deleted.add(delete.range());
        } else if (operation instanceof TxnOperation.Delete delete) {
            deleted.add(KeyRange.of(delete.key()));
        } else if (operation instanceof TxnOperation.OfKey write && write.writes()) {
            updated.add(write.key());
        }
    }

    private void checkAgainst(TxnWrites other) {
        for (Key key : updated) {
            if (other.updated.contains(key) || other.deletes(key)) {
                throw new DuplicateKeyException(key);
            }
        }
    }

    private boolean deletes(Key key) {
        return deleted.stream().anyMatch(range -> range.contains(key));
    }
}
