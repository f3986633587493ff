package io.balsa.watch;

import io.balsa.kv.machine.ChangeLog;
import io.balsa.node.Node;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** All watches of a server, and the log of changes that they read. Thread-safe. */
public final class Watches {
    /** Of one server. */
    public static final int WATCHES_MAX = 10_000;

    /** What the log takes while nobody has watched for {@link #UNWATCHED_MILLIS}. */
    private static final long UNWATCHED_BYTES = 4 << 20;

    private static final long UNWATCHED_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final ChangeLog log;
    private final long logBytesMax;
    private final long leaderlessMillis;
    private final LongSupplier clockMillis;
    private final List<WatchLoop> loops = new CopyOnWriteArrayList<>();
    private final AtomicInteger open = new AtomicInteger();
    private volatile long watchedMillis;

    /**
     * @param logBytesMax what the log of changes takes while somebody watches
     * @param leaderlessMillis a server without a leader for longer says so
     * @param clockMillis monotonic
     */
    public Watches(long logBytesMax, long leaderlessMillis, LongSupplier clockMillis) {
        this.log = new ChangeLog(Math.min(logBytesMax, UNWATCHED_BYTES));
        this.logBytesMax = logBytesMax;
        this.leaderlessMillis = leaderlessMillis;
        this.clockMillis = clockMillis;
    }

    /** Hears of all changes. */
    public ChangeLog log() {
        return log;
    }

    /** The state is at {@code revision}, and the log has all changes up to it. On Raft's thread, between two entries. */
    public void stateAdvanced(long revision) {
        if (log.publish(revision)) {
            for (WatchLoop loop : loops) {
                loop.wake();
            }
        }
    }

    /**
     * For the watches of one more thread.
     *
     * @param node asked by them
     * @param thread runs one task after the other, all on that thread
     */
    public WatchLoop on(Executor thread, Node node) {
        WatchLoop loop = new WatchLoop(this, thread, node, leaderlessMillis, clockMillis);
        loops.add(loop);
        return loop;
    }

    /** Counts one more in; false: there are {@link #WATCHES_MAX}. */
    synchronized boolean enter() {
        if (open.incrementAndGet() > WATCHES_MAX) {
            open.decrementAndGet();
            return false;
        }
        log.limit(logBytesMax);
        return true;
    }

    void leave() {
        watchedMillis = clockMillis.getAsLong();
        open.decrementAndGet();
    }

    /** Takes less memory when nobody has watched for long. Called now and then. */
    public synchronized void relax() {
        if (open.get() == 0 && clockMillis.getAsLong() - watchedMillis > UNWATCHED_MILLIS) {
            log.limit(Math.min(logBytesMax, UNWATCHED_BYTES));
        }
    }

    public int size() {
        return open.get();
    }

    /** Those that have not been told all changes yet. */
    public int behind() {
        int behind = 0;
        for (WatchLoop loop : loops) {
            behind += loop.behind();
        }
        return behind;
    }

    /** The first revision whose changes are all known. */
    public long oldestRevision() {
        return log.forgottenRevision() + 1;
    }
}
