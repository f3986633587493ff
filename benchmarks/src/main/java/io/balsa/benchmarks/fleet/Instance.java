package io.balsa.benchmarks.fleet;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** One application instance. Subclasses speak to the servers, and record here what the application would observe. */
abstract class Instance {
    static final Duration TTL = Duration.ofSeconds(15);
    static final String REGISTRY = "registry/";
    static final String CONFIG = "config/";

    /** A change writes this prefix, and then its number and a semicolon. */
    static final String CHANGE = "change-";

    static final long NEVER = Long.MIN_VALUE;

    final int number;
    final String election;
    /** Counts lost registrations, and positions that the instance has lost while it was waiting. */
    final AtomicLong lostLeases = new AtomicLong();

    final AtomicLong lostLeaderships = new AtomicLong();

    /** When the last successful request for the lease of the written key was sent, or {@link #NEVER}. */
    volatile long registeredAtNanos = NEVER;

    /** The same for the lease of the candidacy. */
    volatile long campaigningAtNanos = NEVER;

    volatile boolean leads;
    volatile boolean watches;
    volatile int change;
    volatile long changedAtNanos;

    Instance(int number, int elections) {
        this.election = "job-" + number % elections;
        this.number = number;
    }

    abstract void start();

    /** Updates the fields that no event keeps current. */
    void refresh() {}

    final void onWatchData(String text) {
        int start = text.lastIndexOf(CHANGE);
        int end = text.indexOf(';', start);
        if (start >= 0 && end >= 0) {
            int received = Integer.parseInt(text, start + CHANGE.length(), end, 10);
            if (received > change) {
                changedAtNanos = System.nanoTime();
                change = received;
            }
        }
    }

    final void loseCandidacy() {
        if (leads) {
            lostLeaderships.incrementAndGet();
        } else if (campaigningAtNanos != NEVER) {
            lostLeases.incrementAndGet();
        }
        leads = false;
        campaigningAtNanos = NEVER;
    }
}
