package io.balsa.client.internal.cache;

import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.SuspendAwareClock;
import io.balsa.client.internal.watch.RetryingListener;
import io.balsa.client.internal.watch.WatchRequest;
import io.balsa.client.internal.watch.WatchSession;
import io.balsa.client.internal.watch.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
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

/** Keeps the keys with a prefix in memory, and notifies its listeners. It implements {@code CachedPrefix}. Thread-safe. */
public final class PrefixCache {
    /** State that is derived from the entries, and changes atomically with them. */
    public interface View {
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

        /** Returns whether the view has ignored a change that it has returned, because it cannot decode the value. */
        default boolean isUndecodable(Change change) {
            return false;
        }
    }

    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Condition revisionAdvanced = lock.writeLock().newCondition();
    /** Completes when the initial contents have been loaded. */
    private final CompletableFuture<?> ready;
    /** Completes {@link #ready} with the object that the caller gets. */
    private final Runnable markReady;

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

    /** Creates a cache with fixed contents. */
    public PrefixCache(Collection<KeyValue> items, View view) {
        ready = CompletableFuture.completedFuture(true);
        markReady = () -> {};
        this.view = view;
        withRetries = listener -> new RetryingListener(WatchRequest.prefix(""), listener, () -> false);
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
        var _ = view.prepare(all).apply(all);
    }

    private <T> PrefixCache(
            Watches watches,
            WatchRequest prefix,
            View view,
            Function<PrefixCache, T> wrap,
            CompletableFuture<T> result) {
        T wrapped = wrap.apply(this);
        ready = result;
        markReady = () -> result.complete(wrapped);
        withRetries = listener -> new RetryingListener(prefix, listener, watches::isClosing);
        this.view = view;
        listenerThreads = new ListenerThreads(watches::run, this::revision);
        nanoTime = watches.timer::nanoTimeWithSuspends;
        watch = watches.open(prefix.initialInPages(), new Updater(), this::ended);
    }

    /**
     * Opens a cache. The future completes when it is loaded, or fails with {@link NotAppliedException} at the deadline.
     *
     * @param wrap creates the result. It must not use the cache, which is still being constructed
     */
    public static <T> CompletableFuture<T> open(
            Watches watches, WatchRequest prefix, Duration deadline, View view, Function<PrefixCache, T> wrap) {
        CompletableFuture<T> result = new CompletableFuture<>();
        PrefixCache cached;
        try {
            cached = new PrefixCache(watches, prefix, view, wrap, result);
        } catch (NotAppliedException clientClosed) {
            return CompletableFuture.failedFuture(clientClosed);
        }
        Runnable disarm = watches.schedule(
                deadline,
                () -> cached.fail(
                        "deadline",
                        "the cache was not loaded within " + deadline.toMillis() + " ms" + cached.lastError));
        var _ = result.whenComplete((value, failure) -> {
            disarm.run();
            if (failure != null) {
                cached.close();
            }
        });
        return result;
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
            markReady.run();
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
            applied.add(PreviousEntries.set(change, now == null ? to.remove(change.key()) : to.put(change.key(), now)));
        }
        return applied;
    }

    /** Returns the changes that turn the entries into {@code listing}, which has the revision {@code last}. */
    private List<Change> differences(NavigableMap<Key, KeyValue> listing, long last) {
        List<Change> changes = new ArrayList<>();
        entries.forEach((key, old) -> {
            if (!listing.containsKey(key)) {
                changes.add(PreviousEntries.set(Change.delete(key, last), old));
            }
        });
        listing.forEach((key, now) -> {
            KeyValue old = entries.get(key);
            // Comparing revisions is not enough, because they repeat in a replaced cluster.
            if (!now.equals(old)) {
                changes.add(PreviousEntries.set(Change.put(now), old));
            }
        });
        return changes;
    }

    /** Queues changes for the listeners. The caller holds the write lock, so no listener can read the old state. */
    private void announce(long last, List<Change> changes) {
        subscriptions.forEach(subscription -> subscription.changed(last, changes));
    }

    /** Runs a query while neither the entries nor the {@link View} can change. */
    public <R> R read(Supplier<R> query) {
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

    public Optional<KeyValue> get(Key key) {
        lock.readLock().lock();
        try {
            return Optional.ofNullable(entries.get(key));
        } finally {
            lock.readLock().unlock();
        }
    }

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

    public boolean wasEmptied() {
        return read(() -> hasHadEntries && entries.isEmpty());
    }

    public long revision() {
        lock.readLock().lock();
        try {
            return revision;
        } finally {
            lock.readLock().unlock();
        }
    }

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

    public Duration staleFor() {
        lock.readLock().lock();
        try {
            return Duration.ofNanos(nanoTime.getAsLong() - currentAtNanos);
        } finally {
            lock.readLock().unlock();
        }
    }

    public Watch onChange(WatchListener listener) {
        return read(() -> {
            if (isClosed) {
                throw new NotAppliedException("closed", "onChange: failed: the cache has stopped");
            }
            CacheSubscription subscription = new CacheSubscription(
                    withRetries.apply(listener), view::isUndecodable, listenerThreads, subscriptions::remove);
            subscription.changed(0, view.listing(entries.values()));
            subscription.progress(revision);
            if (outage != null) {
                subscription.disconnected(outage);
            }
            subscriptions.add(subscription);
            return subscription;
        });
    }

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
