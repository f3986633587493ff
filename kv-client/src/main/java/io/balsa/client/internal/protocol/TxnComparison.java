package io.balsa.client.internal.protocol;

import io.balsa.client.Key;
import io.balsa.client.internal.support.JsonBytes;
import io.balsa.client.internal.support.Utf8;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A condition of a transaction, and its JSON form. Immutable. */
public final class TxnComparison {
    /** What the condition names, as its field in JSON. */
    private enum Subject {
        KEY("{\"key\":"),
        PREFIX("{\"prefix\":"),
        LOCK("{\"lock\":");

        final String start;

        Subject(String start) {
            this.start = start;
        }
    }

    private static final int SMALL_COUNT_MAX = 32;

    private final Subject subject;
    private final Key key;
    private final String field;
    /** The operand of {@link #field} as JSON, or null if only {@link #value} is compared. */
    private final @Nullable String json;

    private final byte @Nullable [] value;
    private final String relation;

    private TxnComparison(
            Subject subject, Key key, String field, @Nullable String json, byte @Nullable [] value, String relation) {
        this.subject = subject;
        this.key = Objects.requireNonNull(key, "key is null");
        this.field = field;
        this.json = json;
        this.value = value;
        this.relation = relation;
    }

    public static TxnComparison exists(Key key, boolean does) {
        return new TxnComparison(Subject.KEY, key, "exists", String.valueOf(does), null, "=");
    }

    public static TxnComparison number(Key key, String field, long number) {
        if (number < 0) {
            throw new IllegalArgumentException(
                    "a " + field + " must not be negative (use 0 for a missing key); got " + number);
        }
        return new TxnComparison(Subject.KEY, key, field, String.valueOf(number), null, "=");
    }

    public static TxnComparison value(Key key, byte[] value) {
        return new TxnComparison(Subject.KEY, key, "value", null, value, "=");
    }

    public static TxnComparison count(String prefix, long count) {
        if (count < 0) {
            throw new IllegalArgumentException("a count must not be negative; got " + count);
        }
        return new TxnComparison(Subject.PREFIX, Key.of(prefix), "count", String.valueOf(count), null, "=");
    }

    /** Returns a copy of a count that also requires the keys to have this value. */
    public TxnComparison withValue(byte[] required) {
        return new TxnComparison(subject, key, field, json, required, relation);
    }

    /** Tests whether a lock is held with this fencing token, or is free if that is 0. */
    public static TxnComparison holder(String lock, long fence) {
        return new TxnComparison(Subject.LOCK, Key.of(lock), "fence", String.valueOf(fence), null, "=");
    }

    /** Tests whether a lock's queue has only this value, up to the entry {@code last}, or to its end if that is 0. */
    public static TxnComparison queueValues(String lock, long last, String value) {
        return new TxnComparison(
                Subject.LOCK, Key.of(lock), "fence", String.valueOf(last), Utf8.encode(value, "value"), "=");
    }

    public TxnComparison comparing(String newRelation) {
        if (field.equals("exists") || subject == Subject.LOCK) {
            throw new IllegalStateException((subject == Subject.LOCK ? "held and free" : "present and absent")
                    + " cannot be combined with a comparison");
        }
        return new TxnComparison(subject, key, field, json, value, newRelation);
    }

    public TxnComparison forPrefix() {
        if (subject == Subject.LOCK) {
            throw new IllegalStateException("a condition on a lock cannot apply to a prefix");
        }
        if (key.text() == null) {
            throw new IllegalStateException("a prefix in a transaction must be valid UTF-8; got " + key);
        }
        return new TxnComparison(Subject.PREFIX, key, field, json, value, relation);
    }

    /** Returns whether the servers examine only a few keys. */
    boolean isSmall() {
        return subject != Subject.PREFIX
                || (field.equals("count") && Long.parseLong(Objects.requireNonNull(json)) <= SMALL_COUNT_MAX);
    }

    void writeTo(JsonBytes out) {
        out.raw(subject.start);
        out.key(key.bytes());
        if (json != null) {
            out.raw(",\"").raw(field).raw("\":").raw(json);
        }
        if (value != null) {
            out.value(value);
        }
        if (!relation.equals("=")) {
            out.raw(",\"compare\":\"").raw(relation).raw("\"");
        }
        out.raw("}");
    }

    @Override
    public String toString() {
        return field + " of " + key + (subject == Subject.PREFIX ? "*" : "")
                + (json == null ? "" : " " + relation + " " + json);
    }
}
