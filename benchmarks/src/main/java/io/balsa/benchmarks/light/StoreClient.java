package io.balsa.benchmarks.light;

import io.balsa.benchmarks.cluster.Address;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** An application that knows all endpoints, uses its own key, caches all clients' keys, and holds one lock. */
public interface StoreClient extends AutoCloseable {
    /** The timeout of every call, which is the default of Balsa's client. */
    Duration TIMEOUT = Duration.ofSeconds(5);

    String PREFIX = "/cached";
    String VALUE = "v".repeat(256);

    /** Running totals, of which only differences are meaningful. */
    record Leadership(long changes, long transfers) {}

    /** Starts the cache and acquires the lock. Must be called first. */
    void start() throws Exception;

    /** Writes the key, and returns the revision of the write. */
    CompletableFuture<Long> put();

    /** Reads the key linearizably. */
    CompletableFuture<?> get();

    /** Acquires and releases a second lock, for which no other client competes. */
    void lockAndUnlock() throws Exception;

    /** Returns whether the library guarantees that a put with this failure had no effect. */
    default boolean isNotApplied(Throwable failure) {
        return false;
    }

    /** Returns the highest revision of a key in the cache. */
    long cachedRevision();

    /** Returns whether the lock has been held without interruption. May query the servers. */
    boolean holdsLock() throws Exception;

    Leadership leadership() throws Exception;

    @Override
    void close();

    static <T> T await(CompletableFuture<T> call) throws Exception {
        return call.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Creates the clients of one system. */
    interface Factory {
        StoreClient create(List<Address> servers, String name, Duration lockTtl);
    }
}
