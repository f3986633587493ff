package io.balsa.client;

import io.balsa.client.internal.protocol.TxnStep;

/** An immutable operation in a transaction. The static methods of {@link Txn} create operations. */
public final class TxnOperation {
    final TxnStep step;

    TxnOperation(TxnStep step) {
        this.step = step;
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return step.toString();
    }
}
