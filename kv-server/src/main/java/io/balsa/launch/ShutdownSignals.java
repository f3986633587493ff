package io.balsa.launch;

import io.balsa.cli.support.Signals;

/**
 * SIGTERM and SIGINT, on which the JVM ends in good order by itself, but with exit codes that service managers take for
 * failures, 143 and 130.
 */
final class ShutdownSignals {
    private ShutdownSignals() {}

    /** From now on they end the process with {@code code}, after the shutdown hooks. Takes some milliseconds. */
    static void exitWith(int code) {
        Signals.on("TERM", () -> System.exit(code));
        Signals.on("INT", () -> System.exit(code));
    }
}
