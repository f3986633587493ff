package io.balsa.benchmarks.light;

import io.balsa.benchmarks.client.Adapter;
import io.balsa.benchmarks.client.Retry;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Target;
import io.balsa.benchmarks.load.Values;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** A client that uses its own key, caches all applications' keys, and holds one lock. */
public final class Application implements AutoCloseable {
    /** The time after which a call of the light load has failed, which is the default of Balsa's client. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    public static final int VALUE_BYTES = 256;

    private static final byte[] VALUE = new Values(VALUE_BYTES).next();
    private static final String KEYS = "cached";
    private static final String LOCKS = "locks";

    private final Adapter client;
    private final String key;
    private final LongSupplier cachedRevision;
    private final Callable<Boolean> holdsLock;
    private final Callable<Store.Grant> briefLock;

    private Application(Adapter client, String name) throws Exception {
        this.client = client;
        this.key = KEYS + "/" + name;
        Retry.createDirectory(client, KEYS);
        Retry.createDirectory(client, LOCKS);
        client.putAndWait(key, VALUE); // In ZooKeeper, the first put takes two requests.
        this.cachedRevision = client.cache(KEYS);
        this.holdsLock = client.hold(LOCKS + "/" + name);
        this.briefLock = client.lock(Store.Recipe.LOCK, LOCKS + "/" + name + "-brief");
    }

    /** Connects, starts the cache and acquires the lock. */
    public static Application start(Target target, String name) throws Exception {
        Adapter client = target.connect();
        try {
            return new Application(client, name);
        } catch (Exception failure) { // The client libraries declare Exception.
            client.close();
            throw failure;
        }
    }

    /** Writes the key, and returns the revision of the write. */
    public CompletableFuture<Long> put() {
        return client.put(key, VALUE);
    }

    /** Reads the key linearizably. */
    public CompletableFuture<?> get() {
        return client.get(key);
    }

    /** Acquires and releases a second lock, for which no other client competes. */
    public void lockBriefly() throws Exception {
        briefLock.call().release().close();
    }

    /** Returns whether the lock has been held without interruption. */
    public boolean holdsLock() throws Exception {
        return Retry.call(holdsLock);
    }

    public Adapter.Leadership leadership() throws Exception {
        return Retry.call(client::leadership);
    }

    long cachedRevision() {
        return cachedRevision.getAsLong();
    }

    boolean isNotApplied(Throwable failure) {
        return client.isNotApplied(failure);
    }

    @Override
    public void close() {
        client.close();
    }
}
