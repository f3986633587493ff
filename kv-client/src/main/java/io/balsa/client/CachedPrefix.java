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
 * A copy in memory of all keys with a prefix, kept up to date by a watch. Thread-safe.
 *
 * <p>What it shows is always a state that the store had, never a part of a change, and it never goes back to an older one. How far it is
 * behind depends on the network: {@link #await} waits for a change of your own, and {@link #staleFor} grows while no server can be
 * reached. Reading it asks nobody and never waits for the network.
 */
public final class CachedPrefix implements AutoCloseable {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Condition newer = lock.writeLock().newCondition();
    /** Completed with the first state. */
    private final CompletableFuture<CachedPrefix> ready = new CompletableFuture<>();

    private final Watch watch;
    private volatile String trouble = "";

    // Guarded by the lock.
    private NavigableMap<Key, KeyValue> shown = new TreeMap<>();
    /** The same, unless it has changed since; handed out. */
    private @Nullable NavigableMap<Key, KeyValue> copy;

    private long revision = -1;
    private long currentAtNanos;
    private boolean isClosed;

    private CachedPrefix(Collection<KeyValue> items) {
        watch = this::ended;
        for (KeyValue item : items) {
            shown.put(item.key(), item);
            revision = Math.max(revision, item.modRevision());
        }
        currentAtNanos = SuspendAwareClock.SYSTEM.nanos();
        ready.complete(this);
    }

    /** One that shows these keys and follows nothing, for tests of programs that read one. */
    public static CachedPrefix of(Collection<KeyValue> items) {
        return new CachedPrefix(Objects.requireNonNull(items, "items is null"));
    }

    private CachedPrefix(Watches watches, Watched prefix) {
        watch = watches.open(prefix.initial(), new Follower(), this::ended);
    }

    /** One that shows a state, or {@link NotAppliedException} when there is none within the deadline. */
    static CompletableFuture<CachedPrefix> open(Watches watches, Watched prefix, Duration deadline) {
        CachedPrefix cached;
        try {
            cached = new CachedPrefix(watches, prefix);
        } catch (NotAppliedException clientClosed) {
            return CompletableFuture.failedFuture(clientClosed);
        }
        Runnable disarm = watches.guard(
                deadline,
                () -> cached.fail("deadline", "not there within " + deadline.toMillis() + " ms" + cached.trouble));
        var unused = cached.ready.whenComplete((value, failure) -> {
            disarm.run();
            if (failure != null) {
                cached.close();
            }
        });
        return cached.ready;
    }

    private void fail(String code, String why) {
        ready.completeExceptionally(new NotAppliedException(code, "cached: failed: " + why, List.of(), null));
    }

    /** Follows the store, and shows what it has once that is whole. Its state belongs to the watch's calls. */
    private final class Follower implements WatchListener {
        /** What is not shown yet; null: {@link #shown} is followed. */
        private @Nullable NavigableMap<Key, KeyValue> next = new TreeMap<>();

        private boolean isWhole;

        @Override
        public void reset(long last) {
            next = new TreeMap<>();
            isWhole = false;
        }

        @Override
        public void changed(Changes changes) {
            NavigableMap<Key, KeyValue> hidden = next;
            if (hidden != null) {
                apply(changes, hidden);
                show(changes.revision());
                return;
            }
            lock.writeLock().lock();
            try {
                apply(changes, shown);
                copy = null;
                isAt(changes.revision());
            } finally {
                lock.writeLock().unlock();
            }
        }

        @Override
        public void progress(long last) {
            isWhole = true;
            show(last);
            lock.writeLock().lock();
            try {
                if (next == null) {
                    isAt(last);
                }
            } finally {
                lock.writeLock().unlock();
            }
            ready.complete(CachedPrefix.this);
        }

        @Override
        public void disconnected(String reason) {
            trouble = "; " + reason;
        }

        @Override
        public void refused(NotAppliedException reason) {
            if (!ready.completeExceptionally(reason)) {
                WatchListener.super.refused(reason); // What is shown grows old, and staleFor says so.
            }
        }

        /** Unless the store has yet to reach what was shown before: the servers may be others now, with an older copy of it. */
        private void show(long last) {
            lock.writeLock().lock();
            try {
                if (next != null && isWhole && last >= revision) {
                    shown = next;
                    copy = null;
                    next = null;
                    isAt(last);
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

    private void isAt(long last) {
        revision = last;
        currentAtNanos = SuspendAwareClock.SYSTEM.nanos();
        newer.signalAll();
    }

    /** The key's value and history; empty when it does not exist, or has another prefix. */
    public Optional<KeyValue> get(String key) {
        return get(Key.of(key));
    }

    public Optional<KeyValue> get(Key key) {
        lock.readLock().lock();
        try {
            return Optional.ofNullable(shown.get(key));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** All keys as they were at one moment, in their order. It does not change any more, and cannot be changed. */
    public NavigableMap<Key, KeyValue> snapshot() {
        lock.writeLock().lock();
        try {
            NavigableMap<Key, KeyValue> known = copy;
            if (known == null) {
                known = Collections.unmodifiableNavigableMap(new TreeMap<>(shown));
                copy = known;
            }
            return known;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** All changes up to here are in what is shown. */
    public long revision() {
        lock.readLock().lock();
        try {
            return revision;
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Waits until a change is shown, for instance one's own: {@code cached.await(client.put("app/a", "x").modRevision(), …)}. A revision
     * that changed other keys only may take 20 seconds to be heard of.
     *
     * @return false: it is not within {@code timeMax}, or this was closed
     */
    public boolean await(long wanted, Duration timeMax) throws InterruptedException {
        long left = TimeUnit.NANOSECONDS.convert(timeMax);
        lock.writeLock().lockInterruptibly();
        try {
            while (revision < wanted && !isClosed && left > 0) {
                left = newer.awaitNanos(left);
            }
            return revision >= wanted;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Returns the time since a server last updated this copy or confirmed that it is current. That happens at least every 20 seconds, so a
     * longer time means that no server is reachable, access was denied, or this cache is closed.
     */
    public Duration staleFor() {
        lock.readLock().lock();
        try {
            return Duration.ofNanos(SuspendAwareClock.SYSTEM.nanos() - currentAtNanos);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Follows the store no longer. What is shown stays. */
    @Override
    public void close() {
        watch.close();
    }

    /** The watch was closed, here or with the client. */
    private void ended() {
        fail("closed", "it was closed");
        lock.writeLock().lock();
        try {
            isClosed = true;
            newer.signalAll();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
