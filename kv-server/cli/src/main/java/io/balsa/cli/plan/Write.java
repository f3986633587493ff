package io.balsa.cli.plan;

import io.balsa.client.Key;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import io.balsa.client.TxnOperation;
import org.jspecify.annotations.Nullable;

/**
 * One conditional write.
 *
 * @param expectedRevision the key's {@code modRevision} when the plan was made, or 0 if it did not exist
 * @param replacedBytes the size of its value then
 * @param value null to delete the key
 * @param lease 0 for none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or shared.
record Write(Key key, long expectedRevision, int replacedBytes, byte @Nullable [] value, long lease) {
    boolean shrinks() {
        return value == null || value.length < replacedBytes;
    }

    TxnCondition condition() {
        return Txn.modRevision(key, expectedRevision);
    }

    TxnOperation operation() {
        if (value == null) {
            return Txn.delete(key);
        }
        return lease == 0 ? Txn.put(key, value) : Txn.put(key, value, lease);
    }
}
