package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Lets one of a client's elections and registrations warn of an outage, which affects them all. Thread-safe. */
public final class OutageWarnings {
    /** The time after which a warning is repeated. */
    public static final Duration INTERVAL = Duration.ofSeconds(30);

    private final LongSupplier nanos;

    // Guarded by this.
    private boolean isInOutage;
    private long warnedAtNanos;

    public OutageWarnings(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns whether the caller, which has noticed an outage, is the one to warn. */
    public synchronized boolean tryWarn() {
        long now = nanos.getAsLong();
        if (isInOutage && now - warnedAtNanos < INTERVAL.toNanos()) {
            return false;
        }
        isInOutage = true;
        warnedAtNanos = now;
        return true;
    }

    public synchronized void outageEnded() {
        isInOutage = false;
    }
}
