package io.balsa.benchmarks.client;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** A {@link Store} with the recipes that last until the client is closed, and with queries about its cluster. */
public interface Adapter extends Store {
    /** Running totals, of which only differences are meaningful. */
    record Leadership(long changes, long transfers) {}

    /** Starts to register a key. The future may complete before the key exists. */
    CompletableFuture<?> register(String key, String value);

    /** Returns a future that completes when this client holds the lock. */
    CompletableFuture<?> lockAsync(String name);

    /** Returns a future that completes when this client leads. */
    CompletableFuture<?> campaign(String name);

    /** Acquires a lock, and returns a check of whether it has been held without interruption, which may query the servers. */
    Callable<Boolean> hold(String name) throws Exception;

    /** Starts a cache of a directory, and returns a supplier of the highest revision in it. */
    LongSupplier cache(String directory);

    /** Starts a watch to which the server sends its own copy of each event. */
    void watchKey(String key, Runnable onEvent) throws Exception;

    /** Returns the number of holders and waiters of all clients' locks in a directory. */
    long queueEntries(String directory) throws Exception;

    /** Returns the index of the first server's last log entry, less the entries that this client's queries have written. */
    long logIndex() throws Exception;

    Leadership leadership() throws Exception;

    /** Returns whether the library guarantees that a put with this failure had no effect. */
    default boolean isNotApplied(Throwable failure) {
        return false;
    }
}
