package io.balsa.client;

import io.balsa.client.internal.cache.PrefixCache;
import java.time.Duration;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;

/**
 * An in-memory cache of all keys with a prefix, kept up to date by a watch. This class is thread-safe.
 *
 * <p>Reads are served from local memory. The cache always shows a consistent state of the store: it never exposes part
 * of a transaction and never returns to an older state. It can lag behind the servers. Use {@link #await} to wait for a
 * specific write, and {@link #staleFor} to detect an outage. To react to changes, use {@link #onChange}. For decoded
 * values, use {@link TypedKeys#cached(String, CallOption...)}.
 *
 * <p>If the cluster is replaced, as by a restore, the cache is reloaded, and its revision may decrease. Until then it keeps
 * the old entries, and its revision is -1.
 */
public final class CachedPrefix implements AutoCloseable {
    private final PrefixCache cache;

    CachedPrefix(PrefixCache cache) {
        this.cache = cache;
    }

    /**
     * Creates a cache with fixed contents, for tests.
     *
     * @param items the entries to cache
     * @return the cache
     */
    public static CachedPrefix of(Collection<KeyValue> items) {
        return new CachedPrefix(new PrefixCache(Objects.requireNonNull(items, "items is null"), PrefixCache.View.NONE));
    }

    /**
     * Looks up a key in the cache.
     *
     * @param key the key
     * @return the entry, or empty if the key does not exist or is outside the prefix
     */
    public Optional<KeyValue> get(String key) {
        return get(Key.of(key));
    }

    /**
     * Looks up a key in the cache.
     *
     * @param key the key
     * @return the entry, or empty if the key does not exist or is outside the prefix
     */
    public Optional<KeyValue> get(Key key) {
        return cache.get(key);
    }

    /** {@return an immutable, consistent snapshot of all cached entries, sorted by key} */
    public NavigableMap<Key, KeyValue> snapshot() {
        return cache.snapshot();
    }

    /**
     * Returns whether the cache is empty because its keys were deleted. It is false for a cache that has always been
     * empty, or whose cluster was replaced by one without these keys.
     *
     * @return true if the cache is empty, but has had an entry from the same cluster
     */
    public boolean wasEmptied() {
        return cache.wasEmptied();
    }

    /** {@return the store revision up to which all changes are included in the cache} */
    public long revision() {
        return cache.revision();
    }

    /**
     * Waits until the cache has reached a revision. If that revision changed only keys outside the prefix, this can
     * take up to 20 seconds.
     *
     * @param wanted the revision to wait for, such as the {@link PutResult#modRevision} of a write
     * @param timeMax the maximum time to wait
     * @return true if the revision was reached, or false if the wait timed out or the cache was closed
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean await(long wanted, Duration timeMax) throws InterruptedException {
        return cache.await(wanted, timeMax);
    }

    /**
     * Returns the time since a server last updated the cache or confirmed that it is current. A value above 20 seconds
     * means that no server is reachable, access was denied, or the cache is closed.
     *
     * @return the time since the last update or confirmation
     */
    public Duration staleFor() {
        return cache.staleFor();
    }

    /**
     * Reports the current entries, if there are any, with the revision 0, and then each change with its
     * {@linkplain Change#previous previous entry}. When the listener runs, the cache shows that change or a later one.
     *
     * <p>The listener never receives {@code reset}. After a reload, it receives the differences in one call, and the
     * deletes among them have the revision of the reload. If it falls several MiB behind, further revisions are also
     * combined. A transaction is never split.
     *
     * <p>The rules for threads and exceptions in {@link WatchListener} apply. A listener that blocks or throws delays
     * neither the cache nor other listeners.
     *
     * @param listener the listener to notify
     * @return a handle that removes the listener; closing the cache also removes it
     * @throws NotAppliedException with the code {@code closed} if the cache has stopped
     */
    public Watch onChange(WatchListener listener) {
        return cache.onChange(Objects.requireNonNull(listener, "listener is null"));
    }

    /** Stops updating the cache and notifying its listeners. Its contents remain readable. */
    @Override
    public void close() {
        cache.close();
    }
}
