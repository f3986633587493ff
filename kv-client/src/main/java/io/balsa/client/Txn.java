package io.balsa.client;

import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.support.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A transaction: one step that happens whole or not at all. If all conditions hold, the operations of {@link #then} are done, else
 * those of {@link #otherwise}. Each operation sees what those before it did. Immutable: each method returns a changed copy.
 *
 * <pre>{@code
 * import static io.balsa.client.Txn.*;
 *
 * TxnResult moved = client.commit(when(modRevision("from", 57), absent("to"))
 *         .then(put("to", "treasure"), delete("from"), increment("moves", 1))
 *         .otherwise(get("from"), get("to")));
 * }</pre>
 *
 * <p>A key can be written once in {@code then}, and once in {@code otherwise}. Keys are text: bytes that are not UTF-8 are refused
 * here, as the servers refuse them.
 */
public final class Txn {
    final List<TxnCondition> conditions;
    final List<TxnOperation> then;
    final List<TxnOperation> otherwise;

    private Txn(List<TxnCondition> conditions, List<TxnOperation> then, List<TxnOperation> otherwise) {
        this.conditions = conditions;
        this.then = then;
        this.otherwise = otherwise;
    }

    /** Begins a transaction; without conditions {@link #then} is always done. */
    public static Txn when(TxnCondition... conditions) {
        return new Txn(List.of(Objects.requireNonNull(conditions, "conditions is null")), List.of(), List.of());
    }

    /** Adds operations that are done if all conditions hold, behind those that are there already. */
    public Txn then(TxnOperation... operations) {
        return new Txn(conditions, joined(then, operations), otherwise);
    }

    /** Adds operations that are done if one of the conditions does not hold, behind those that are there already. */
    public Txn otherwise(TxnOperation... operations) {
        return new Txn(conditions, then, joined(otherwise, operations));
    }

    private static List<TxnOperation> joined(List<TxnOperation> first, TxnOperation... more) {
        List<TxnOperation> all = new ArrayList<>(first);
        all.addAll(List.of(Objects.requireNonNull(more, "operations is null")));
        return List.copyOf(all);
    }

    /** Holds if the key exists. */
    public static TxnCondition present(String key) {
        return present(Key.of(key));
    }

    public static TxnCondition present(Key key) {
        return TxnCondition.exists(key, true);
    }

    /** Holds if the key does not exist. */
    public static TxnCondition absent(String key) {
        return absent(Key.of(key));
    }

    public static TxnCondition absent(Key key) {
        return TxnCondition.exists(key, false);
    }

    /**
     * Holds if the key was last changed at this revision: {@link KeyValue#modRevision}, {@link PutResult#modRevision}.
     *
     * @param revision 0: holds if the key does not exist; so with the next two
     */
    public static TxnCondition modRevision(String key, long revision) {
        return modRevision(Key.of(key), revision);
    }

    public static TxnCondition modRevision(Key key, long revision) {
        return TxnCondition.number(key, "modRevision", revision);
    }

    /** Holds if the key was created at this revision, and so was not deleted since. */
    public static TxnCondition createRevision(String key, long revision) {
        return createRevision(Key.of(key), revision);
    }

    public static TxnCondition createRevision(Key key, long revision) {
        return TxnCondition.number(key, "createRevision", revision);
    }

    /** Holds if the key was put so often since it was created. */
    public static TxnCondition version(String key, long version) {
        return version(Key.of(key), version);
    }

    public static TxnCondition version(Key key, long version) {
        return TxnCondition.number(key, "version", version);
    }

    /** Holds if the key exists and has this value. */
    public static TxnCondition value(String key, String value) {
        return TxnCondition.value(Key.of(key), text(value));
    }

    public static TxnCondition value(Key key, byte[] value) {
        return TxnCondition.value(key, copy(value));
    }

    public static TxnCondition value(String key, byte[] value) {
        return value(Key.of(key), value);
    }

    public static TxnCondition value(Key key, String value) {
        return TxnCondition.value(key, text(value));
    }

    /** Sets the key to the value; {@link TxnResult#put} tells its revision. */
    public static TxnOperation put(String key, String value) {
        return TxnOperation.put(Key.of(key), text(value), null);
    }

    public static TxnOperation put(Key key, byte[] value) {
        return TxnOperation.put(key, copy(value), null);
    }

    public static TxnOperation put(String key, byte[] value) {
        return put(Key.of(key), value);
    }

    public static TxnOperation put(Key key, String value) {
        return TxnOperation.put(key, text(value), null);
    }

    /** Sets the key to the value until the lease ends; if that is over, the whole transaction is refused, as {@link CallOption#lease} says. */
    public static TxnOperation put(String key, String value, Lease lease) {
        return TxnOperation.put(Key.of(key), text(value), Lifetime.of(lease));
    }

    public static TxnOperation put(Key key, byte[] value, Lease lease) {
        return TxnOperation.put(key, copy(value), Lifetime.of(lease));
    }

    public static TxnOperation put(String key, byte[] value, Lease lease) {
        return put(Key.of(key), value, lease);
    }

    /** The same with a lease that somebody else keeps alive: {@link Lease#id}. */
    public static TxnOperation put(Key key, byte[] value, long lease) {
        return TxnOperation.put(key, copy(value), Lifetime.of(lease));
    }

    public static TxnOperation put(String key, String value, long lease) {
        return TxnOperation.put(Key.of(key), text(value), Lifetime.of(lease));
    }

    /** Deletes the key; {@link TxnResult#deleted} tells whether it existed. */
    public static TxnOperation delete(String key) {
        return delete(Key.of(key));
    }

    public static TxnOperation delete(Key key) {
        return TxnOperation.of(TxnOperation.Kind.DELETE, key);
    }

    /** Reads the key; {@link TxnResult#get} has it. */
    public static TxnOperation get(String key) {
        return get(Key.of(key));
    }

    public static TxnOperation get(Key key) {
        return TxnOperation.of(TxnOperation.Kind.GET, key);
    }

    /**
     * Adds to a number, which is kept as decimal text and is 0 while the key does not exist; {@link TxnResult#number} has the sum.
     * If the value is no number, or the sum does not fit a {@code long}, the whole transaction is refused ({@code not_a_number}).
     *
     * @param by may be negative
     */
    public static TxnOperation increment(String key, long by) {
        return increment(Key.of(key), by);
    }

    public static TxnOperation increment(Key key, long by) {
        return TxnOperation.increment(key, by);
    }

    private static byte[] text(String value) {
        return Utf8.encode(Objects.requireNonNull(value, "value is null"), "value");
    }

    private static byte[] copy(byte[] value) {
        return Objects.requireNonNull(value, "value is null").clone();
    }

    /** For people, not for programs. */
    @Override
    public String toString() {
        return "when " + conditions + " then " + then + " otherwise " + otherwise;
    }
}
