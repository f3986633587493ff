package io.balsa.client;

import java.time.Duration;

/** Exposes the client's encoding of a transaction to the server's tests. */
public final class SentTxn {
    private static final CallOptions OPTIONS =
            new CallOptions(Duration.ofSeconds(5), Consistency.LINEARIZABLE, null, null, null, () -> 0, false);

    private SentTxn() {}

    public static byte[] body(Txn txn) {
        return TxnCalls.commit(txn, OPTIONS).operation().request().get().body().get();
    }
}
