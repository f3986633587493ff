package io.balsa.api.txn;

import io.balsa.http.Refused;
import io.balsa.kv.Command;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A transaction as a server reads it, for tests of those who send it. */
public final class ReceivedTxn {
    private ReceivedTxn() {}

    /** Null: the server refuses it. */
    public static Command.@Nullable Txn read(byte[] body) {
        try {
            return TxnReader.read(ByteBuffer.wrap(body));
        } catch (Refused refused) {
            return null;
        }
    }
}
