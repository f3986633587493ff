package io.balsa.recipes;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import java.time.Duration;

/**
 * The other party of a {@link RecipeLifeCycle}. Its methods expose no client types, because the caller uses another
 * class loader.
 */
public final class RecipePeer {
    private static final Duration LONG = RecipeLifeCycle.TIME_MAX;

    private final BalsaClient client;

    RecipePeer(BalsaClient client) {
        this.client = client;
    }

    /** Acquires a lock, and returns the action that releases it. */
    public Runnable lock(String name) {
        return client.lock(name).ttl(LONG).acquire(LONG)::close;
    }

    /** Acquires the only permit, and returns the action that releases it. */
    public Runnable permit(String name) {
        return client.semaphore(name, 1).ttl(LONG).acquire(LONG)::close;
    }

    /** Acquires a read-write lock, and returns the action that releases it. */
    public Runnable readWriteLock(String name, boolean reads) {
        var lock = client.readWriteLock(name).ttl(LONG);
        return reads ? lock.acquireRead(LONG)::close : lock.acquireWrite(LONG)::close;
    }

    public void arrive(String barrier) {
        client.barrier(barrier, 2).await(LONG);
    }

    public void revoke(long lease) {
        client.endLeaseAsync(lease).handle((keys, expired) -> true).join();
    }

    public long put(String key) {
        return client.put(key, "peer", CallOption.exactlyOnce()).modRevision();
    }

    public void delete(String key) {
        client.delete(key);
    }

    public boolean exists(String key) {
        return client.get(key).isPresent();
    }
}
