package io.balsa.benchmarks.store;

import io.balsa.benchmarks.cluster.Address;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** An application that uses its own key, caches all clients' keys, and holds one lock. */
public interface StoreClient extends AutoCloseable {
    /** The timeout of every call, which is the default of Balsa's client. */
    Duration TIMEOUT = Duration.ofSeconds(5);

    Duration RETRY_MAX = Duration.ofMinutes(1);
    long RETRY_PAUSE_MILLIS = 100;

    String PREFIX = "/cached";
    String VALUE = "v".repeat(256);

    /** Running totals, of which only differences are meaningful. */
    record Leadership(long changes, long transfers) {}

    /** Prepares only for puts and gets. Call either this or {@link #start} first. */
    default void connect() throws Exception {}

    /** Connects, starts the cache and acquires the lock. */
    void start() throws Exception;

    /** Writes the key, and returns the revision of the write. */
    CompletableFuture<Long> put();

    /** Reads the key linearizably. */
    CompletableFuture<?> get();

    /** Acquires a second lock, for which no other client competes. Closing the result releases it. */
    AutoCloseable lock() throws Exception;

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

    static long lostLocks(List<StoreClient> holders) throws Exception {
        long lost = 0;
        for (StoreClient holder : holders) {
            lost += retry(holder::holdsLock) ? 0 : 1;
        }
        return lost;
    }

    /** Retries a query while the cluster starts or recovers. */
    static <T> T retry(Callable<T> query) throws Exception {
        long begin = System.nanoTime();
        while (true) {
            try {
                return query.call();
            } catch (Exception failed) {
                if (failed instanceof InterruptedException || System.nanoTime() - begin > RETRY_MAX.toNanos()) {
                    throw failed;
                }
                Thread.sleep(RETRY_PAUSE_MILLIS);
            }
        }
    }

    /** Creates the clients of one system. */
    interface Factory {
        StoreClient create(List<Address> servers, String name, Duration lockTtl);
    }
}
