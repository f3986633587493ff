package io.balsa.client;

/**
 * Sends a transaction that is already JSON, for {@code balsa txn}. It is not a part of the API.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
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
        return client.calls.await(TxnCalls.commit(request, client.resolve(options)));
    }
}
