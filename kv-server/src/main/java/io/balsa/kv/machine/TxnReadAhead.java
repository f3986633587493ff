package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the keys of a long transaction in slices before it is applied. They may hold hundreds of megabytes, and the transaction itself
 * cannot be divided. This changes neither the state nor any result. Owned by the state machine's thread.
 */
final class TxnReadAhead {
    private static final long LARGEST_VALUE_WORK = 1 << 20;

    /** Enough for both branches of a transaction. */
    private static final int SCANNED_MAX = 2 * Command.Txn.RANGE_KEYS_MAX;

    private final MeteredState state;
    private final Records records;
    private final ArrayDeque<Key> unread = new ArrayDeque<>();

    /** The entry that {@link #unread} belongs to. */
    private long index;

    private int scanned;

    TxnReadAhead(MeteredState state, Records records) {
        this.state = state;
        this.records = records;
    }

    /** See {@link KvStateMachine#prepare}. */
    boolean proceed(ByteBuffer command, long workMax) {
        if (!command.hasRemaining() || CommandCodec.version(command) == 1) {
            return true; // Version 1 has no transactions.
        }
        if (index != state.lastApplied() + 1) {
            index = state.lastApplied() + 1;
            findKeys(command, workMax);
        }
        long before = state.work();
        while (!unread.isEmpty() && state.work() - before < workMax) {
            records.summarize(Tables.keyRecord(unread.remove()));
        }
        return unread.isEmpty();
    }

    private void findKeys(ByteBuffer command, long workMax) {
        unread.clear();
        scanned = 0;
        try {
            if (CommandCodec.decode(command).unwrapped() instanceof Command.Txn txn) {
                Set<Key> keys = new TreeSet<>();
                collect(txn, keys);
                if (keys.size() * LARGEST_VALUE_WORK > workMax) {
                    unread.addAll(keys);
                }
            }
        } catch (MalformedCommandException malformed) {
            // Applying it reads nothing.
        }
    }

    /** Range reads are left out: they read only a bounded number of bytes. */
    private void collect(Command.Txn txn, Set<Key> keys) {
        for (TxnCondition condition : txn.conditions()) {
            collectIfSingle(condition.range(), keys);
        }
        for (List<TxnOperation> branch : List.of(txn.then(), txn.otherwise())) {
            for (TxnOperation operation : branch) {
                if (operation instanceof TxnOperation.OfKey ofKey) {
                    keys.add(ofKey.key());
                } else if (operation instanceof TxnOperation.GetRange get) {
                    collectIfSingle(get.read().range(), keys);
                } else if (operation instanceof TxnOperation.DeleteRange delete) {
                    collectDeleted(delete.range(), keys);
                } else if (operation instanceof TxnOperation.Nested nested) {
                    collect(nested.txn(), keys);
                }
            }
        }
    }

    private static void collectIfSingle(KeyRange range, Set<Key> keys) {
        Key single = range.singleKey();
        if (single != null) {
            keys.add(single);
        }
    }

    private void collectDeleted(KeyRange range, Set<Key> keys) {
        if (range.singleKey() != null) {
            collectIfSingle(range, keys);
        } else if (scanned < SCANNED_MAX) {
            Queries.scan(
                    state, Tables.keysFrom(range.start()), Tables.keysTo(range.end()), false, 0, (record, none) -> {
                        keys.add(Tables.key(record));
                        return ++scanned < SCANNED_MAX;
                    });
        }
    }
}
