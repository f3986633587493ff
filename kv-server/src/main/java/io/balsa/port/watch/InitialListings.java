package io.balsa.port.watch;

import io.balsa.kv.Change;
import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.ResultSizes;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Delivers the current keys and lock holders to new watches, a few pages at a time to limit the load on the Raft
 * thread. While the pages are small, more of them share a trip to that thread, as when a fleet reconnects. Owned by the thread of a {@link WatchLoop}.
 */
final class InitialListings {
    private static final int LARGE_PAGES_MAX = 2;
    private static final int SMALL_PAGES_MAX = 64;
    private static final long SMALL_PAGE_BYTES_MAX = 8 << 10;
    private static final int PAGE_KEYS_MAX = 500;
    private static final long PAGE_BYTES_MAX = 128 << 10;
    private static final int PAGE_LOCKS_MAX = (int) (PAGE_BYTES_MAX / LeaseCommand.HOLDER_BYTES_MAX);
    private static final long TIMEOUT_MILLIS = 5_000;

    private final Node node;
    private final Executor thread;
    private final Predicate<Watch> allowed;
    private final Consumer<Watch> listed;
    private final ArrayDeque<Watch> waiting = new ArrayDeque<>();
    private final AtomicLong queuedBytes;
    private int inFlight;
    private int inFlightMax = LARGE_PAGES_MAX;

    /**
     * @param queuedBytes counts the pages that have been read, but not delivered
     * @param allowed whether a watch is still authorized to receive the page that was just read
     * @param listed receives each watch whose listing is complete, as of {@link Watch#revision} or later
     */
    InitialListings(
            Node node, Executor thread, AtomicLong queuedBytes, Predicate<Watch> allowed, Consumer<Watch> listed) {
        this.queuedBytes = queuedBytes;
        this.allowed = allowed;
        this.node = node;
        this.thread = thread;
        this.listed = listed;
    }

    void begin(Watch watch) {
        watch.phase = Watch.Phase.LISTING;
        watch.revision = -1;
        watch.selector = 0;
        watch.lastKey = null;
        add(watch);
    }

    /** Queues the read of the watch's next page, unless one is already pending. */
    void add(Watch watch) {
        if (!watch.isQueued) {
            watch.isQueued = true;
            waiting.add(watch);
            startReads();
        }
    }

    /** Starts reading the next page for waiting watches. Also called at every tick, to retry rejected reads. */
    void startReads() {
        while (inFlight < inFlightMax && !waiting.isEmpty()) {
            Watch watch = waiting.remove();
            if (watch.phase == Watch.Phase.LISTING) {
                inFlight++;
                // A stale read suffices: the watch began with a linearizable read, and the local state only advances.
                node.read(next(watch), Consistency.STALE, TIMEOUT_MILLIS, result -> {
                    long bytes = result instanceof ReadResult.Served served ? ResultSizes.of(served.result()) : 0;
                    queuedBytes.addAndGet(bytes);
                    thread.execute(() -> onPage(watch, result, bytes));
                });
            }
        }
    }

    private static Query next(Watch watch) {
        Selection.Selector selector = watch.selection.selectors.get(watch.selector);
        if (selector.kind() == Selection.Kind.LOCK) {
            return new Query.Lock(Key.of(selector.bytes()));
        }
        if (selector.kind() == Selection.Kind.LOCK_PREFIX) {
            Key after = watch.lastKey == null ? null : Key.of(watch.lastKey);
            return new Query.Locks(selector.range(), after, PAGE_LOCKS_MAX, 0);
        }
        return selector.isPrefix()
                ? new Query.Page(
                        KeyRange.ofPrefix(selector.bytes()),
                        watch.lastKey,
                        PAGE_KEYS_MAX,
                        PAGE_BYTES_MAX,
                        false,
                        false,
                        null,
                        0)
                : new Query.Get(Key.of(selector.bytes()));
    }

    private void onPage(Watch watch, ReadResult result, long bytes) {
        queuedBytes.addAndGet(-bytes);
        inFlight--;
        boolean isSmall = result instanceof ReadResult.Served && bytes <= SMALL_PAGE_BYTES_MAX;
        inFlightMax = isSmall ? Math.min(inFlightMax + 1, SMALL_PAGES_MAX) : LARGE_PAGES_MAX;
        if (!(result instanceof ReadResult.Served served)) {
            waiting.add(watch); // Retried at the next tick.
            return;
        }
        watch.isQueued = false;
        if (watch.phase == Watch.Phase.LISTING && allowed.test(watch)) {
            deliver(watch, served.result());
        }
        startReads();
    }

    private void deliver(Watch watch, QueryResult page) {
        if (watch.revision < 0) {
            // Resume from the first page's revision, so that changes made during the listing are not missed.
            watch.revision = page.revision();
        }
        watch.lastKey = null;
        switch (page) {
            case QueryResult.Page items -> {
                // The keys of a later selector may have been listed already.
                if (watch.selector > 0 || !watch.watcher.takePage(items)) {
                    items.items().forEach(item -> deliver(watch, item));
                }
                watch.lastKey = items.last();
            }
            case QueryResult.One one when one.keyValue() != null -> deliver(watch, one.keyValue());
            case QueryResult.Lock lock when lock.holder() != null -> deliver(watch, lock.holder(), page.revision());
            case QueryResult.Locks locks -> {
                locks.holders().forEach(holder -> deliver(watch, holder, page.revision()));
                watch.lastKey = locks.last() == null ? null : locks.last().toBytes();
            }
            case QueryResult.One _,
                    QueryResult.Since _,
                    QueryResult.Evicted _,
                    QueryResult.Lease _,
                    QueryResult.Leases _,
                    QueryResult.Lock _,
                    QueryResult.QueueEntry _,
                    QueryResult.Denied _,
                    QueryResult.Allowed _,
                    QueryResult.AccessSnapshot _,
                    QueryResult.Count _,
                    QueryResult.At _,
                    QueryResult.Versions _,
                    QueryResult.Changes _,
                    QueryResult.History _,
                    QueryResult.Timed _,
                    QueryResult.TimeUnknown _,
                    QueryResult.NoHistory _,
                    QueryResult.EarlierAttempt _,
                    QueryResult.DiscardsHistory _ -> {}
        }
        if (watch.lastKey == null) {
            watch.selector++;
        }
        if (watch.phase == Watch.Phase.CLOSED) {
            return;
        }
        if (watch.selector == watch.selection.selectors.size()) {
            watch.consistentFrom = page.revision();
            listed.accept(watch);
        } else if (watch.watcher.isReady()) {
            add(watch);
        }
    }

    private static void deliver(Watch watch, KeyValue item) {
        deliverOnce(watch, new Change(item.modRevision(), item.key(), item));
    }

    private static void deliver(Watch watch, Holder holder, long revision) {
        deliverOnce(watch, Change.ofLock(revision, holder.name(), holder.fence(), holder.value()));
    }

    /** Skips what an earlier selector has listed. */
    private static void deliverOnce(Watch watch, Change change) {
        byte[] key = change.key().toBytes();
        boolean alreadyListed = watch.selection.matches(change.lock() != null, key, 0, key.length, watch.selector);
        if (!alreadyListed && watch.phase != Watch.Phase.CLOSED) {
            watch.watcher.changed(new WatchEvent(change, -1), true);
        }
    }
}
