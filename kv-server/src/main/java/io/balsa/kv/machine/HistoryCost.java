package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.State;
import io.balsa.kv.TxnOperation;
import java.util.List;

/**
 * Measures the changes that history would record for a range delete or a transaction, as an upper bound. A write that
 * exceeds the {@link #limit} cannot be undone.
 */
public final class HistoryCost {
    /**
     * A transaction with this many single keys stays within the highest limit, because neither a stored value nor a whole request
     * exceeds 1.5 MiB.
     */
    private static final int SAFE_KEYS = 9;

    /** The size of a new record without its value, or with a counter's. */
    private static final int NEW_RECORD_BYTES = Tables.KEY_METADATA_BYTES + 20;

    private final State state;
    private final long limit;
    private long bytes;
    private int rangeKeys;

    private HistoryCost(State state, long limit) {
        this.state = state;
        this.limit = limit;
    }

    /** Returns the bytes that one write may record in a history with this size limit, which it must not fill alone. */
    public static long limit(long historyBytesMax) {
        return Math.min(History.ENTRY_BYTES_MAX, historyBytesMax / 2);
    }

    /** Describes a {@link #limit} for a message. */
    public static String describe(long limit) {
        return limit == History.ENTRY_BYTES_MAX
                ? (limit >> 20) + " MiB"
                : (limit >> 10) + " KiB (half of history's size limit)";
    }

    /** Returns whether a command of the HTTP API can exceed the limit in any state. */
    public static boolean mayExceedLimit(Command command) {
        return command instanceof Command.DeleteRange
                || (command instanceof Command.Txn txn
                        && (mayExceedLimit(txn.then()) || mayExceedLimit(txn.otherwise())));
    }

    private static boolean mayExceedLimit(List<TxnOperation> branch) {
        int writes = 0;
        for (TxnOperation operation : branch) {
            if (operation instanceof TxnOperation.DeleteRange || (operation.writes() && ++writes > SAFE_KEYS)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the size of the change that deletes a key. */
    public static long ofDelete(int keyBytes, int valueBytes, boolean isLeased) {
        int metadataBytes = Tables.KEY_METADATA_BYTES - (isLeased ? 0 : Long.BYTES);
        return (long) RecordedChange.HEADER_BYTES + keyBytes + metadataBytes + valueBytes;
    }

    /** Returns whether the command, or either branch of a transaction, exceeds the limit. Reads no more than that limit. */
    static boolean exceedsLimit(State state, Command command, long limit) {
        if (command instanceof Command.Txn txn) {
            return exceedsLimit(state, txn.then(), limit) || exceedsLimit(state, txn.otherwise(), limit);
        }
        return command instanceof Command.DeleteRange delete
                && exceedsLimit(state, List.of(new TxnOperation.DeleteRange(delete.range(), false)), limit);
    }

    private static boolean exceedsLimit(State state, List<TxnOperation> branch, long limit) {
        if (!mayExceedLimit(branch)) {
            return false;
        }
        HistoryCost cost = new HistoryCost(state, limit);
        for (TxnOperation operation : branch) {
            cost.addOperation(operation);
            if (cost.bytes > limit) {
                return true;
            }
        }
        return false;
    }

    private void addOperation(TxnOperation operation) {
        switch (operation) {
            case TxnOperation.DeleteRange delete -> addRange(delete.range());
            case TxnOperation.Append append -> {
                add(Tables.keyRecord(append.append().keyAt(0)), RecordedChange.NO_VERSION);
                bytes += NEW_RECORD_BYTES + append.append().value().remaining();
            }
            case TxnOperation.Put put ->
                addKey(put.key(), NEW_RECORD_BYTES + put.value().remaining());
            case TxnOperation.Update update -> addKey(update.key(), NEW_RECORD_BYTES);
            case TxnOperation.Increment increment -> addKey(increment.key(), NEW_RECORD_BYTES);
            case TxnOperation.Delete delete -> addKey(delete.key(), 0);
            case TxnOperation.Get _, TxnOperation.GetRange _, TxnOperation.Unlock _, TxnOperation.Nested _ -> {}
        }
    }

    private void addKey(Key key, int newRecordBytes) {
        byte[] recordKey = Tables.keyRecord(key);
        byte[] record = state.get(recordKey);
        add(recordKey, record == null ? RecordedChange.NO_VERSION : record);
        bytes += newRecordBytes;
    }

    /** Stops at the limit on keys, because the state machine rejects a command that exceeds it. */
    private void addRange(KeyRange range) {
        byte[] from = Tables.keysFrom(range.start());
        Queries.scan(state, from, Tables.keysTo(range.end()), false, Integer.MAX_VALUE, (recordKey, record) -> {
            add(recordKey, record);
            return bytes <= limit && ++rangeKeys < Command.DeleteRange.KEYS_MAX;
        });
    }

    private void add(byte[] recordKey, byte[] record) {
        bytes += RecordedChange.size(recordKey, RecordedChange.NO_VERSION, record);
    }
}
