package io.balsa.client;

import io.balsa.client.internal.protocol.TxnComparison;
import io.balsa.client.internal.routing.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * An immutable condition in a transaction. The static methods of {@link Txn} create conditions that test one key for
 * equality, and the methods here modify them: {@code modRevision("config/", 58).less().forPrefix()}. Values are
 * compared as unsigned bytes, and a missing key fails every comparison of values.
 */
public final class TxnCondition {
    final TxnComparison comparison;

    /** The cluster that has granted the lock which this condition tests, or null if that is unknown or there is none. */
    final @Nullable Cluster grantor;

    TxnCondition(TxnComparison comparison) {
        this(comparison, null);
    }

    TxnCondition(TxnComparison comparison, @Nullable Cluster grantor) {
        this.comparison = comparison;
        this.grantor = grantor;
    }

    /**
     * Requires the revision, version, value or count to be less than the one in this condition.
     *
     * @return the modified copy
     * @throws IllegalStateException if this condition tests a lock, or whether a key exists
     */
    public TxnCondition less() {
        return new TxnCondition(comparison.comparing("<"));
    }

    /**
     * Requires the revision, version, value or count to be greater than the one in this condition.
     *
     * @return the modified copy
     * @throws IllegalStateException if this condition tests a lock, or whether a key exists
     */
    public TxnCondition greater() {
        return new TxnCondition(comparison.comparing(">"));
    }

    /**
     * Requires the revision, version, value or count to differ from the one in this condition.
     *
     * @return the modified copy
     * @throws IllegalStateException if this condition tests a lock, or whether a key exists
     */
    public TxnCondition notEqual() {
        return new TxnCondition(comparison.comparing("!="));
    }

    /**
     * Treats the key as a prefix. The condition must then hold for every key with that prefix. If no key has the
     * prefix, the condition is evaluated as for a missing key.
     *
     * @return the modified copy
     * @throws IllegalStateException if the key is not valid UTF-8, or this condition tests a lock
     */
    public TxnCondition forPrefix() {
        return new TxnCondition(comparison.forPrefix());
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return comparison.toString();
    }
}
