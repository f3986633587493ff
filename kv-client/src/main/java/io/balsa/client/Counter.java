package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.support.OneLine;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed atomic counter, stored as decimal text under one key. A missing key counts as 0. This class is
 * thread-safe, and any number of instances can share a key.
 *
 * <p>If the value or a sum is not a 64-bit integer, the call throws a {@link NotAppliedException} with the code
 * {@code not_a_number}.
 */
public final class Counter {
    private final BalsaClient client;
    private final Key key;

    Counter(BalsaClient client, Key key) {
        this.client = client;
        this.key = Objects.requireNonNull(key, "key is null");
    }

    /**
     * Atomically adds to the counter. The addition is applied at most once, even if the client retries it.
     *
     * @param by the amount to add, which may be negative
     * @param options overrides of the client's defaults for this call
     * @return the new value
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public long add(long by, CallOption... options) {
        return client.commit(adding(by, options), options).number(0);
    }

    /**
     * Asynchronous version of {@link #add(long, CallOption...)}.
     *
     * @param by the amount to add, which may be negative
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the new value
     */
    public CompletableFuture<Long> addAsync(long by, CallOption... options) {
        return Futures.map(client.commitAsync(adding(by, options), options), result -> result.number(0));
    }

    /**
     * Reads the counter.
     *
     * @param options overrides of the client's defaults for this call
     * @return the current value
     * @throws NotAppliedException if the request fails
     */
    public long get(CallOption... options) {
        return number(client.get(key, options));
    }

    /**
     * Asynchronous version of {@link #get(CallOption...)}.
     *
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the current value
     */
    public CompletableFuture<Long> getAsync(CallOption... options) {
        return Futures.map(client.getAsync(key, options), this::number);
    }

    private Txn adding(long by, CallOption... options) {
        if (client.resolve(options).lifetime() != null) {
            throw new IllegalArgumentException(
                    "the ttl and lease options do not apply to add; for a counter that expires,"
                            + " first call client.create(key, \"0\", option), whose lease every addition keeps");
        }
        return Txn.when().then(Txn.increment(key, by));
    }

    private long number(Optional<KeyValue> found) {
        if (found.isEmpty()) {
            return 0;
        }
        String text = found.get().valueText();
        try {
            if (!text.matches("-?[0-9]+")) {
                throw new NumberFormatException("not a decimal integer");
            }
            return Long.parseLong(text);
        } catch (NumberFormatException another) {
            throw new NotAppliedException(
                    "not_a_number",
                    "get " + key + ": failed: the value is not a 64-bit integer: " + OneLine.of(text),
                    List.of(),
                    another);
        }
    }
}
