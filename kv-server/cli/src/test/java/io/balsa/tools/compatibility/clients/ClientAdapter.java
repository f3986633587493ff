package io.balsa.tools.compatibility.clients;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.NotAppliedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Calls the client that {@link ClientBuild} has loaded it with, so it may use only the API of the oldest compared release. */
public final class ClientAdapter implements ComparedClient {
    private final BalsaClient client;

    public ClientAdapter(String endpoint, String token, boolean discovery) {
        client = BalsaClient.builder()
                .endpoints(endpoint)
                .token(token)
                .discovery(discovery)
                .inFlightMax(100_000)
                .build();
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value, Duration deadline) {
        return client.putAsync(key, value, CallOption.deadline(deadline));
    }

    @Override
    public CompletableFuture<?> increment(String key, Duration deadline) {
        return client.counter(key).addAsync(1, CallOption.deadline(deadline));
    }

    @Override
    public CompletableFuture<?> get(String key, Duration deadline) {
        return client.getAsync(key, CallOption.deadline(deadline)).thenApply(Optional::orElseThrow);
    }

    @Override
    public boolean isNotApplied(Throwable failure) {
        return failure instanceof NotAppliedException;
    }

    @Override
    public void close() {
        client.close();
    }
}
