package io.balsa.client.internal.protocol;

import io.balsa.client.Key;
import io.balsa.client.internal.support.JsonBytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A condition of a transaction, and its JSON form. Immutable. */
public final class TxnComparison {
    private final Key key;
    private final String field;
    /** The operand of the comparison as JSON, or null if the operand is {@link #bytes}. */
    private final @Nullable String json;

    private final byte[] bytes;

    private final String relation;
    private final boolean isPrefix;

    private TxnComparison(Key key, String field, @Nullable String json, byte[] bytes) {
        this(key, field, json, bytes, "=", false);
    }

    private TxnComparison(
            Key key, String field, @Nullable String json, byte[] bytes, String relation, boolean isPrefix) {
        this.relation = relation;
        this.isPrefix = isPrefix;
        this.key = Objects.requireNonNull(key, "key is null");
        this.field = field;
        this.json = json;
        this.bytes = bytes;
    }

    public static TxnComparison exists(Key key, boolean does) {
        return new TxnComparison(key, "exists", String.valueOf(does), new byte[0]);
    }

    public static TxnComparison number(Key key, String field, long number) {
        if (number < 0) {
            throw new IllegalArgumentException(
                    "a " + field + " must not be negative (use 0 for a missing key); got " + number);
        }
        return new TxnComparison(key, field, String.valueOf(number), new byte[0]);
    }

    public static TxnComparison value(Key key, byte[] value) {
        return new TxnComparison(key, "value", null, value);
    }

    public TxnComparison comparing(String newRelation) {
        if (field.equals("exists")) {
            throw new IllegalStateException("present and absent cannot be combined with a comparison");
        }
        return new TxnComparison(key, field, json, bytes, newRelation, isPrefix);
    }

    public TxnComparison forPrefix() {
        if (key.text() == null) {
            throw new IllegalStateException("a prefix in a transaction must be valid UTF-8; got " + key);
        }
        return new TxnComparison(key, field, json, bytes, relation, true);
    }

    void writeTo(JsonBytes out) {
        out.raw(isPrefix ? "{\"prefix\":" : "{\"key\":");
        out.key(key.bytes());
        if (json == null) {
            out.value(bytes);
        } else {
            out.raw(",\"").raw(field).raw("\":").raw(json);
        }
        if (!relation.equals("=")) {
            out.raw(",\"compare\":\"").raw(relation).raw("\"");
        }
        out.raw("}");
    }

    @Override
    public String toString() {
        return field + " of " + key + (isPrefix ? "*" : "") + (json == null ? "" : " " + relation + " " + json);
    }
}
