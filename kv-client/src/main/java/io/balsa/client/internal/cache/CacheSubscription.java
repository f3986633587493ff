package io.balsa.client.internal.cache;

import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.internal.watch.RetryingListener;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a cache's events to one listener, in order and without delaying the cache. Its memory is bounded: once the
 * backlog is full, it keeps only the net change of each key. Thread-safe.
 */
public final class CacheSubscription implements Watch {
    public static final long BACKLOG_BYTES_MAX = 4 << 20;

    /** The approximate size of a change without its key and values. */
    private static final int CHANGE_BYTES = 256;

    private final RetryingListener listener;
    private final Predicate<Change> isUndecodable;
    private final Executor threads;
    private final Consumer<CacheSubscription> onClose;

    // Guarded by this. The undelivered events, in the order of their delivery.
    private final Deque<Changes> backlog = new ArrayDeque<>();
    private final Map<Key, Change> combined = new TreeMap<>();
    /** Kept apart, because a bad value does not replace the last good one. */
    private final Map<Key, Change> combinedUndecodable = new TreeMap<>();

    private boolean hasProgress;
    private @Nullable String outage;
    private @Nullable NotAppliedException refusal;

    private long backlogBytes;
    private long newestRevision;
    private boolean isDelivering;

    public CacheSubscription(
            RetryingListener listener,
            Predicate<Change> isUndecodable,
            Executor threads,
            Consumer<CacheSubscription> onClose) {
        this.listener = listener;
        this.isUndecodable = isUndecodable;
        this.threads = threads;
        this.onClose = onClose;
    }

    public synchronized void changed(long revision, List<Change> changes) {
        if (backlogBytes >= BACKLOG_BYTES_MAX || hasCombined()) {
            changes.forEach(this::combine);
        } else if (!changes.isEmpty()) {
            long bytes = bytes(changes);
            backlog.add(Changes.of(revision, changes));
            backlogBytes += bytes;
        }
        advanceTo(revision);
    }

    private boolean hasCombined() {
        return !combined.isEmpty() || !combinedUndecodable.isEmpty();
    }

    private void combine(Change change) {
        if (isUndecodable.test(change)) {
            combinedUndecodable.put(change.key(), change);
            return;
        }
        combinedUndecodable.remove(change.key());
        KeyValue known = combined.getOrDefault(change.key(), change).previous().orElse(null);
        if (known == null && change.now().isEmpty()) {
            combined.remove(change.key());
        } else {
            combined.put(change.key(), PreviousEntries.set(change, known));
        }
    }

    private static long bytes(List<Change> changes) {
        long bytes = 0;
        for (Change change : changes) {
            bytes += CHANGE_BYTES
                    + change.key().bytes().length
                    + change.now().map(now -> now.value().remaining()).orElse(0);
        }
        return bytes;
    }

    /** Reports that the cache is current, unless its revision is -1. */
    synchronized void progress(long revision) {
        hasProgress = revision >= 0;
        advanceTo(revision);
    }

    private void advanceTo(long revision) {
        newestRevision = revision;
        outage = null;
        startDelivery();
    }

    synchronized void disconnected(String reason) {
        outage = reason;
        startDelivery();
    }

    /** Queues the last event, after which this subscription closes. */
    synchronized void refused(NotAppliedException reason) {
        refusal = reason;
        startDelivery();
    }

    private void startDelivery() {
        if (!isDelivering) {
            threads.execute(this::deliver);
            isDelivering = true;
        }
    }

    private void deliver() {
        try {
            for (Runnable call = nextCall(); call != null; call = nextCall()) {
                call.run();
            }
        } catch (RuntimeException | Error internal) {
            synchronized (this) {
                isDelivering = false; // The next event resumes the delivery.
            }
            throw internal;
        }
    }

    /** Takes the next event. It is removed last, so that a failed allocation here does not lose it. */
    private synchronized @Nullable Runnable nextCall() {
        Runnable call = null;
        if (!backlog.isEmpty()) {
            Changes changes = backlog.element();
            call = () -> listener.changed(changes);
            backlogBytes -= bytes(changes.changes());
            backlog.remove();
        } else if (hasCombined()) {
            Changes changes = Changes.of(
                    newestRevision,
                    Stream.concat(combinedUndecodable.values().stream(), combined.values().stream())
                            .toList());
            call = () -> listener.changed(changes);
            combined.clear();
            combinedUndecodable.clear();
        } else if (hasProgress) {
            long revision = newestRevision;
            call = () -> listener.progress(revision);
            hasProgress = false;
        } else if (outage != null) {
            String reason = outage;
            call = () -> listener.disconnected(reason);
            outage = null;
        } else if (refusal != null) {
            NotAppliedException reason = refusal;
            call = () -> {
                listener.refused(reason);
                close();
            };
            refusal = null;
        }
        isDelivering = call != null;
        return call;
    }

    synchronized void awaitClosed() {
        try {
            while (!listener.isClosed()) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public CompletableFuture<NotAppliedException> failed() {
        return listener.failed();
    }

    @Override
    public synchronized void close() {
        listener.close();
        notifyAll();
        onClose.accept(this);
    }
}
