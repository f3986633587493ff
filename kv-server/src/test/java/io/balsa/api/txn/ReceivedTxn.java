package io.balsa.api.txn;

import io.balsa.http.Refused;
import io.balsa.kv.Command;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Exposes the server's transaction parser to tests in other packages. */
public final class ReceivedTxn {
    private ReceivedTxn() {}

    /** Returns the parsed transaction, or null if the server rejects it. */
    public static Command.@Nullable Txn read(byte[] body) {
        try {
            return TxnReader.read(ByteBuffer.wrap(body));
        } catch (Refused refused) {
            return null;
        }
    }
}
