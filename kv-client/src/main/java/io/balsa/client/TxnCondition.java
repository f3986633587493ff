package io.balsa.client;

import io.balsa.client.internal.support.JsonBytes;
import org.jspecify.annotations.Nullable;

/** An immutable condition on one key in a transaction. The static methods of {@link Txn} create conditions. */
public final class TxnCondition {
    private final Key key;
    private final String member;
    /** What the member is compared with, as JSON; null: {@link #bytes}. */
    private final @Nullable String json;

    private final byte[] bytes;

    private TxnCondition(Key key, String member, @Nullable String json, byte[] bytes) {
        this.key = TxnOperation.checked(key);
        this.member = member;
        this.json = json;
        this.bytes = bytes;
    }

    static TxnCondition exists(Key key, boolean does) {
        return new TxnCondition(key, "exists", String.valueOf(does), new byte[0]);
    }

    static TxnCondition number(Key key, String member, long number) {
        if (number < 0) {
            throw new IllegalArgumentException(
                    "a " + member + " must not be negative (use 0 for a missing key); got " + number);
        }
        return new TxnCondition(key, member, String.valueOf(number), new byte[0]);
    }

    static TxnCondition value(Key key, byte[] value) {
        return new TxnCondition(key, "value", null, value);
    }

    void writeTo(JsonBytes out) {
        out.raw("{\"key\":");
        out.text(key.bytes(), Integer.MAX_VALUE);
        if (json == null) {
            out.value(bytes);
        } else {
            out.raw(",\"").raw(member).raw("\":").raw(json);
        }
        out.raw("}");
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return member + " of " + key + (json == null ? "" : " = " + json);
    }
}
