package io.balsa.benchmarks.holds;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One client of a system, with its usual recipes. The methods that take something do not block. Not thread-safe. */
interface Recipes {
    String VALUE = "10.0.0.7:80";

    /** Starts to register a key. The future may complete before the key exists. */
    CompletableFuture<?> register(String key);

    /** Returns a future that completes when this client holds the lock. */
    CompletableFuture<?> lock(String name);

    /** Returns a future that completes when this client leads. */
    CompletableFuture<?> campaign(String name);

    /** Returns the number of keys, or of holders and waiters, that the servers have. */
    long count(Hold hold) throws Exception;

    /** Returns the index of the leader's last log entry, less the entries that this method has written. */
    long logIndex() throws Exception;

    /** Releases everything, and closes the client. */
    void leave() throws Exception;

    /** Starts to take {@code count} holds at the same time. */
    default CompletableFuture<?> take(Hold hold, int count) {
        return CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(number -> hold.directory() + "/" + number)
                .map(name -> switch (hold) {
                    case REGISTRATIONS -> register(name);
                    case LOCKS, WAITS -> lock(name);
                    case CANDIDATES -> campaign(name);
                })
                .toArray(CompletableFuture<?>[]::new));
    }
}
