package io.balsa.client;

import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.SuspendAwareClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
    /** State that is derived from the entries, and changes atomically with them. */
    interface View {
        View NONE = new View() {};

        /**
         * Prepares for changes while the cache is still readable. Returns the action that applies them under the write
         * lock, and converts the applied changes for the listeners. Both steps may be repeated after an error.
         */
        default UnaryOperator<List<Change>> prepare(List<Change> changes) {
            return UnaryOperator.identity();
        }

        /** Returns what a new listener gets first. */
        default List<Change> listing(Collection<KeyValue> entries) {
            return entries.stream().map(Change::put).toList();
        }
    }

    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Condition revisionAdvanced = lock.writeLock().newCondition();
    /** Completes when the initial contents have been loaded. */
    private final CompletableFuture<CachedPrefix> ready = new CompletableFuture<>();

    private final List<CacheSubscription> subscriptions = new CopyOnWriteArrayList<>();
    private final Function<WatchListener, RetryingListener> withRetries;
    private final Executor listenerThreads;
    private final LongSupplier nanoTime;
    private final View view;
    private final Watch watch;
    private volatile String lastError = "";

    // Guarded by the lock.
    private NavigableMap<Key, KeyValue> entries = new TreeMap<>();
    /** The snapshot of {@link #entries} that callers receive, or null if it must be rebuilt. */
    private @Nullable NavigableMap<Key, KeyValue> cachedSnapshot;

    private long revision = -1;
    /** Whether the cache has had an entry from the cluster that it was last loaded from. */
    private boolean hasHadEntries;

    private long currentAtNanos;
    /** The cause of the current outage, or null if there is none. */
    private @Nullable String outage;

    private boolean isClosed;

    CachedPrefix(Collection<KeyValue> items, View view) {
        this.view = view;
        withRetries = listener -> new RetryingListener(Watched.prefix(""), listener, () -> false);
        listenerThreads =
                task -> new DaemonThreads("balsa-client-watch").newThread(task).start();
        nanoTime = SuspendAwareClock.SYSTEM::nanos;
        watch = this::ended;
        for (KeyValue item : items) {
            entries.put(item.key(), item);
            revision = Math.max(revision, item.modRevision());
        }
        currentAtNanos = nanoTime.getAsLong();
        List<Change> all = View.NONE.listing(entries.values());
        var unused = view.prepare(all).apply(all);
        ready.complete(this);
    }

    /**
     * Creates a cache with fixed contents, for tests.
     *
     * @param items the entries to cache
     * @return the cache
     */
    public static CachedPrefix of(Collection<KeyValue> items) {
        return new CachedPrefix(Objects.requireNonNull(items, "items is null"), View.NONE);
    }

    private CachedPrefix(Watches watches, Watched prefix, View view) {
        withRetries = listener -> new RetryingListener(prefix, listener, watches::isClosing);
        this.view = view;
        listenerThreads = new ListenerThreads(watches::run, this::revision);
        nanoTime = watches.timer::nanoTimeWithSuspends;
        watch = watches.open(prefix.initial(), new Updater(), this::ended);
    }

    /**
     * Opens a cache. The future completes when it is loaded, or fails with {@link NotAppliedException} at the deadline.
     */
    static CompletableFuture<CachedPrefix> open(Watches watches, Watched prefix, Duration deadline, View view) {
        CachedPrefix cached;
        try {
            cached = new CachedPrefix(watches, prefix, view);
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
        return ready.completeExceptionally(new NotAppliedException(code, "cached: failed: " + why));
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
            UnaryOperator<List<Change>> updateView = view.prepare(changes.changes());
            lock.writeLock().lock();
            try {
                List<Change> applied = apply(changes, entries);
                cachedSnapshot = null;
                List<Change> announced = updateView.apply(applied);
                advanceTo(changes.revision());
                announce(changes.revision(), announced);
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
                    subscriptions.forEach(subscription -> subscription.progress(last));
                }
            } finally {
                lock.writeLock().unlock();
            }
            ready.complete(CachedPrefix.this);
        }

        @Override
        public void disconnected(String reason) {
            lastError = "; " + reason;
            lock.writeLock().lock();
            try {
                outage = reason;
                subscriptions.forEach(subscription -> subscription.disconnected(reason));
            } finally {
                lock.writeLock().unlock();
            }
        }

        @Override
        public boolean tlsFailed(String reason) {
            return fail("tls_failed", reason);
        }

        @Override
        public void refused(NotAppliedException reason) {
            if (ready.completeExceptionally(reason)) {
                return;
            }
            markClosed(); // The cache goes stale, which staleFor() reports.
            if (subscriptions.isEmpty()) {
                WatchSession.TlsListener.super.refused(reason);
            }
            subscriptions.forEach(subscription -> subscription.refused(reason));
            // Returning closes the watch, which would drop the events that the listeners have yet to receive.
            subscriptions.forEach(CacheSubscription::awaitClosed);
        }

        /**
         * Replaces the cached entries with the reloaded listing, once that is complete. A listing from a lagging server
         * is not used while it is older than the cache.
         */
        private void publishListing(long last) {
            NavigableMap<Key, KeyValue> listing = next;
            if (listing == null || !isListingComplete || last < revision()) {
                return;
            }
            List<Change> missed = read(() -> differences(listing, last));
            UnaryOperator<List<Change>> updateView = view.prepare(missed);
            lock.writeLock().lock();
            try {
                // These steps can run out of memory. They come first, so that a retry finds the same differences.
                announce(last, updateView.apply(missed));
                hasHadEntries &= revision >= 0;
                entries = listing;
                cachedSnapshot = null;
                next = null;
                advanceTo(last);
            } finally {
                lock.writeLock().unlock();
            }
        }
    }

    /** Applies changes, and returns them with the entries that they replaced. */
    private static List<Change> apply(Changes changes, NavigableMap<Key, KeyValue> to) {
        List<Change> applied = new ArrayList<>();
        for (Change change : changes.changes()) {
            KeyValue now = change.now().orElse(null);
            applied.add(change.replacing(now == null ? to.remove(change.key()) : to.put(change.key(), now)));
        }
        return applied;
    }

    /** Returns the changes that turn the entries into {@code listing}, which has the revision {@code last}. */
    private List<Change> differences(NavigableMap<Key, KeyValue> listing, long last) {
        List<Change> changes = new ArrayList<>();
        entries.forEach((key, old) -> {
            if (!listing.containsKey(key)) {
                changes.add(Change.delete(key, last).replacing(old));
            }
        });
        listing.forEach((key, now) -> {
            KeyValue old = entries.get(key);
            // Comparing revisions is not enough, because they repeat in a replaced cluster.
            if (!now.equals(old)) {
                changes.add(Change.put(now).replacing(old));
            }
        });
        return changes;
    }

    /** Queues changes for the listeners. The caller holds the write lock, so no listener can read the old state. */
    private void announce(long last, List<Change> changes) {
        subscriptions.forEach(subscription -> subscription.changed(last, changes));
    }

    /** Runs a query while neither the entries nor the {@link View} can change. */
    <R> R read(Supplier<R> query) {
        lock.readLock().lock();
        try {
            return query.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    private void advanceTo(long last) {
        hasHadEntries |= !entries.isEmpty();
        revision = last;
        outage = null;
        currentAtNanos = nanoTime.getAsLong();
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

    /**
     * Returns whether the cache is empty because its keys were deleted. It is false for a cache that has always been
     * empty, or whose cluster was replaced by one without these keys.
     *
     * @return true if the cache is empty, but has had an entry from the same cluster
     */
    public boolean wasEmptied() {
        return read(() -> hasHadEntries && entries.isEmpty());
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
            return Duration.ofNanos(nanoTime.getAsLong() - currentAtNanos);
        } finally {
            lock.readLock().unlock();
        }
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
        Objects.requireNonNull(listener, "listener is null");
        return read(() -> {
            if (isClosed) {
                throw new NotAppliedException("closed", "onChange: failed: the cache has stopped");
            }
            CacheSubscription subscription =
                    new CacheSubscription(withRetries.apply(listener), listenerThreads, subscriptions::remove);
            subscription.changed(0, view.listing(entries.values()));
            subscription.progress(revision);
            if (outage != null) {
                subscription.disconnected(outage);
            }
            subscriptions.add(subscription);
            return subscription;
        });
    }

    /** Stops updating the cache and notifying its listeners. Its contents remain readable. */
    @Override
    public void close() {
        watch.close();
    }

    /** Wakes all waiters and removes the listeners after the watch or the client was closed. */
    private void ended() {
        fail("closed", "it was closed");
        markClosed();
        subscriptions.forEach(CacheSubscription::close);
    }

    private void markClosed() {
        lock.writeLock().lock();
        try {
            isClosed = true;
            revisionAdvanced.signalAll();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
