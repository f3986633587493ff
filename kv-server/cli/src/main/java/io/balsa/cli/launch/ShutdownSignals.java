package io.balsa.cli.launch;

import io.balsa.cli.support.Signals;
import java.io.FileInputStream;
import java.io.IOException;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGTERM and SIGINT, because service managers treat the JVM's default exit codes, 143 and 130, as failures.
 * Ignores SIGHUP, which operators send to reload a service, unless it can mean that the terminal was closed.
 */
final class ShutdownSignals {
    private ShutdownSignals() {}

    /** Makes SIGTERM and SIGINT run the shutdown hooks and exit with {@code code}. Takes a few milliseconds. */
    static void exitWith(int code) {
        if (!hasTerminal()) {
            Signals.on(
                    "HUP",
                    () -> LoggerFactory.getLogger("io.balsa.launch.ShutdownSignals")
                            .info(
                                    "ignored SIGHUP: certificates reload automatically, and other settings need a restart"));
        }
        Signals.on("TERM", () -> System.exit(code));
        Signals.on("INT", () -> System.exit(code));
    }

    private static boolean hasTerminal() {
        try {
            new FileInputStream("/dev/tty").close();
            return true;
        } catch (IOException none) {
            return false;
        }
    }
}
