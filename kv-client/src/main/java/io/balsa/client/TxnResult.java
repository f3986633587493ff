package io.balsa.client;

import io.balsa.client.internal.protocol.TxnStep;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link Txn}, with one entry for each operation of the executed branch. Read each entry with the
 * method that matches the type of its operation.
 */
public final class TxnResult {
    private final boolean succeeded;
    private final long revision;
    /** The operations of the executed branch; empty if {@link #of} created this result. */
    private final List<TxnStep> operations;
    /** One result per operation, of the class given by its kind. */
    private final List<Object> results;

    TxnResult(boolean succeeded, long revision, List<TxnStep> operations, List<Object> results) {
        this.succeeded = succeeded;
        this.revision = revision;
        this.operations = operations;
        this.results = List.copyOf(results);
    }

    /**
     * Creates a result, for tests.
     *
     * @param succeeded whether all conditions were true
     * @param revision the store revision after the transaction
     * @param results one {@link PutResult}, {@link AppendResult}, {@code Boolean}, {@code Optional<KeyValue>}, {@link TxnList} or
     *     {@code Long} per operation
     * @return the result
     * @throws IllegalArgumentException if an entry has an unsupported type
     */
    public static TxnResult of(boolean succeeded, long revision, Object... results) {
        for (Object result : results) {
            if (Arrays.stream(TxnStep.Kind.values()).noneMatch(kind -> kind.result.isInstance(result))) {
                throw new IllegalArgumentException("unsupported operation result: " + result);
            }
        }
        return new TxnResult(succeeded, revision, List.of(), List.of(results));
    }

    /** {@return true if the {@code then} branch was executed, or false if the {@code otherwise} branch was} */
    public boolean succeeded() {
        return succeeded;
    }

    /** {@return the store revision after the transaction, which is also the revision of all its changes} */
    public long revision() {
        return revision;
    }

    /** {@return the number of operations in the executed branch} */
    public int size() {
        return results.size();
    }

    /**
     * Returns the result of a put operation.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return the key's new version and revisions
     * @throws IllegalArgumentException if there is no put at this index
     */
    public PutResult put(int index) {
        return (PutResult) result(index, TxnStep.Kind.PUT);
    }

    /**
     * Returns the result of an append operation.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return the new key and its revision
     * @throws IllegalArgumentException if there is no append at this index
     */
    public AppendResult appended(int index) {
        return (AppendResult) result(index, TxnStep.Kind.APPEND);
    }

    /**
     * Returns the result of a delete operation.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return whether the key existed
     * @throws IllegalArgumentException if there is no delete at this index
     */
    public boolean deleted(int index) {
        return (Boolean) result(index, TxnStep.Kind.DELETE);
    }

    /**
     * Returns the result of a get operation.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return the entry, or empty if the key does not exist
     * @throws IllegalArgumentException if there is no get at this index
     */
    public Optional<KeyValue> get(int index) {
        return ((Optional<?>) result(index, TxnStep.Kind.GET)).map(KeyValue.class::cast);
    }

    /**
     * Returns the result of an increment operation.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return the new value
     * @throws IllegalArgumentException if there is no increment at this index
     */
    public long number(int index) {
        return (Long) result(index, TxnStep.Kind.INCREMENT);
    }

    /**
     * Returns the result of a list operation.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return the keys and their number
     * @throws IllegalArgumentException if there is no list at this index
     */
    public TxnList list(int index) {
        return (TxnList) result(index, TxnStep.Kind.LIST);
    }

    /**
     * Returns the result of deleting a prefix.
     *
     * @param index the operation's zero-based position in the executed branch
     * @return the number of deleted keys
     * @throws IllegalArgumentException if there is no such operation at this index
     */
    public long deletedKeys(int index) {
        return (Long) result(index, TxnStep.Kind.DELETE_PREFIX);
    }

    private Object result(int index, TxnStep.Kind asked) {
        if (index < 0 || index >= results.size()) {
            throw new IllegalArgumentException("result index " + index + " is out of range: the '"
                    + (succeeded ? "then" : "otherwise") + "' branch has size " + results.size());
        }
        Object result = results.get(index);
        if (!asked.result.isInstance(result) || (!operations.isEmpty() && operations.get(index).kind != asked)) {
            throw new IllegalArgumentException("result " + index + " belongs to a different type of operation: "
                    + (operations.isEmpty() ? result : operations.get(index)));
        }
        return result;
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return (succeeded ? "then" : "otherwise") + " at revision " + revision + ": " + results;
    }
}
