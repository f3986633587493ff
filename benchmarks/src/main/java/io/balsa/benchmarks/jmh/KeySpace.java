package io.balsa.benchmarks.jmh;

import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Values;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Key;
import io.balsa.client.PutResult;
import io.balsa.client.Txn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** The keys and locks of one trial under a random prefix, and the calls on them. */
final class KeySpace implements AutoCloseable {
    private static final int LOADERS = 256;
    /** One request deletes the keys that differ only in this many last digits, which is within the server's limit. */
    private static final int DIGITS_PER_DELETE = 3;

    private static final int KEYS_PER_DELETE = 1000;
    /** Cold servers on a busy machine can exceed the default deadline, which must not fail a trial outside its measurement. */
    private static final CallOption UNTIMED = CallOption.deadline(Duration.ofMinutes(1));

    private final String prefix =
            "jmh-%08x/".formatted(ThreadLocalRandom.current().nextInt());
    private final Values values = new Values(Samples.VALUE_BYTES);
    private final AtomicInteger loaded = new AtomicInteger();
    private final BalsaClient client;
    private final long[] modRevisions;

    KeySpace(List<String> endpoints, int keys) {
        // Callbacks only start the next call and never block, so they need no thread pool.
        this.client = BalsaClient.builder()
                .endpoints(endpoints)
                .callbackExecutor(Runnable::run)
                .build();
        this.modRevisions = new long[keys];
    }

    /** Writes every key once. */
    void load() throws InterruptedException, ExecutionException {
        Callers.start(LOADERS, caller -> {
                    int number = loaded.getAndIncrement();
                    return number < modRevisions.length
                            ? remember(number, client.putAsync(key(number), values.next(), UNTIMED))
                            : null;
                })
                .awaitEnd();
    }

    /** Starts an operation on a random key. Each caller has a share of the keys and a lock, so none conflicts. */
    CompletableFuture<?> start(Operation operation, int caller, int callers) {
        int share = (modRevisions.length - 1 - caller) / callers + 1;
        int number = caller + callers * ThreadLocalRandom.current().nextInt(share);
        return switch (operation) {
            case PUT -> client.putAsync(key(number), values.next());
            case GET -> client.getAsync(key(number)).thenApply(Optional::orElseThrow);
            case CAS -> remember(number, client.compareAndSetAsync(key(number), values.next(), modRevisions[number]));
            case TXN -> transact(key(number), key((number + 1) % modRevisions.length));
            // The client sends the release in the background, and the caller's next acquisition waits for it.
            case LOCK ->
                client.lock(prefix + caller).acquireAsync(Duration.ZERO).thenAccept(Held::close);
        };
    }

    private CompletableFuture<?> remember(int number, CompletableFuture<PutResult> write) {
        return write.thenAccept(result -> modRevisions[number] = result.modRevision());
    }

    private CompletableFuture<?> transact(Key first, Key second) {
        Txn txn = Txn.when(Txn.present(first)).then(Txn.put(first, values.next()), Txn.put(second, values.next()));
        return client.commitAsync(txn).thenAccept(result -> {
            if (!result.succeeded()) {
                throw new IllegalStateException(first + " is missing");
            }
        });
    }

    /** Reads the store's revision. */
    long revision() {
        return client.commit(Txn.when().then(Txn.get(key(0))), UNTIMED).revision();
    }

    private Key key(int number) {
        return Key.of(prefix + Keys.text(number));
    }

    void deleteKeys() {
        for (int first = 0; first < Math.min(loaded.get(), modRevisions.length); first += KEYS_PER_DELETE) {
            String name = prefix + Keys.text(first);
            client.deletePrefix(name.substring(0, name.length() - DIGITS_PER_DELETE), UNTIMED);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
