package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A comparison that selects which branch of a {@link Command.Txn} is executed. */
public sealed interface TxnCondition {
    /** Returns the keys that the condition reads, or the name of its lock. */
    KeyRange range();

    /** A condition that must hold for every key in its range. An empty range is tested like one missing key. */
    sealed interface OnEachKey extends TxnCondition {
        /** Tests the condition against a key's current state, which is null if the key does not exist. */
        boolean holds(@Nullable KeyValue current);
    }

    /**
     * An equality test on one key. All other conditions require at least command version
     * {@link CommandVersions#TXN_RANGES}.
     */
    sealed interface SingleKey extends OnEachKey {
        Key key();

        @Override
        default KeyRange range() {
            return KeyRange.of(key());
        }
    }

    /** A condition on the queue of a lock. */
    sealed interface OnLock extends TxnCondition {
        Key name();

        @Override
        default KeyRange range() {
            return KeyRange.of(name());
        }
    }

    /** Holds if the lock is held with this fencing token, or is free if that is 0. */
    record HolderIs(Key name, long fence) implements OnLock {
        public HolderIs {
            LeaseCommand.checkLock(name);
        }
    }

    /**
     * Holds if the lock's holder and all waiters up to the entry {@code fence} have this value, which lets readers pass
     * together. It fails if that entry is not among the first {@value #ENTRIES_MAX}.
     *
     * @param fence an entry of the queue, or 0 for the whole queue, which may be empty
     */
    record QueueValuesAre(Key name, long fence, ByteBuffer value) implements OnLock {
        public static final int ENTRIES_MAX = 64;

        public QueueValuesAre {
            LeaseCommand.checkLock(name);
        }
    }

    /**
     * Compares the number of keys in a range, of which it examines at most {@code operand + 1}.
     *
     * @param value the value that all of those keys must have, or null for any
     */
    record CompareCount(
            KeyRange range,
            Relation relation,
            long operand,
            @Nullable ByteBuffer value) implements TxnCondition {
        private static final int SMALL_OPERAND_MAX = 32;

        boolean isSmall() {
            return operand <= SMALL_OPERAND_MAX;
        }

        public boolean holds(long count) {
            return relation.holds(Long.compare(count, operand));
        }
    }

    /** The operator of a comparison. Ordinals are stored in the log: do not reorder. */
    enum Relation {
        EQUAL,
        NOT_EQUAL,
        LESS,
        GREATER;

        boolean holds(int comparison) {
            return switch (this) {
                case EQUAL -> comparison == 0;
                case NOT_EQUAL -> comparison != 0;
                case LESS -> comparison < 0;
                case GREATER -> comparison > 0;
            };
        }
    }

    /** The field that a {@link CompareNumber} examines. Ordinals are stored in the log: do not reorder. */
    enum Target {
        MOD_REVISION,
        CREATE_REVISION,
        VERSION,
        LEASE;

        long of(KeyValue current) {
            return switch (this) {
                case MOD_REVISION -> current.modRevision();
                case CREATE_REVISION -> current.createRevision();
                case VERSION -> current.version();
                case LEASE -> current.lease();
            };
        }
    }

    /** Compares a numeric field, such as the version, of each key in a range. All fields of a missing key are 0. */
    record CompareNumber(KeyRange range, Target target, Relation relation, long operand) implements OnEachKey {
        @Override
        public boolean holds(@Nullable KeyValue current) {
            return relation.holds(Long.compare(current == null ? 0 : target.of(current), operand));
        }
    }

    /** Compares the value of each key in a range as unsigned bytes. A missing key fails every relation. */
    record CompareValue(KeyRange range, Relation relation, ByteBuffer operand) implements OnEachKey {
        @Override
        public boolean holds(@Nullable KeyValue current) {
            return current != null && relation.holds(RangeRead.compareUnsigned(current.value(), operand));
        }
    }

    /** A numeric metadata field of a key. All fields of a missing key are 0. */
    enum Field {
        MOD_REVISION,
        CREATE_REVISION,
        VERSION;

        long of(@Nullable KeyValue current) {
            if (current == null) {
                return 0;
            }
            return switch (this) {
                case MOD_REVISION -> current.modRevision();
                case CREATE_REVISION -> current.createRevision();
                case VERSION -> current.version();
            };
        }
    }

    /** Holds if a metadata field of the key equals {@code expected}. */
    record FieldIs(Key key, Field field, long expected) implements SingleKey {
        @Override
        public boolean holds(@Nullable KeyValue current) {
            return field.of(current) == expected;
        }
    }

    /** Holds if the key exists and its value equals {@code expected}. */
    record ValueIs(Key key, ByteBuffer expected) implements SingleKey {
        @Override
        public boolean holds(@Nullable KeyValue current) {
            return current != null && current.value().equals(expected);
        }
    }

    /** Holds if whether the key exists matches {@code expected}. */
    record Exists(Key key, boolean expected) implements SingleKey {
        @Override
        public boolean holds(@Nullable KeyValue current) {
            return (current != null) == expected;
        }
    }
}
