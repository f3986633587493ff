package io.balsa.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The limits to set with {@link History#enable(HistoryLimits, CallOption...)}. A limit that is not set keeps its
 * current value, or gets the servers' default. Instances are immutable, and each modifier returns a copy.
 */
public final class HistoryLimits {
    private static final HistoryLimits UNCHANGED = new HistoryLimits(null, null);

    final @Nullable Long maxBytes;
    final @Nullable Duration maxAge;

    private HistoryLimits(@Nullable Long maxBytes, @Nullable Duration maxAge) {
        this.maxBytes = maxBytes;
        this.maxAge = maxAge;
    }

    /** {@return an instance that sets no limit} */
    public static HistoryLimits unchanged() {
        return UNCHANGED;
    }

    /**
     * Sets the size above which the oldest changes are discarded.
     *
     * @param bytes the size in bytes
     * @return the modified copy
     * @throws IllegalArgumentException if the size is not positive
     */
    public HistoryLimits withMaxBytes(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("the maximum size of the history must be positive; got " + bytes);
        }
        return new HistoryLimits(bytes, maxAge);
    }

    /**
     * Sets the age after which changes are discarded.
     *
     * @param age the age, which is rounded down to whole seconds
     * @return the modified copy
     * @throws IllegalArgumentException if the age is less than one second
     */
    public HistoryLimits withMaxAge(Duration age) {
        if (Objects.requireNonNull(age, "age is null").toSeconds() < 1) {
            throw new IllegalArgumentException("the maximum age of the history must be at least 1 s; got " + age);
        }
        return new HistoryLimits(maxBytes, age);
    }
}
