package io.balsa.port.watch;

import io.balsa.kv.Change;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Delivers changes from the history on disk to watches whose next revision is no longer in the in-memory change log.
 * Watches are served round-robin, and only a few pages are in memory at a time: a waiting or stalled watch keeps just
 * its position. Owned by the thread of a {@link WatchLoop}.
 */
final class HistoryReplays {
    private static final int PAGES_MAX = 2;
    /**
     * The size of one page of history, about what a connection accepts at once. Changes that the client does not accept
     * must be read again.
     */
    private static final long PAGE_BYTES_MAX = 32 << 10;

    private static final long TIMEOUT_MILLIS = 5_000;

    /**
     * The point in the stored history at which a page of changes starts.
     *
     * @param after see {@link Query.Changes#after}
     * @param position see {@link Query.Changes#position}
     * @param preceding how many of the watch's changes in the page's first revision precede {@code position}
     */
    record PageStart(long after, long position, int preceding) {}

    private final Node node;
    private final Executor thread;
    private final Predicate<Watch> allowed;
    private final BiConsumer<Watch, QueryResult.NoHistory> unavailable;
    private final ArrayDeque<Watch> waiting = new ArrayDeque<>();
    private int inFlight;

    /**
     * @param allowed checks that a watch is still authorized to receive a page
     * @param unavailable receives each watch whose position is not in the history
     */
    HistoryReplays(
            Node node,
            Executor thread,
            Predicate<Watch> allowed,
            BiConsumer<Watch, QueryResult.NoHistory> unavailable) {
        this.node = node;
        this.thread = thread;
        this.allowed = allowed;
        this.unavailable = unavailable;
    }

    /**
     * Queues the watch to receive at least one revision from the stored history, if its client is ready. The watch then
     * returns to its {@code WatchLoop}.
     */
    void add(Watch watch) {
        watch.isQueued = true;
        watch.isReplaying = true;
        waiting.add(watch);
        startReads();
    }

    /** Starts history reads for waiting watches. Also called at every tick, to retry rejected reads. */
    void startReads() {
        while (inFlight < PAGES_MAX && !waiting.isEmpty()) {
            Watch watch = waiting.remove();
            if (watch.phase == Watch.Phase.CATCHING_UP) {
                PageStart start = watch.replayedPage;
                if (start == null || start.after != watch.revision || start.preceding > watch.deliveredInRevision) {
                    start = new PageStart(watch.revision, 0, 0);
                }
                watch.duplicates = watch.deliveredInRevision - start.preceding;
                read(watch, start);
            }
        }
    }

    private void read(Watch watch, PageStart start) {
        inFlight++;
        Selection selection = watch.selection;
        Query query = new Query.Changes(
                start.after,
                start.position,
                selection.keyRanges(),
                selection.lockRanges(),
                PAGE_BYTES_MAX,
                watch.watcher.wantsPrevious());
        // A stale read suffices: the watch began with a linearizable read, and the local state only advances.
        node.read(
                query, Consistency.STALE, TIMEOUT_MILLIS, result -> thread.execute(() -> onPage(watch, start, result)));
    }

    private void onPage(Watch watch, PageStart start, ReadResult result) {
        inFlight--;
        if (!(result instanceof ReadResult.Served served)) {
            watch.held = null;
            waiting.add(watch); // Retried at the next tick.
            return;
        }
        if (watch.phase == Watch.Phase.CATCHING_UP && allowed.test(watch)) {
            if (served.result() instanceof QueryResult.NoHistory missing) {
                release(watch);
                unavailable.accept(watch, missing);
            } else {
                deliver(watch, start, (QueryResult.Changes) served.result());
            }
        }
        startReads();
    }

    private void deliver(Watch watch, PageStart start, QueryResult.Changes page) {
        boolean completesRevision = page.through() > start.after || page.isCaughtUp();
        boolean accepted = offerAll(watch, page, completesRevision ? page.through() : Long.MAX_VALUE);
        if (start.preceding <= watch.deliveredInRevision) {
            watch.replayedPage = start;
        }
        if (accepted && !completesRevision) {
            // The page ended within a revision. Read the next one immediately, because the watch holds back a change
            // until it is known whether that is the revision's last.
            read(
                    watch,
                    new PageStart(
                            start.after,
                            page.position(),
                            start.preceding + page.items().size()));
            return;
        }
        if (accepted && watch.flushHeld()) {
            watch.catchUpFrom(Math.max(start.after, page.through()), -1);
            watch.watcher.settled(watch.revision);
        }
        release(watch);
        watch.proceed();
    }

    /** Offers the changes up to {@code lastRevision}, and returns whether the client accepted them. */
    private static boolean offerAll(Watch watch, QueryResult.Changes page, long lastRevision) {
        for (Change change : page.items()) {
            if (change.revision() <= lastRevision && !watch.offer(new WatchEvent(change, -1))) {
                return false;
            }
        }
        return true;
    }

    private static void release(Watch watch) {
        watch.isQueued = false;
        watch.isReplaying = false;
        watch.held = null;
    }
}
