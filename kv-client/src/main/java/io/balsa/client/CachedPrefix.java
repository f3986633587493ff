package io.balsa.client;

import io.balsa.client.internal.support.SuspendAwareClock;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory cache of all keys with a prefix, kept up to date by a watch. This class is thread-safe.
 *
 * <p>Reads are served from local memory. The cache always shows a consistent state of the store: it never exposes part
 * of a transaction and never returns to an older state. It can lag behind the servers. Use {@link #await} to wait for a
 * specific write, and {@link #staleFor} to detect an outage.
 *
 * <p>If the cluster is replaced, as by a restore, the cache is reloaded, and its revision may decrease. Until then it keeps
 * the old entries, and its revision is -1.
 */
public final class CachedPrefix implements AutoCloseable {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Condition revisionAdvanced = lock.writeLock().newCondition();
    /** Completes when the initial contents have been loaded. */
    private final CompletableFuture<CachedPrefix> ready = new CompletableFuture<>();

    private final Watch watch;
    private volatile String lastError = "";

    // Guarded by the lock.
    private NavigableMap<Key, KeyValue> entries = new TreeMap<>();
    /** The snapshot of {@link #entries} that callers receive, or null if it must be rebuilt. */
    private @Nullable NavigableMap<Key, KeyValue> cachedSnapshot;

    private long revision = -1;
    private long currentAtNanos;
    private boolean isClosed;

    private CachedPrefix(Collection<KeyValue> items) {
        watch = this::ended;
        for (KeyValue item : items) {
            entries.put(item.key(), item);
            revision = Math.max(revision, item.modRevision());
        }
        currentAtNanos = SuspendAwareClock.SYSTEM.nanos();
        ready.complete(this);
    }

    /**
     * Creates a cache with fixed contents, for tests.
     *
     * @param items the entries to cache
     * @return the cache
     */
    public static CachedPrefix of(Collection<KeyValue> items) {
        return new CachedPrefix(Objects.requireNonNull(items, "items is null"));
    }

    private CachedPrefix(Watches watches, Watched prefix) {
        watch = watches.open(prefix.initial(), new Updater(), this::ended);
    }

    /**
     * Opens a cache. The future completes when it is loaded, or fails with {@link NotAppliedException} at the deadline.
     */
    static CompletableFuture<CachedPrefix> open(Watches watches, Watched prefix, Duration deadline) {
        CachedPrefix cached;
        try {
            cached = new CachedPrefix(watches, prefix);
        } catch (NotAppliedException clientClosed) {
            return CompletableFuture.failedFuture(clientClosed);
        }
        Runnable disarm = watches.schedule(
                deadline,
                () -> cached.fail(
                        "deadline",
                        "the cache was not loaded within " + deadline.toMillis() + " ms" + cached.lastError));
        var unused = cached.ready.whenComplete((value, failure) -> {
            disarm.run();
            if (failure != null) {
                cached.close();
            }
        });
        return cached.ready;
    }

    private boolean fail(String code, String why) {
        return ready.completeExceptionally(new NotAppliedException(code, "cached: failed: " + why, List.of(), null));
    }

    /**
     * Applies watch events to the cache. A new listing becomes visible only when it is complete. The fields are
     * accessed only from listener calls.
     */
    private final class Updater implements WatchSession.TlsListener, WatchSession.ClusterListener {
        /** The listing that is being loaded, or null while changes are applied directly to {@link #entries}. */
        private @Nullable NavigableMap<Key, KeyValue> next = new TreeMap<>();

        private boolean isListingComplete;

        @Override
        public void clusterReplaced() {
            lock.writeLock().lock();
            try {
                revision = -1;
            } finally {
                lock.writeLock().unlock();
            }
        }

        @Override
        public void reset(long last) {
            next = new TreeMap<>();
            isListingComplete = false;
        }

        @Override
        public void changed(Changes changes) {
            NavigableMap<Key, KeyValue> listing = next;
            if (listing != null) {
                apply(changes, listing);
                publishListing(changes.revision());
                return;
            }
            lock.writeLock().lock();
            try {
                apply(changes, entries);
                cachedSnapshot = null;
                advanceTo(changes.revision());
            } finally {
                lock.writeLock().unlock();
            }
        }

        @Override
        public void progress(long last) {
            isListingComplete = true;
            publishListing(last);
            lock.writeLock().lock();
            try {
                if (next == null) {
                    advanceTo(last);
                }
            } finally {
                lock.writeLock().unlock();
            }
            ready.complete(CachedPrefix.this);
        }

        @Override
        public void disconnected(String reason) {
            lastError = "; " + reason;
        }

        @Override
        public boolean tlsFailed(String reason) {
            return fail("tls_failed", reason);
        }

        @Override
        public void refused(NotAppliedException reason) {
            if (!ready.completeExceptionally(reason)) {
                // The cache goes stale, which staleFor() reports.
                WatchSession.TlsListener.super.refused(reason);
            }
        }

        /**
         * Replaces the cached entries with the reloaded listing, once that is complete. A listing from a lagging server
         * is not used while it is older than the cache.
         */
        private void publishListing(long last) {
            lock.writeLock().lock();
            try {
                if (next != null && isListingComplete && last >= revision) {
                    entries = next;
                    cachedSnapshot = null;
                    next = null;
                    advanceTo(last);
                }
            } finally {
                lock.writeLock().unlock();
            }
        }
    }

    private static void apply(Changes changes, NavigableMap<Key, KeyValue> to) {
        for (Change change : changes.changes()) {
            change.now().ifPresentOrElse(now -> to.put(change.key(), now), () -> to.remove(change.key()));
        }
    }

    private void advanceTo(long last) {
        revision = last;
        currentAtNanos = SuspendAwareClock.SYSTEM.nanos();
        revisionAdvanced.signalAll();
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
        lock.readLock().lock();
        try {
            return Optional.ofNullable(entries.get(key));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** {@return an immutable, consistent snapshot of all cached entries, sorted by key} */
    public NavigableMap<Key, KeyValue> snapshot() {
        lock.writeLock().lock();
        try {
            NavigableMap<Key, KeyValue> known = cachedSnapshot;
            if (known == null) {
                known = Collections.unmodifiableNavigableMap(new TreeMap<>(entries));
                cachedSnapshot = known;
            }
            return known;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** {@return the store revision up to which all changes are included in the cache} */
    public long revision() {
        lock.readLock().lock();
        try {
            return revision;
        } finally {
            lock.readLock().unlock();
        }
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
        long left = TimeUnit.NANOSECONDS.convert(timeMax);
        lock.writeLock().lockInterruptibly();
        try {
            while (revision < wanted && !isClosed && left > 0) {
                left = revisionAdvanced.awaitNanos(left);
            }
            return revision >= wanted;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Returns the time since a server last updated the cache or confirmed that it is current. A value above 20 seconds
     * means that no server is reachable, access was denied, or the cache is closed.
     *
     * @return the time since the last update or confirmation
     */
    public Duration staleFor() {
        lock.readLock().lock();
        try {
            return Duration.ofNanos(SuspendAwareClock.SYSTEM.nanos() - currentAtNanos);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Stops updating the cache. Its contents remain readable. */
    @Override
    public void close() {
        watch.close();
    }

    /** Wakes all waiters after the watch or the client was closed. */
    private void ended() {
        fail("closed", "it was closed");
        lock.writeLock().lock();
        try {
            isClosed = true;
            revisionAdvanced.signalAll();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
