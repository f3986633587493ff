package io.balsa.benchmarks.embedded;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The durations of the idle and lock measurements.
 *
 * @param loadSeconds the duration of one throughput run
 * @param warmUpSeconds the time for JIT compilation, before the idle measurement and again before the throughput runs
 */
record Durations(int loadSeconds, int warmUpSeconds) {
    private static final Durations DEFAULT = new Durations(4, 120);

    /** Completes the command-line options. A run with its own duration gets a warm-up in proportion to it. */
    static Durations of(@Nullable Integer loadSeconds, @Nullable Integer warmUpSeconds) {
        Durations defaults = loadSeconds == null ? DEFAULT : new Durations(loadSeconds, 3 * loadSeconds);
        return new Durations(defaults.loadSeconds, Objects.requireNonNullElse(warmUpSeconds, defaults.warmUpSeconds));
    }

    int idleSeconds() {
        return 2 * loadSeconds;
    }
}
