package io.balsa.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Acts for a Raft thread that is blocked, usually by its disk. It ends requests at their deadlines. Once the thread has
 * been blocked for longer than an election takes, the server is <i>stalled</i>: it stops claiming a leader and rejects
 * requests, so that clients move to another server. A sole voter keeps accepting them, because there is no other.
 *
 * <p>Thread-safe, except that only one thread may call {@link #check}.
 */
public final class StallGuard {
    public static final long CHECK_MILLIS = 100;

    /** Allows for a turn with several flushes on a slow disk, whatever the election timeout. */
    private static final long STALL_MILLIS_MIN = 1_500;

    /** The most that one check counts. A longer interval was a pause of the whole process, which has now ended. */
    private static final long INTERVAL_MILLIS_MAX = 2 * CHECK_MILLIS;

    /** After a shorter delay, the Raft loop enforces the deadlines itself, and may still have a result. */
    private static final long BLOCKED_MILLIS_MIN = 250;

    /** For how long no turn has followed the one that ended at {@code turnNanos}. */
    private record Blockage(long turnNanos, long millis, boolean isSoleVoter) {}

    private final long stallMillis;
    private final AtomicReference<@Nullable OpenRequest<?>> newest = new AtomicReference<>();
    private volatile long lastTurnNanos = System.nanoTime();
    private volatile Blockage blockage = new Blockage(0, 0, false);

    // Used only by the thread that checks.
    private final List<OpenRequest<?>> open = new ArrayList<>();
    private long lastCheckNanos;
    private long requests;

    public StallGuard(Timeouts timeouts) {
        this.stallMillis = Math.max(STALL_MILLIS_MIN, timeouts.electionMillisMax());
    }

    public void turnFinished(long nowNanos) {
        lastTurnNanos = nowNanos;
    }

    public long lastTurnNanos() {
        return lastTurnNanos;
    }

    /** Ensures that the request completes even if the Raft thread never runs again. */
    public void track(OpenRequest<?> request) {
        OpenRequest<?> before;
        do {
            before = newest.get();
            request.next = before;
        } while (!newest.compareAndSet(before, request));
    }

    /** Returns the number of requests up to the last check. Call it on the thread that checks. */
    public long requests() {
        return requests;
    }

    private long blockedMillis(long atLeast) {
        Blockage last = blockage;
        return last.millis() >= atLeast && last.turnNanos() == lastTurnNanos ? last.millis() : 0;
    }

    /** Returns whether the Raft thread has not run for a noticeable time, even if that is no stall yet. */
    public boolean isBlocked() {
        return blockedMillis(BLOCKED_MILLIS_MIN) > 0;
    }

    /** Returns for how long the Raft thread has been blocked, or 0 if the server is not stalled. */
    public long stalledMillis() {
        return blockedMillis(stallMillis);
    }

    public boolean rejectsRequests() {
        return stalledMillis() > 0 && !blockage.isSoleVoter();
    }

    /** Returns the status to report, given the last one that the Raft thread has published. */
    public NodeStatus reported(NodeStatus last) {
        return rejectsRequests()
                ? last.with(new NodeStatus.Leadership(
                        "follower", last.term(), null, last.leadership().changes()))
                : last;
    }

    /** Detects a blocked Raft thread and ends its requests. Call it every {@link #CHECK_MILLIS} on another thread. */
    public void check(long nowNanos, NodeStatus status) {
        long turnNanos = lastTurnNanos;
        long interval = Math.min(INTERVAL_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis(nowNanos - lastCheckNanos));
        lastCheckNanos = nowNanos;
        Blockage before = blockage;
        blockage = new Blockage(
                turnNanos,
                before.turnNanos() == turnNanos ? before.millis() + interval : 0,
                status.isLeader() && status.membership().voters().size() == 1);
        collectOpenRequests();
        if (!isBlocked()) {
            return;
        }
        boolean rejects = rejectsRequests();
        NodeStatus reported = reported(status);
        for (OpenRequest<?> request : open) {
            boolean isOverdue = nowNanos - request.deadlineNanos >= 0;
            if (rejects || isOverdue) {
                request.fail(rejects ? Refusal.NO_LEADER : Refusal.TIMEOUT, isOverdue, reported);
            }
        }
    }

    private void collectOpenRequests() {
        open.removeIf(OpenRequest::isCompleted);
        OpenRequest<?> request = newest.getAndSet(null);
        while (request != null) {
            requests++;
            if (!request.isCompleted()) {
                open.add(request);
            }
            OpenRequest<?> older = request.next;
            request.next = null;
            request = older;
        }
    }
}
