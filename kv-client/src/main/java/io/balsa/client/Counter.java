package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.support.OneLine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A number that many clients add to, kept under one key as decimal text; 0 while the key does not exist. Thread-safe, and asks nothing
 * until it is used: make as many for a key as you like. A value that is no number of 64 bits ends as {@link NotAppliedException} with
 * {@code not_a_number}, and so does a sum that would be none.
 */
public final class Counter {
    private final BalsaClient client;
    private final Key key;

    Counter(BalsaClient client, Key key) {
        this.client = client;
        this.key = TxnOperation.checked(key);
    }

    /**
     * Adds, and answers the sum. Counts once, however often the client had to repeat it; if that cannot be known within the deadline,
     * {@link UnknownOutcomeException}.
     *
     * @param by may be negative
     */
    public long add(long by, CallOption... options) {
        return client.commit(adding(by), options).number(0);
    }

    public CompletableFuture<Long> addAsync(long by, CallOption... options) {
        return Futures.map(client.commitAsync(adding(by), options), result -> result.number(0));
    }

    /** The number now. */
    public long get(CallOption... options) {
        return number(client.get(key, options));
    }

    public CompletableFuture<Long> getAsync(CallOption... options) {
        return Futures.map(client.getAsync(key, options), this::number);
    }

    private Txn adding(long by) {
        return Txn.when().then(Txn.increment(key, by));
    }

    private long number(Optional<KeyValue> found) {
        if (found.isEmpty()) {
            return 0;
        }
        String text = found.get().valueText();
        try {
            if (!text.matches("-?[0-9]+")) {
                throw new NumberFormatException("not as the servers write it");
            }
            return Long.parseLong(text);
        } catch (NumberFormatException another) {
            throw new NotAppliedException(
                    "not_a_number",
                    "get " + key + ": failed: the value is no number: " + OneLine.of(text),
                    List.of(),
                    another);
        }
    }
}
