package io.balsa.cli.support;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command clean up after the first SIGINT, SIGTERM or SIGHUP. A second one ends the process at once.
 * Thread-safe.
 */
public final class Interruption {
    private static final Map<String, Integer> SIGNALS = Map.of("HUP", 1, "INT", 2, "TERM", 15);

    private final CountDownLatch come = new CountDownLatch(1);
    private volatile int exitCode;

    private Interruption() {}

    /** Installs the signal handlers. */
    public static Interruption listen() {
        Interruption interruption = new Interruption();
        SIGNALS.forEach((name, number) -> Signals.on(name, () -> interruption.take(ExitCodes.SIGNAL + number)));
        return interruption;
    }

    private void take(int code) {
        if (hasCome()) {
            Runtime.getRuntime().halt(code);
        }
        exitCode = code;
        come.countDown();
    }

    public boolean hasCome() {
        return come.getCount() == 0;
    }

    /** Waits up to {@code time} for a signal, and returns whether one has arrived. */
    public boolean await(Duration time) throws InterruptedException {
        return come.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns 128 + N if signal N has arrived, and {@code otherwise} if none has. */
    public int exitCode(int otherwise) {
        return hasCome() ? exitCode : otherwise;
    }
}
