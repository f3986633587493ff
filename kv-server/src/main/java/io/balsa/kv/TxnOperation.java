package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** One operation of a {@link Command.Txn}. It sees the effects of the preceding operations. */
public sealed interface TxnOperation {
    /** Returns whether the operation may change a key. */
    boolean writes();

    /** Returns whether the operation may enlarge the state. */
    boolean mayGrowState();

    /** Returns whether the operation's result may contain stored keys or values. */
    default boolean returnsValues() {
        return switch (this) {
            case Get _ -> true;
            case GetRange(RangeRead read) -> read.content() != RangeRead.Content.COUNT;
            case Update update -> update.returnPrevious();
            case DeleteRange delete -> delete.returnPrevious();
            case Nested(Command.Txn txn) -> txn.operations().anyMatch(TxnOperation::returnsValues);
            case Put _, Delete _, Increment _, Append _, Unlock _ -> false;
        };
    }

    default boolean hasOneKey() {
        return switch (this) {
            case SingleKey _, Append _, Unlock _ -> true;
            case GetRange(RangeRead read) -> read.range().singleKey() != null;
            case DeleteRange delete -> delete.range().singleKey() != null;
            case Nested _ -> false;
        };
    }

    sealed interface SingleKey extends TxnOperation {
        Key key();
    }

    /**
     * Sets the key's value.
     *
     * @param value read-only, position 0 to limit
     * @param lease the lease to attach the key to; 0 for none
     */
    record Put(Key key, ByteBuffer value, long lease) implements SingleKey {
        public Put {
            if (lease < 0) {
                throw new IllegalArgumentException("a lease ID must be a positive number, got " + lease);
            }
        }

        public Put(Key key, ByteBuffer value) {
            this(key, value, 0);
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }
    }

    /** Removes the key; nothing happens when it does not exist. */
    record Delete(Key key) implements SingleKey {
        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }
    }

    record Get(Key key) implements SingleKey {
        @Override
        public boolean writes() {
            return false;
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }
    }

    /** Adds {@code by} to the decimal integer in the key's value. A missing key counts as 0. */
    record Increment(Key key, long by) implements SingleKey {
        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }
    }

    /**
     * Sets a key as etcd's put does. Asking to keep the value or lease of a missing key rejects the transaction with
     * {@link Outcome.PreconditionFailed}.
     *
     * @param value null keeps the current value
     * @param lease an etcd lease; 0 for none; null keeps the current lease
     */
    record Update(
            Key key, @Nullable ByteBuffer value, @Nullable Long lease, boolean returnPrevious) implements SingleKey {
        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }
    }

    /**
     * Creates a sequential key, as {@code append} does alone. The transaction is rejected with
     * {@link Outcome.PreconditionFailed} if that key exists, if another operation changes it, or if a second append
     * would create a lease, because a new lease's ID is the transaction's revision.
     *
     * @param lease an existing lease to attach the key to; 0 for none
     * @param ttlMillis the TTL of a new lease for the key; 0 for none
     * @param isGranted whether that new lease is an ordinary one, as if it had been granted. Otherwise it is the key's own
     *     TTL, which ends with the key and survives a restore
     */
    record Append(Command.Append append, long lease, long ttlMillis, boolean isGranted) implements TxnOperation {
        public Append {
            if (lease < 0 || (lease != 0 && ttlMillis != 0) || (isGranted && ttlMillis == 0)) {
                throw new IllegalArgumentException("specify at most one of a lease ID and a TTL");
            }
            if (ttlMillis != 0) {
                LeaseCommand.checkTtl(ttlMillis);
            }
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }
    }

    /**
     * Removes the holder or a waiter from a lock's queue, and revokes its lease. The transaction is rejected with
     * {@link Outcome.FenceLost} if there is no such entry. It is rejected with {@link Outcome.PreconditionFailed} if the
     * lease has or would get keys, or if this is its second release.
     */
    record Unlock(Key name, long fence) implements TxnOperation {
        public Unlock {
            LeaseCommand.checkLock(name);
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }
    }

    /** Reads or counts the keys of a range. */
    record GetRange(RangeRead read) implements TxnOperation {
        @Override
        public boolean writes() {
            return false;
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }
    }

    record DeleteRange(KeyRange range, boolean returnPrevious) implements TxnOperation {
        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }
    }

    /** A nested transaction. Its conditions see the state as it was before the outermost transaction began. */
    record Nested(Command.Txn txn) implements TxnOperation {
        @Override
        public boolean writes() {
            return txn.operations().anyMatch(TxnOperation::writes);
        }

        @Override
        public boolean mayGrowState() {
            return txn.mayGrowState();
        }
    }
}
