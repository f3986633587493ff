package io.balsa.kv;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks that no path through a transaction writes a key twice. Only deletes may overlap each other. */
final class TxnWrites {
    private final NavigableMap<byte[], Key> updated = new TreeMap<>(Arrays::compareUnsigned);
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
                earlier.add(operation);
            }
        }
    }

    /** Collects an operation's writes. The two branches of a nested transaction may write the same keys. */
    private void add(TxnOperation operation) {
        switch (operation) {
            case TxnOperation.Nested nested -> {
                nested.txn().then().forEach(this::add);
                nested.txn().otherwise().forEach(this::add);
            }
            case TxnOperation.DeleteRange delete -> deleted.add(delete.range());
            case TxnOperation.Delete delete -> deleted.add(KeyRange.of(delete.key()));
            case TxnOperation.SingleKey write
            when write.writes() -> updated.put(write.key().sharedBytes(), write.key());
            case TxnOperation.SingleKey _, TxnOperation.Append _, TxnOperation.Unlock _, TxnOperation.GetRange _ -> {}
        }
    }

    /**
     * Throws if the writes of {@code next} conflict with those collected so far. Iterates only over {@code next} to
     * stay fast, because every server runs this check on its Raft thread.
     */
    private void checkAgainst(TxnWrites next) {
        for (Key key : next.updated.values()) {
            if (updated.containsKey(key.sharedBytes()) || deletes(key)) {
                throw new DuplicateKeyException(key);
            }
        }
        for (KeyRange range : next.deleted) {
            Map.Entry<byte[], Key> first = updated.ceilingEntry(range.start());
            if (first != null && range.contains(first.getValue())) {
                throw new DuplicateKeyException(first.getValue());
            }
        }
    }

    private boolean deletes(Key key) {
        for (KeyRange range : deleted) {
            if (range.contains(key)) {
                return true;
            }
        }
        return false;
    }
}
