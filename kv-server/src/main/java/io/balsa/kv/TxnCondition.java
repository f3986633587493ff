package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What a {@link Command.Txn} asks of keys before it does anything. */
public sealed interface TxnCondition {
    /** The condition must hold for every key in this range or, if it has none, for a missing key. */
    KeyRange range();

    /** Judges a key as it is {@code now}; null: it does not exist. */
    boolean holds(@Nullable KeyValue now);

    /** Tests one key for equality. The other conditions need {@link Command.Txn#FIRST_VERSION_WITH_RANGES}. */
    sealed interface OfKey extends TxnCondition {
        Key key();

        @Override
        default KeyRange range() {
            return KeyRange.of(key());
        }
    }

    /** How a key's number or value must relate to an operand. The order is part of the command format. */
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

    /** The number that a {@link CompareNumber} examines. The order is part of the command format. */
    enum Target {
        MOD_REVISION,
        CREATE_REVISION,
        VERSION,
        LEASE;

        long of(KeyValue now) {
            return switch (this) {
                case MOD_REVISION -> now.modRevision();
                case CREATE_REVISION -> now.createRevision();
                case VERSION -> now.version();
                case LEASE -> now.lease();
            };
        }
    }

    /** Compares a number of each key in a range. All numbers of a missing key are 0. */
    record CompareNumber(KeyRange range, Target target, Relation relation, long operand) implements TxnCondition {
        @Override
        public boolean holds(@Nullable KeyValue now) {
            return relation.holds(Long.compare(now == null ? 0 : target.of(now), operand));
        }
    }

    /** Compares the value of each key in a range as unsigned bytes. A missing key fails every relation. */
    record CompareValue(KeyRange range, Relation relation, ByteBuffer operand) implements TxnCondition {
        @Override
        public boolean holds(@Nullable KeyValue now) {
            return now != null && relation.holds(RangeRead.compareUnsigned(now.value(), operand));
        }
    }

    /** The numbers that a key carries; 0 while it does not exist. */
    enum Field {
        MOD_REVISION,
        CREATE_REVISION,
        VERSION;

        long of(@Nullable KeyValue now) {
            if (now == null) {
                return 0;
            }
            return switch (this) {
                case MOD_REVISION -> now.modRevision();
                case CREATE_REVISION -> now.createRevision();
                case VERSION -> now.version();
            };
        }
    }

    /** One of the key's numbers. */
    record FieldIs(Key key, Field field, long expected) implements OfKey {
        @Override
        public boolean holds(@Nullable KeyValue now) {
            return field.of(now) == expected;
        }
    }

    /** The key's value; one that does not exist has none. */
    record ValueIs(Key key, ByteBuffer expected) implements OfKey {
        @Override
        public boolean holds(@Nullable KeyValue now) {
            return now != null && now.value().equals(expected);
        }
    }

    /** Whether the key exists. */
    record Exists(Key key, boolean expected) implements OfKey {
        @Override
        public boolean holds(@Nullable KeyValue now) {
            return (now != null) == expected;
        }
    }
}
