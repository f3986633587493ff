package io.balsa.client.internal.request;

import io.balsa.client.AppendResult;
import io.balsa.client.Key;
import io.balsa.client.Lease;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.protocol.TxnRequest;
import io.balsa.client.internal.protocol.TxnResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the calls for transactions and appends. These are not idempotent, so each gets a random idempotency key unless
 * the caller provides one. A write ID replaces the random key.
 */
public final class TxnCalls {

    private TxnCalls() {}

    /** Builds a transaction, whose result {@code results} creates. */
    public static <T> Call<T> commit(TxnRequest txn, TxnResponse.Factory<T> results, CallOptions given) {
        if (given.lifetime() != null) {
            throw new IllegalArgumentException(
                    "the ttl and lease options do not apply to transactions; use Txn.put(key, value, lease) or Txn.putKeepingLease");
        }
        Operation.Decoder<T> decoder = reply -> TxnResponse.read(reply, txn, results);
        return commit("commit", null, BatchEntry.Queue.WRITES, txn, decoder, given);
    }

    /** Builds a transaction that takes a permit. Its idempotency key lets a repetition reveal that permit. */
    public static <T> Call<T> permit(Key prefix, TxnRequest txn, TxnResponse.Factory<T> results, CallOptions given) {
        Operation.Decoder<T> decoder = reply -> TxnResponse.read(reply, txn, results);
        return commit("permit", prefix, BatchEntry.Queue.ACQUISITIONS, txn, decoder, given)
                .usingSession(false);
    }

    private static <T> Call<T> commit(
            String verb,
            @Nullable Key key,
            BatchEntry.Queue queue,
            TxnRequest txn,
            Operation.Decoder<T> decoder,
            CallOptions given) {
        byte[] body = txn.body();
        Call<T> call = idempotent(verb, key, RequestTarget.path("/v1/txn"), Requests.JSON, body, decoder, given);
        return call.requiring(leases(txn, given))
                .batchedAs(
                        txn.isSmall()
                                ? call.options()
                                        .batchEntry(queue, BatchEntry.Op.TXN, null, body, Precondition.NONE, null)
                                : null);
    }

    public static Call<byte[]> commit(byte[] json, CallOptions given) {
        return idempotent("commit", null, RequestTarget.path("/v1/txn"), Requests.JSON, json, TxnResponse::body, given)
                .requiring(given.requiredLeases());
    }

    public static Call<AppendResult> append(Key prefix, byte[] value, CallOptions given) {
        Objects.requireNonNull(prefix, "prefix is null");
        given.checkMayCreate("append");
        RequestTarget target = RequestTarget.key(prefix).with(given.lifetime());
        Call<AppendResult> call = idempotent("append", prefix, target, Map.of(), value, Responses::appended, given);
        return call.requiring(given.requiredLeases())
                .batchedAs(KeyCalls.batchEntry(
                        BatchEntry.Queue.WRITES,
                        BatchEntry.Op.APPEND,
                        prefix,
                        value,
                        Precondition.NONE,
                        given.lifetime(),
                        call.options()));
    }

    private static List<Lease> leases(TxnRequest txn, CallOptions options) {
        Stream<Lease> ofKeys = Stream.concat(txn.then().stream(), txn.otherwise().stream())
                .flatMap(operation -> operation.leases().stream());
        return Stream.concat(ofKeys, options.requiredLeases().stream()).toList();
    }

    private static <T> Call<T> idempotent(
            String verb,
            @Nullable Key key,
            RequestTarget target,
            Map<String, String> headers,
            byte[] body,
            Operation.Decoder<T> decoder,
            CallOptions given) {
        CallOptions options = given.withIdempotencyKey();
        String full = options.withTimeout(target);
        Supplier<HttpTransport.Request> request = () ->
                new HttpTransport.Request("POST", full, options.headers(Precondition.NONE), () -> body).with(headers);
        return new Call<>(Operation.write(verb, key, request, decoder), options).usingSession(options.allowsSession());
    }
}
