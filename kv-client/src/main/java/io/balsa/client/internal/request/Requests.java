package io.balsa.client.internal.request;

import io.balsa.client.Key;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds calls from their HTTP requests, to which it adds the caller's options. */
final class Requests {
    static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
    static final byte[] NO_BODY = new byte[0];

    private Requests() {}

    /** Builds a read, and appends the consistency and the timeout to {@code target}. */
    static <T> Call<T> read(
            String verb, @Nullable Key key, RequestTarget target, Operation.Decoder<T> decoder, CallOptions options) {
        target.with(options.consistency()).withTimeout(options.deadline());
        return new Call<>(Operation.read(verb, key, target, decoder), options);
    }

    /**
     * Builds a write with the options' idempotency key, if any, and appends the timeout to {@code target}.
     *
     * @param json the request body, or {@link #NO_BODY}
     */
    static <T> Call<T> write(
            String verb,
            @Nullable Key key,
            String method,
            RequestTarget target,
            byte[] json,
            Operation.Decoder<T> decoder,
            CallOptions options) {
        options.checkUnfenced(verb);
        String full = options.withTimeout(target);
        Supplier<HttpTransport.Request> request = () -> {
            Map<String, String> headers = Precondition.NONE.headers(options.idempotencyKey());
            return new HttpTransport.Request(method, full, headers, () -> json)
                    .with(json.length == 0 ? Map.of() : JSON);
        };
        return new Call<>(Operation.write(verb, key, request, decoder), options);
    }
}
