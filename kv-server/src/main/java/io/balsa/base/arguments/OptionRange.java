package io.balsa.base.arguments;

import com.google.errorprone.annotations.CanIgnoreReturnValue;

/** Checks the range of a numeric option. */
public final class OptionRange {
    private OptionRange() {}

    /** Returns the value. Throws {@link IllegalArgumentException} unless it lies within the inclusive bounds. */
    @CanIgnoreReturnValue
    public static long within(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(option + " must be between " + min + " and " + max + ", not " + value);
        }
        return value;
    }
}
