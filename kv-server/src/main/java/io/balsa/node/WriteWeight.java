package io.balsa.node;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;

/** Estimates a command's cost from the number of stored values that it may read, which its size does not show. */
public final class WriteWeight {
    /** A weight of zero, which lease renewals have. */
    static final int NONE = 0;

    /** The weight of returning a stored value, which must be read and then encoded for the response. */
    private static final int RETURNED_VALUE = 16;

    /** The weight of a value comparison, which copies the stored value. */
    private static final int COMPARED_VALUE = 4;

    private static final int ACCESS_COMMAND = 32;
    private static final int RANGE_DELETE = 256;

    private static final Weigher WEIGHER = new Weigher();

    private WriteWeight() {}

    /**
     * Returns whether a command is so costly that later writes may overtake it before it enters the log. A put or
     * delete of a single key never is.
     */
    public static boolean isHeavy(Command command) {
        return isHeavy(of(command));
    }

    static boolean isHeavy(int weight) {
        return weight > RETURNED_VALUE;
    }

    static int of(ByteBuffer command) {
        try {
            return of(CommandCodec.decode(command));
        } catch (MalformedCommandException appliesNothing) {
            return 1;
        }
    }

    private static int of(Command command) {
        return command.accept(WEIGHER);
    }

    private static int of(TxnCondition condition) {
        if (condition instanceof TxnCondition.SingleKey) {
            return 1;
        }
        return Math.max(of(condition.range()), condition instanceof TxnCondition.CompareValue ? COMPARED_VALUE : 1);
    }

    private static int of(List<TxnOperation> branch) {
        int weight = 0;
        for (TxnOperation operation : branch) {
            if (operation instanceof TxnOperation.Nested nested) {
                weight += of(nested.txn());
            } else if (operation instanceof TxnOperation.GetRange get) {
                weight += of(get.read().range());
            } else {
                weight += operation instanceof TxnOperation.DeleteRange delete ? of(delete.range()) : 1;
            }
        }
        return weight + (branch.stream().anyMatch(TxnOperation::returnsValues) ? RETURNED_VALUE : 0);
    }

    private static int of(KeyRange range) {
        return range.singleKey() != null ? 1 : RANGE_DELETE;
    }

    private static final class Weigher implements Command.Handler<Integer> {
        @Override
        public Integer onPut(Command.Put put) {
            return put.returnPrevious() ? RETURNED_VALUE : 1;
        }

        @Override
        public Integer onDelete(Command.Delete delete) {
            return delete.returnPrevious() ? RETURNED_VALUE : 1;
        }

        @Override
        public Integer onDeleteRange(Command.DeleteRange delete) {
            return RANGE_DELETE;
        }

        @Override
        public Integer onIdempotent(Command.Idempotent idempotent) {
            return of(idempotent.command());
        }

        @Override
        public Integer onTxn(Command.Txn txn) {
            int weight = 1 + Math.max(of(txn.then()), of(txn.otherwise()));
            for (TxnCondition condition : txn.conditions()) {
                weight += of(condition);
            }
            return weight;
        }

        @Override
        public Integer onAppend(Command.Append append) {
            return 1;
        }

        @Override
        public Integer onFenced(Command.Fenced fenced) {
            return of(fenced.command());
        }

        @Override
        public Integer onWithLease(Command.WithLease withLease) {
            return of(withLease.command());
        }

        @Override
        public Integer onAuthenticated(Command.Authenticated authenticated) {
            return of(authenticated.command());
        }

        @Override
        public Integer onLease(LeaseCommand command) {
            return command instanceof LeaseCommand.KeepAlive ? NONE : 1;
        }

        @Override
        public Integer onAccess(AccessCommand command) {
            return ACCESS_COMMAND;
        }

        @Override
        public Integer onHistory(HistoryCommand command) {
            return 1;
        }
    }
}
