package io.balsa.benchmarks.slow;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** Stops a process for 90 of every 100 ms, like a CPU limit. */
final class Throttle implements AutoCloseable {
    private static final long STOPPED_MILLIS = 90;
    private static final long RUNNING_MILLIS = 10;

    private final CompletableFuture<Void> cycles;
    private volatile boolean closed;

    Throttle(long pid) throws IOException {
        // One shell sends all signals, because starting a process for each would distort the timing.
        Process shell =
                new ProcessBuilder("sh", "-ec", "while read -r signal; do kill -s $signal " + pid + "; done").start();
        cycles = CompletableFuture.runAsync(() -> cycle(shell), task -> new Thread(task, "throttle").start());
    }

    private void cycle(Process shell) {
        try (Writer signals = shell.outputWriter(StandardCharsets.US_ASCII)) {
            while (!closed) {
                signals.append("STOP\n").flush();
                Thread.sleep(STOPPED_MILLIS);
                signals.append("CONT\n").flush();
                Thread.sleep(RUNNING_MILLIS);
            }
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException("cannot throttle the server", failed);
        }
    }

    /** Leaves the process running. */
    @Override
    public void close() {
        closed = true;
        cycles.join();
    }
}
