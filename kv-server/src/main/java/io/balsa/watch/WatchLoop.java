package io.balsa.watch;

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
 * The watches of one thread. Those that are up to date are told by {@link SyncedWatchers}. One that is not reads the log of changes by itself, a
 * little at a time, until it has caught up. One that is older than the log is served by {@link HistoryReplays} first.
 * Whoever has the loop calls {@link #tick} every {@link #TICK_MILLIS}.
 *
 * <p>Owned by that thread; only {@link #wake} and {@link #behind} may be called by others.
 */
public final class WatchLoop {
    public static final int TICK_MILLIS = 100;

    /** A watch that was told nothing for this long, or up to a fifth less or more, is told how far it is. */
    public static final int SILENCE_MILLIS = 15_000;

    /** How many watches read before others have their turn on the thread. */
    private static final int CATCHING_UP_MAX = 8;

    private final Watches watches;
    private final Executor thread;
    private final LongSupplier clockMillis;
    private final Node node;
    /** As of the last time that all watches were held to them. */
    private Access rights;

    private final PendingWatches starts;
    private final InitialListings listings;
    private final HistoryReplays replays;
    private final SyncedWatchers live;
    private final ProgressNotifier reminders;

    private final List<Watch> all = new ArrayList<>();
    /** Behind, with a client that takes more. */
    private final ArrayDeque<Watch> catchingUp = new ArrayDeque<>();
    /** Know a newer state than the live ones do. */
    private final List<Watch> ahead = new ArrayList<>();
    /** Reads for one of those that are behind. */
    private final ChangeReader own;

    private final AtomicBoolean woken = new AtomicBoolean();
    private long nowMillis;
    private volatile boolean isWatched;
    private volatile int behind;

    WatchLoop(Watches watches, Executor thread, Node node, long leaderlessMillis, LongSupplier clockMillis) {
        this.watches = watches;
        this.thread = thread;
        this.clockMillis = clockMillis;
        this.node = node;
        this.rights = node.access();
        this.starts = new PendingWatches(node, thread, this::begin);
        this.listings = new InitialListings(
                node, thread, watch -> !isDenied(watch, node.access()), watch -> goOnBehind(watch, watch.revision));
        this.replays = new HistoryReplays(node, thread, watch -> !isDenied(watch, node.access()), this::notInHistory);
        this.live = new SyncedWatchers(watches.log());
        this.reminders = new ProgressNotifier(node, leaderlessMillis, clockMillis.getAsLong());
        this.own = new ChangeReader(watches.log());
    }

    /**
     * Makes a watch, which has yet to be {@link Watch#start started}.
     *
     * @param from the first revision whose changes are wanted; negative: none, it begins now
     * @param initial where it does not begin with a revision, or cannot, it begins with the present keys
     * @return null when there are too many
     */
    public @Nullable Watch watch(Selection selection, long from, boolean initial, Watcher watcher) {
        if (!watches.enter()) {
            return null;
        }
        nowMillis = clockMillis.getAsLong();
        if (!isWatched) {
            isWatched = true; // First: what is published from here on wakes this loop.
            live.skipToEnd();
        }
        Watch watch = new Watch(this, selection, from < 0 ? -1 : Math.max(0, from - 1), initial, watcher);
        watch.toldMillis = nowMillis;
        watch.silenceMillis = reminders.silenceMillis();
        all.add(watch);
        return watch;
    }

    void start(Watch watch, long millisMax) {
        if (watch.phase == Watch.Phase.NEW) {
            watch.phase = Watch.Phase.STARTING;
            watch.deadlineMillis = millisMax < 0 ? Long.MAX_VALUE : clockMillis.getAsLong() + millisMax;
            starts.add(watch);
        }
    }

    private void begin(Watch watch, QueryResult.History store) {
        if (watch.phase != Watch.Phase.STARTING || isDenied(watch, node.access())) {
            return;
        }
        long storeRevision = store.revision();
        boolean isCompacted =
                watch.revision >= 0 && watch.revision + 1 < store.status().compactedRevision();
        // A revision in the future is that of another store, or of another life of this one.
        if (isCompacted || watch.revision > storeRevision) {
            lose(watch, storeRevision, oldestRevision(store.status()));
        } else if (watch.revision >= 0) {
            goOnBehind(watch, watch.revision);
        } else {
            beginAnew(watch, storeRevision);
        }
    }

    /** Closes a watch whose client may not know any more what it asks for, or never might. */
    private static boolean isDenied(Watch watch, Access access) {
        if (watch.selection.isAllowed(access)) {
            return false;
        }
        watch.close();
        watch.watcher.denied();
        return true;
    }

    private void checkRights() {
        Access access = node.access();
        if (access.equals(rights)) {
            return;
        }
        rights = access;
        for (Watch watch : List.copyOf(all)) {
            if (watch.phase != Watch.Phase.CLOSED && watch.phase != Watch.Phase.NEW) {
                isDenied(watch, access);
            }
        }
    }

    /** Returns the first revision that a watch can start from. Compaction also withdraws the changes that are still in the log. */
    private long oldestRevision(HistoryStatus history) {
        long inLog = Math.max(watches.oldestRevision(), history.compactedRevision());
        return history.enabled() ? Math.min(inLog, history.changesAfter() + 1) : inLog;
    }

    private void notInHistory(Watch watch, QueryResult.NoHistory missing) {
        long inLog = watches.oldestRevision();
        if (watch.revision + 1 >= inLog) {
            proceed(watch); // The replay has already reached the log.
        } else if (missing.reason() == QueryResult.NoHistory.Reason.COMPACTED) {
            lose(watch, missing.revision(), Math.min(inLog, missing.oldest() + 1));
        } else {
            lose(watch, missing.revision(), inLog);
        }
    }

    /** Reports that the watch's next changes are not available, and restarts it. */
    private void lose(Watch watch, long storeRevision, long oldest) {
        watch.reset();
        watch.watcher.lost(oldest);
        if (watch.phase != Watch.Phase.CLOSED) {
            beginAnew(watch, storeRevision);
        }
    }

    private void beginAnew(Watch watch, long storeRevision) {
        if (watch.initial) {
            listings.begin(watch);
        } else {
            long from = Math.max(live.revision(), storeRevision);
            goOnBehind(watch, from);
            watch.announce(from); // At once: what was changed up to there it will not be told.
        }
    }

    private void goOnBehind(Watch watch, long ofRevision) {
        watch.standAt(ofRevision, -1);
        proceed(watch);
    }

    void proceed(Watch watch) {
        if (watch.phase == Watch.Phase.LISTING) {
            listings.add(watch);
        } else if (watch.phase == Watch.Phase.BEHIND && !watch.waits) {
            watch.waits = true;
            catchingUp.add(watch);
            wake();
        }
    }

    void close(Watch watch) {
        if (watch.phase != Watch.Phase.CLOSED) {
            watch.phase = Watch.Phase.CLOSED;
            watch.held = null;
            live.remove(watch);
            watches.leave();
        }
    }

    long liveRevision() {
        return live.revision();
    }

    long nowMillis() {
        return nowMillis;
    }

    /** There may be something to do. Any thread. */
    void wake() {
        if (isWatched && woken.compareAndSet(false, true)) {
            thread.execute(this::run);
        }
    }

    private void run() {
        woken.set(false);
        nowMillis = clockMillis.getAsLong();
        live.forgetClosed();
        live.look();
        checkRights(); // Those that it finds are as new as what is told now.
        boolean more = live.read();
        if (live.isLost()) {
            all.stream()
                    .filter(watch -> watch.phase == Watch.Phase.LIVE)
                    .toList()
                    .forEach(watch -> {
                        watch.leaveLog(live.revision());
                        proceed(watch);
                    });
            live.skipToEnd();
        }
        catchingUp.addAll(ahead);
        ahead.clear();
        int readers = 0;
        while (readers < CATCHING_UP_MAX && !catchingUp.isEmpty()) {
            Watch watch = catchingUp.remove();
            watch.waits = false;
            if (watch.phase == Watch.Phase.BEHIND && watch.watcher.isReady() && catchUp(watch)) {
                readers++;
            }
        }
        if (more || !catchingUp.isEmpty()) {
            wake();
        }
    }

    /** Reads a part of the log for one watch. Returns false when there was nothing to read. */
    private boolean catchUp(Watch watch) {
        long begun = watch.isWithinRevision() && watch.position < 0 ? watch.revision + 1 : watch.revision;
        if (live.revision() < Math.max(begun, watch.wholeFrom)) {
            watch.waits = true;
            ahead.add(watch);
            return false;
        }
        if (watch.position < 0 && watch.revision == live.revision()) {
            join(watch);
            return false;
        }
        watch.duplicates = watch.position < 0 ? watch.deliveredInRevision : 0;
        if (watch.position >= 0) {
            own.moveTo(watch.position);
        } else if (!own.moveBehind(watch.revision)) {
            replays.add(watch);
            return true;
        }
        long pause = own.following() + watches.log().blockBytes();
        long reading = -1;
        while (own.next(live.position())) {
            if (own.revision() != reading && own.position() >= pause) {
                if (watch.settle()) {
                    watch.standAt(own.revision() - 1, own.position());
                    watch.watcher.settled(watch.revision);
                    proceed(watch);
                }
                return true;
            }
            reading = own.revision();
            if (watch.selection.matches(own) && !watch.offer(new WatchEvent(own.change(), own.position()))) {
                return true;
            }
        }
        if (own.isLost()) {
            watch.leaveLog(watch.revision);
            replays.add(watch);
        } else if (watch.settle()) {
            join(watch);
        }
        return true;
    }

    private void join(Watch watch) {
        live.add(watch);
        if (watch.announces && !watch.knowsOfNoLeader) {
            watch.announce(live.revision());
        }
        watch.watcher.settled(live.revision());
    }

    /** To be called every {@link #TICK_MILLIS}. */
    public void tick() {
        nowMillis = clockMillis.getAsLong();
        reminders.lookForLeader(nowMillis);
        if (!isWatched) {
            return;
        }
        live.forgetClosed();
        checkRights();
        starts.ask();
        listings.ask();
        replays.ask();
        int kept = 0;
        int standing = 0;
        for (int i = 0; i < all.size(); i++) { // Who is told something may begin another watch.
            Watch watch = all.get(i);
            if (watch.phase != Watch.Phase.CLOSED) {
                all.set(kept++, watch);
                standing += watch.phase == Watch.Phase.LIVE ? 0 : 1;
                reminders.remind(watch, nowMillis);
            }
        }
        all.subList(kept, all.size()).clear();
        behind = standing;
        isWatched = !all.isEmpty();
    }

    /** Watches that have yet to be told some changes, as of the last tick. Any thread. */
    int behind() {
        return behind;
    }
}
