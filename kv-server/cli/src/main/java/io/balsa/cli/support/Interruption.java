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

    private final CountDownLatch received = new CountDownLatch(1);
    private volatile int exitCode;

    private Interruption() {}

    public static Interruption listen() {
        return listen(() -> {});
    }

    /** Also runs {@code wake} after the first signal, on another thread. */
    public static Interruption listen(Runnable wake) {
        Interruption interruption = new Interruption();
        SIGNALS.forEach((name, number) -> Signals.on(name, () -> {
            interruption.onSignal(ExitCodes.SIGNAL + number);
            wake.run();
        }));
        return interruption;
    }

    private void onSignal(int code) {
        if (isInterrupted()) {
            Runtime.getRuntime().halt(code);
        }
        exitCode = code;
        received.countDown();
    }

    public boolean isInterrupted() {
        return received.getCount() == 0;
    }

    /** Waits up to {@code time} for a signal, and returns whether one has arrived. */
    public boolean await(Duration time) throws InterruptedException {
        return received.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns 128 + N if signal N has arrived, and {@code otherwise} if none has. */
    public int exitCode(int otherwise) {
        return isInterrupted() ? exitCode : otherwise;
    }
}
