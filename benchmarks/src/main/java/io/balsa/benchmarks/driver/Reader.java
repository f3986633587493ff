package io.balsa.benchmarks.driver;

import java.util.concurrent.CompletableFuture;

/** Reads what a {@link io.balsa.benchmarks.load.Driver} has written. Callable from any thread. */
public interface Reader extends AutoCloseable {
    /**
     * Reads a key linearizably. The result is an empty string if the key does not exist.
     *
     * @param key the key's number; see {@link io.balsa.benchmarks.load.Keys}
     */
    CompletableFuture<String> read(long key);

    @Override
    void close();
}
