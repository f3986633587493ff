package io.balsa.api.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Has renewals of leases wait for a moment, so that those of many clients reach Raft in one turn, with one write to the disk.
 * Nobody is in a hurry: a client renews long before its ttl is over, and the shortest is a second. Owned by one event loop.
 */
public final class RenewalBatcher {
    private static final long INTERVAL_MILLIS = 50;

    private final Timer timer;
    private List<Runnable> held = new ArrayList<>();

    /** Of the event loop. */
    public interface Timer {
        void after(long millis, Runnable task);
    }

    public RenewalBatcher(Timer timer) {
        this.timer = timer;
    }

    /** Schedules a task that submits one renewal to the node. */
    public void add(Runnable renewal) {
        if (held.isEmpty()) {
            // All event loops go at the same moments, and so in the same turn.
            long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            timer.after(INTERVAL_MILLIS - Math.floorMod(now, INTERVAL_MILLIS), this::go);
        }
        held.add(renewal);
    }

    private void go() {
        List<Runnable> due = held;
        held = new ArrayList<>();
        due.forEach(Runnable::run);
    }
}
