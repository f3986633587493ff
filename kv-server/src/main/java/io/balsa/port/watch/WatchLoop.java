package io.balsa.port.watch;

import io.balsa.kv.Access;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.QueryResult;
import io.balsa.kv.machine.ChangeReader;
import io.balsa.node.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the watches of one thread. {@link SyncedWatchers} delivers changes to those that are up to date. A lagging watch
 * reads the change log separately, in batches, until it has caught up. If its next revision is no longer in that log,
 * {@link HistoryReplays} serves it first. The owner must call {@link #tick} every {@link #TICK_MILLIS}.
 *
 * <p>Owned by that thread; only {@link #wake} and {@link #behind} are thread-safe.
 */
public final class WatchLoop {
    public static final int TICK_MILLIS = 100;

    /** An idle watch gets a progress notification after this time, with up to 20% of jitter. */
    public static final int PROGRESS_INTERVAL_MILLIS = 15_000;

    /** How many lagging watches read the change log before the loop yields to other tasks. */
    private static final int CATCHING_UP_MAX = 8;

    private final Watches watches;
    private final Executor thread;
    private final LongSupplier clockMillis;
    private final Node node;
    /** The permissions against which all watches were last checked. */
    private Access checkedAccess;

    private final PendingWatches pendingWatches;
    private final InitialListings listings;
    private final HistoryReplays replays;
    private final SyncedWatchers synced;
    private final ProgressNotifier progressNotifier;

    private final List<Watch> all = new ArrayList<>();
    /** The lagging watches whose clients are ready for more changes. */
    private final ArrayDeque<Watch> catchingUp = new ArrayDeque<>();
    /**
     * The watches that are already at a later revision than {@code SyncedWatchers}. They wait here, and are handed to
     * {@code SyncedWatchers} once it has reached their revision.
     */
    private final List<Watch> ahead = new ArrayList<>();
    /** The change log reader that the lagging watches share. */
    private final ChangeReader catchUpReader;

    private final AtomicBoolean woken = new AtomicBoolean();
    private long nowMillis;
    private volatile boolean hasWatches;
    private volatile int behind;

    WatchLoop(Watches watches, Executor thread, Node node, long leaderlessMillis, LongSupplier clockMillis) {
        this.watches = watches;
        this.thread = thread;
        this.clockMillis = clockMillis;
        this.node = node;
        this.checkedAccess = node.access();
        this.pendingWatches = new PendingWatches(node, thread, this::begin);
        this.listings = new InitialListings(
                node,
                thread,
                watches.queuedBytes,
                watch -> !closeIfDenied(watch, node.access()),
                watch -> catchUpFrom(watch, watch.revision));
        this.replays =
                new HistoryReplays(node, thread, watch -> !closeIfDenied(watch, node.access()), this::notInHistory);
        this.synced = new SyncedWatchers(watches.log());
        this.progressNotifier = new ProgressNotifier(node, leaderlessMillis, clockMillis.getAsLong());
        this.catchUpReader = new ChangeReader(watches.log());
    }

    /**
     * Creates a watch, which delivers nothing until it is {@link Watch#start started}.
     *
     * @param from the first revision to deliver, or negative to start at the current one
     * @param initial whether to list the current keys first if there is no start revision or it is unavailable
     * @return the watch, or null if the server has too many
     */
    public @Nullable Watch watch(Selection selection, long from, boolean initial, Watcher watcher) {
        if (!watches.enter(selection.weight())) {
            return null;
        }
        nowMillis = clockMillis.getAsLong();
        if (!hasWatches) {
            hasWatches = true; // Set before skipToEnd(), so that any change published after that call wakes this loop.
            synced.skipToEnd();
        }
        Watch watch = new Watch(this, selection, from < 0 ? -1 : Math.max(0, from - 1), initial, watcher);
        watch.lastEventMillis = nowMillis;
        watch.progressIntervalMillis = progressNotifier.nextProgressIntervalMillis();
        all.add(watch);
        return watch;
    }

    void start(Watch watch, long millisMax) {
        if (watch.phase == Watch.Phase.NEW) {
            watch.phase = Watch.Phase.STARTING;
            watch.startedMillis = clockMillis.getAsLong();
            watch.deadlineMillis = millisMax < 0 ? Long.MAX_VALUE : watch.startedMillis + millisMax;
            pendingWatches.add(watch);
        }
    }

    private void begin(Watch watch, QueryResult.History store) {
        if (watch.phase != Watch.Phase.STARTING || closeIfDenied(watch, node.access())) {
            return;
        }
        long storeRevision = store.revision();
        watch.compactedAtStart = store.status().compactedRevision();
        boolean isCompacted = watch.revision >= 0 && watch.revision + 1 < watch.compactedAtStart;
        // A future revision comes from another cluster, or from before a restore of this one.
        if (isCompacted || watch.revision > storeRevision) {
            restartAfterLoss(watch, storeRevision, oldestRevision(store.status()));
        } else if (watch.revision >= 0) {
            catchUpFrom(watch, watch.revision);
        } else {
            startFromCurrent(watch, storeRevision);
        }
    }

    /** Closes the watch and returns true if its client lacks permission to read the selected keys. */
    private static boolean closeIfDenied(Watch watch, Access access) {
        if (watch.selection.isAllowed(access)) {
            return false;
        }
        watch.close();
        watch.watcher.denied();
        return true;
    }

    private void checkPermissions() {
        Access access = node.access();
        if (access.equals(checkedAccess)) {
            return;
        }
        checkedAccess = access;
        for (Watch watch : List.copyOf(all)) {
            if (watch.phase != Watch.Phase.CLOSED && watch.phase != Watch.Phase.NEW) {
                closeIfDenied(watch, access);
            }
        }
    }

    /**
     * Returns the oldest revision from which a watch can start. Compacted revisions are excluded even if the in-memory
     * change log still has them.
     */
    private long oldestRevision(HistoryStatus history) {
        long inLog = Math.max(watches.oldestRevision(), history.compactedRevision());
        return history.enabled() ? Math.min(inLog, history.changesAfter() + 1) : inLog;
    }

    private void notInHistory(Watch watch, QueryResult.NoHistory missing) {
        long inLog = watches.oldestRevision();
        if (watch.revision + 1 >= inLog) {
            proceed(watch); // History is no longer needed: the change log has the watch's next revision.
        } else if (missing.reason() == QueryResult.NoHistory.Reason.COMPACTED) {
            restartAfterLoss(watch, missing.revision(), Math.min(inLog, missing.oldest() + 1));
        } else {
            restartAfterLoss(watch, missing.revision(), inLog);
        }
    }

    /**
     * Tells the client that the watch's next changes are no longer available, and restarts the watch from the current
     * revision.
     */
    private void restartAfterLoss(Watch watch, long storeRevision, long oldest) {
        watch.reset();
        watch.watcher.compacted(oldest);
        if (watch.phase != Watch.Phase.CLOSED) {
            startFromCurrent(watch, storeRevision);
        }
    }

    private void startFromCurrent(Watch watch, long storeRevision) {
        if (watch.initial) {
            listings.begin(watch);
        } else {
            long from = Math.max(synced.revision(), storeRevision);
            catchUpFrom(watch, from);
            // Tell the client now which revision the watch starts after, because it receives no changes up to that
            // revision.
            watch.notifyProgress(from);
        }
    }

    private void catchUpFrom(Watch watch, long revision) {
        watch.catchUpFrom(revision, -1);
        proceed(watch);
    }

    void proceed(Watch watch) {
        if (watch.phase == Watch.Phase.LISTING) {
            listings.add(watch);
        } else if (watch.phase == Watch.Phase.CATCHING_UP && !watch.isQueued) {
            watch.isQueued = true;
            catchingUp.add(watch);
            wake();
        }
    }

    void close(Watch watch) {
        if (watch.phase != Watch.Phase.CLOSED) {
            watch.phase = Watch.Phase.CLOSED;
            watch.held = null;
            synced.remove(watch);
            watches.leave(watch.selection.weight());
        }
    }

    long liveRevision() {
        return synced.revision();
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Schedules a run of this loop, unless one is pending or there are no watches. Thread-safe. */
    void wake() {
        if (hasWatches && woken.compareAndSet(false, true)) {
            thread.execute(this::run);
        }
    }

    private void run() {
        woken.set(false);
        nowMillis = clockMillis.getAsLong();
        synced.removeClosed();
        synced.captureEnd();
        checkPermissions(); // After captureEnd(), so that the permissions are at least as new as the changes.
        boolean more = synced.read();
        if (synced.isLost()) {
            all.stream()
                    .filter(watch -> watch.phase == Watch.Phase.LIVE)
                    .toList()
                    .forEach(watch -> {
                        watch.leaveLog(synced.revision());
                        proceed(watch);
                    });
            synced.skipToEnd();
        }
        catchingUp.addAll(ahead);
        ahead.clear();
        int readers = 0;
        while (readers < CATCHING_UP_MAX && !catchingUp.isEmpty()) {
            Watch watch = catchingUp.remove();
            watch.isQueued = false;
            if (watch.phase == Watch.Phase.CATCHING_UP && watch.watcher.isReady() && catchUp(watch)) {
                readers++;
            }
        }
        if (more || !catchingUp.isEmpty()) {
            wake();
        }
    }

    /** Reads a slice of the change log for one lagging watch. Returns false if there was nothing to read. */
    private boolean catchUp(Watch watch) {
        long begun = watch.isWithinRevision() && watch.position < 0 ? watch.revision + 1 : watch.revision;
        if (synced.revision() < Math.max(begun, watch.consistentFrom)) {
            watch.isQueued = true;
            ahead.add(watch);
            return false;
        }
        if (watch.position < 0 && watch.revision == synced.revision()) {
            join(watch);
            return false;
        }
        watch.duplicates = watch.position < 0 ? watch.deliveredInRevision : 0;
        if (watch.position >= 0) {
            catchUpReader.moveTo(watch.position);
        } else if (!catchUpReader.moveAfter(watch.revision)) {
            replays.add(watch);
            return true;
        }
        long pause = catchUpReader.nextPosition() + watches.log().blockBytes();
        long reading = -1;
        while (catchUpReader.next(synced.position())) {
            if (catchUpReader.revision() != reading && catchUpReader.position() >= pause) {
                if (watch.flushHeld()) {
                    watch.catchUpFrom(catchUpReader.revision() - 1, catchUpReader.position());
                    watch.watcher.settled(watch.revision);
                    proceed(watch);
                }
                return true;
            }
            reading = catchUpReader.revision();
            if (watch.selection.matches(catchUpReader)
                    && !watch.offer(new WatchEvent(catchUpReader.change(), catchUpReader.position()))) {
                return true;
            }
        }
        if (catchUpReader.isLost()) {
            watch.leaveLog(watch.revision);
            replays.add(watch);
        } else if (watch.flushHeld()) {
            join(watch);
        }
        return true;
    }

    private void join(Watch watch) {
        synced.add(watch);
        if (watch.progressPending && !watch.leaderlessReported) {
            watch.notifyProgress(synced.revision());
        }
        watch.watcher.settled(synced.revision());
    }

    /** Retries reads, sends progress notifications and removes closed watches. Call it every {@link #TICK_MILLIS}. */
    public void tick() {
        nowMillis = clockMillis.getAsLong();
        progressNotifier.checkLeader(nowMillis);
        if (!hasWatches) {
            return;
        }
        synced.removeClosed();
        checkPermissions();
        pendingWatches.startRead();
        listings.startReads();
        replays.startReads();
        int kept = 0;
        int lagging = 0;
        for (int i = 0; i < all.size(); i++) { // Uses an index, because a callback may add a watch.
            Watch watch = all.get(i);
            if (watch.phase != Watch.Phase.CLOSED) {
                all.set(kept++, watch);
                lagging += watch.phase == Watch.Phase.LIVE ? 0 : 1;
                progressNotifier.notifyIfDue(watch, nowMillis);
                watch.watcher.tick(nowMillis);
            }
        }
        all.subList(kept, all.size()).clear();
        behind = lagging;
        hasWatches = !all.isEmpty();
    }

    /** Returns the number of watches that were not up to date at the last tick. Thread-safe. */
    int behind() {
        return behind;
    }
}
