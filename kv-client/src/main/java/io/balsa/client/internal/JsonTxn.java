package io.balsa.client.internal;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Sends a transaction that is already JSON, for {@code balsa txn}. It uses a method handle, because any method of
 * {@link BalsaClient} that another package could call directly would be a part of the API.
 */
public final class JsonTxn {
    private JsonTxn() {}

    /**
     * Commits a transaction, with the retries and outcomes of {@link BalsaClient#commit}.
     *
     * @param client the client that sends it
     * @param request the body of {@code POST /v1/txn}
     * @param options the options of the call
     * @return the body of the response
     */
    public static byte[] commit(BalsaClient client, byte[] request, CallOption... options) {
        try {
            MethodHandle commit = MethodHandles.privateLookupIn(BalsaClient.class, MethodHandles.lookup())
                    .findVirtual(
                            BalsaClient.class,
                            "commitJson",
                            MethodType.methodType(byte[].class, byte[].class, CallOption[].class));
            return (byte[]) commit.invokeExact(client, request, options);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new LinkageError("BalsaClient has no method commitJson", impossible);
        }
    }
}
