package io.balsa.peer.transport;

import java.util.SplittableRandom;

/**
 * Exponential backoff for reconnecting to a peer. The delay doubles from {@value #FIRST_MILLIS} to {@value #CAP_MILLIS}
 * ms, and random jitter shortens it by up to half. Owned by the event loop.
 */
final class Backoff {
    static final int FIRST_MILLIS = 10;
    static final int CAP_MILLIS = 1000;

    private final SplittableRandom random;
    private int ceilingMillis = FIRST_MILLIS;

    Backoff(SplittableRandom random) {
        this.random = random;
    }

    /** Returns the next delay, between 1 and {@value #CAP_MILLIS} ms. */
    int nextMillis() {
        int millis = ceilingMillis - random.nextInt(ceilingMillis / 2 + 1);
        ceilingMillis = Math.min(2 * ceilingMillis, CAP_MILLIS);
        return millis;
    }

    void reset() {
        ceilingMillis = FIRST_MILLIS;
    }
}
