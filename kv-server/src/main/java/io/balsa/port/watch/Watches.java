package io.balsa.port.watch;

import io.balsa.kv.machine.ChangeLog;
import io.balsa.node.Node;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** All watches of a server, and the change log that they read. Thread-safe. */
public final class Watches {
    public static final int WATCHES_MAX = 10_000;

    /** The size limit of the change log after {@link #UNWATCHED_MILLIS} without any watch. */
    private static final long UNWATCHED_BYTES = 4 << 20;

    private static final long UNWATCHED_MILLIS = TimeUnit.MINUTES.toMillis(10);

    final AtomicLong queuedBytes = new AtomicLong();

    private final ChangeLog log;
    private final long logBytesMax;
    private final long leaderlessMillis;
    private final LongSupplier clockMillis;
    private final List<WatchLoop> loops = new CopyOnWriteArrayList<>();
    private final AtomicInteger open = new AtomicInteger();

    /** The total {@link Selection#weight} of the open watches. */
    private final AtomicInteger totalWeight = new AtomicInteger();

    private volatile long watchedMillis;

    /** Creates a change log that leaves its surplus memory to the garbage collector, which is not suitable for a server. */
    public Watches(long logBytesMax, long leaderlessMillis, LongSupplier clockMillis) {
        this(logBytesMax, leaderlessMillis, clockMillis, ChangeLog.Memory.COLLECTED);
    }

    /**
     * Creates the change log, initially small.
     *
     * @param logBytesMax the size limit of the change log while there are watches
     * @param leaderlessMillis the time after which watches are notified of a missing leader
     * @param clockMillis a monotonic clock
     */
    public Watches(long logBytesMax, long leaderlessMillis, LongSupplier clockMillis, ChangeLog.Memory memory) {
        this.log = new ChangeLog(Math.min(logBytesMax, UNWATCHED_BYTES), memory);
        this.logBytesMax = logBytesMax;
        this.leaderlessMillis = leaderlessMillis;
        this.clockMillis = clockMillis;
    }

    public ChangeLog log() {
        return log;
    }

    /**
     * Makes the changes up to {@code revision} visible to watches. Called on the Raft thread, never while a log entry
     * is partly applied.
     */
    public void stateAdvanced(long revision) {
        if (log.publish(revision)) {
            for (WatchLoop loop : loops) {
                loop.wake();
            }
        }
    }

    /** Creates the watch loop for one thread. {@code thread} must run all tasks sequentially on that thread. */
    public WatchLoop on(Executor thread, Node node) {
        WatchLoop loop = new WatchLoop(this, thread, node, leaderlessMillis, clockMillis);
        loops.add(loop);
        return loop;
    }

    /** Counts a new watch, or returns false if the total weight would exceed {@link #WATCHES_MAX}. */
    synchronized boolean enter(int weight) {
        if (totalWeight.addAndGet(weight) > WATCHES_MAX) {
            totalWeight.addAndGet(-weight);
            return false;
        }
        open.incrementAndGet();
        log.setBytesMax(logBytesMax);
        return true;
    }

    /** Gives the change log its full size for a while, as a watch does. */
    public synchronized void enlarge() {
        watchedMillis = clockMillis.getAsLong();
        log.setBytesMax(logBytesMax);
    }

    void leave(int weight) {
        totalWeight.addAndGet(-weight);
        watchedMillis = clockMillis.getAsLong();
        open.decrementAndGet();
    }

    /** Shrinks the change log if there has been no watch for a long time. Called periodically. */
    public synchronized void shrinkIfIdle() {
        if (open.get() == 0 && clockMillis.getAsLong() - watchedMillis > UNWATCHED_MILLIS) {
            log.setBytesMax(Math.min(logBytesMax, UNWATCHED_BYTES));
        }
    }

    /** Returns the size of the initial listings' pages that wait for their threads. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    public int size() {
        return open.get();
    }

    /** Returns the number of watches that have not caught up. */
    public int behind() {
        int behind = 0;
        for (WatchLoop loop : loops) {
            behind += loop.behind();
        }
        return behind;
    }

    /** Returns the first revision whose changes are all still in the change log. */
    public long oldestRevision() {
        return log.evictedRevision() + 1;
    }
}
