package io.balsa.raft;

import com.google.errorprone.annotations.FormatMethod;
import org.jspecify.annotations.Nullable;

/** Assertions that stay enabled in production: a server that violates an invariant must stop. */
public final class Check {
    private Check() {}

    /** Throws AssertionError with the formatted message unless {@code invariant} holds. */
    @FormatMethod
    public static void that(boolean invariant, String message, @Nullable Object... args) {
        if (!invariant) {
            throw new AssertionError(String.format(message, args));
        }
    }

    /** Like the general form, but allocates nothing while the invariant holds, for checks on every log entry. */
    @FormatMethod
    public static void that(boolean invariant, String message, long first, long second) {
        if (!invariant) {
            throw new AssertionError(String.format(message, first, second));
        }
    }
}
