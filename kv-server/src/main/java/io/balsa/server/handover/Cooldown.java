package io.balsa.server.handover;

import java.time.Duration;

/** A waiting time that doubles with each use, until it has been unused for twice its maximum. */
final class Cooldown {
    private final long millisMin;
    private final long millisMax;
    private long startedAtMillis;
    private long millis;

    Cooldown(Duration min, Duration max) {
        this.millisMin = min.toMillis();
        this.millisMax = max.toMillis();
    }

    void start(long nowMillis) {
        boolean isRepeated = millis > 0 && nowMillis - startedAtMillis < 2 * millisMax;
        millis = isRepeated ? Math.min(2 * millis, millisMax) : millisMin;
        startedAtMillis = nowMillis;
    }

    boolean isActive(long nowMillis) {
        return millis > 0 && nowMillis - startedAtMillis < millis;
    }
}
