package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.stream.Stream;

/**
 * Reads the keys of a long transaction in slices before it is applied. They may hold hundreds of megabytes, and the transaction itself
 * cannot be divided. This changes neither the state nor any result. Owned by the state machine's thread.
 */
final class TxnReadAhead {
    private static final long LARGEST_VALUE_WORK = 1 << 20;

    private final MeteredState state;
    private final Records records;
    private final ArrayDeque<Key> unread = new ArrayDeque<>();

    /** The entry that {@link #unread} belongs to. */
    private long index;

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
        try {
            if (CommandCodec.decode(command).unwrapped() instanceof Command.Txn txn
                    && (txn.conditions().size()
                                            + txn.then().size()
                                            + txn.otherwise().size())
                                    * LARGEST_VALUE_WORK
                            > workMax) {
                Stream<TxnOperation> operations = Stream.concat(txn.then().stream(), txn.otherwise().stream());
                Stream.concat(txn.conditions().stream().map(TxnCondition::key), operations.map(TxnOperation::key))
                        .distinct()
                        .forEach(unread::add);
            }
        } catch (MalformedCommandException malformed) {
            // Applying it reads nothing.
        }
    }
}
