package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * How much a server has recently delayed its work, in milliseconds; see {@link SpeedMeter}.
 *
 * @param flushMillis the mean duration of a log flush
 * @param pauseMillis the mean length of the process pause that a request would meet, counting 0 if it meets none
 * @param sustainedMillis the delay, of either kind, that the server had throughout the measured period
 */
public record Speed(long flushMillis, long pauseMillis, long sustainedMillis) {
    public static final Speed FAST = new Speed(0, 0, 0);

    /** A shorter delay is never slow, however fast the other servers are. */
    private static final long NOTICEABLE_MILLIS = 25;

    private static final long SLOWER_FACTOR = 4;

    /** Reads the figures of {@code /v1/status}. Returns null if the report is missing. */
    public static @Nullable Speed read(JsonObject status) {
        return status.has("flushMillis")
                ? new Speed(
                        status.number("flushMillis", 0),
                        status.number("pauseMillis", 0),
                        status.number("sustainedDelayMillis", 0))
                : null;
    }

    public long delayMillis() {
        return Math.max(flushMillis, pauseMillis);
    }

    public boolean isFast() {
        return delayMillis() < NOTICEABLE_MILLIS;
    }

    /** Compares this server's best with the other's average, so that a spike on either side decides nothing. */
    public boolean isClearlySlowerThan(Speed other) {
        return sustainedMillis >= Math.max(NOTICEABLE_MILLIS, SLOWER_FACTOR * other.delayMillis());
    }

    /** Returns whether pauses explain the delay. They also lengthen the flushes that they interrupt. */
    public boolean isDueToPauses() {
        return 2 * pauseMillis > flushMillis;
    }
}
