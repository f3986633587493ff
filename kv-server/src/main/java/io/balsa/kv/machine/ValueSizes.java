package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.State;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up the sizes of the stored values that a command would read. Owned by the state machine's thread. */
public final class ValueSizes {
    private final State state;

    ValueSizes(State state) {
        this.state = state;
    }

    /**
     * Returns the approximate total size of the values of the single keys that the command names. Ranges do not count.
     * May be called while an entry is partly applied.
     */
    public long of(ByteBuffer encoded) {
        try {
            Command command = CommandCodec.decode(encoded).unwrapped();
            if (command instanceof Command.Put put) {
                return of(put.key());
            }
            if (command instanceof Command.Delete delete) {
                return of(delete.key());
            }
            return command instanceof Command.Txn txn ? of(txn) : 0;
        } catch (MalformedCommandException readsNothing) {
            return 0;
        }
    }

    private long of(Command.Txn txn) {
        long bytes = Math.max(of(txn.then()), of(txn.otherwise()));
        for (TxnCondition condition : txn.conditions()) {
            bytes += of(condition.range().singleKey());
        }
        return bytes;
    }

    private long of(List<TxnOperation> branch) {
        long bytes = 0;
        for (TxnOperation operation : branch) {
            if (operation instanceof TxnOperation.SingleKey single) {
                bytes += of(single.key());
            } else if (operation instanceof TxnOperation.GetRange get) {
                bytes += of(get.read().range().singleKey());
            } else if (operation instanceof TxnOperation.DeleteRange delete) {
                bytes += of(delete.range().singleKey());
            } else if (operation instanceof TxnOperation.Nested nested) {
                bytes += of(nested.txn());
            }
        }
        return bytes;
    }

    private long of(@Nullable Key key) {
        return key == null ? 0 : state.approximateBytes(Tables.keyRecord(key));
    }
}
