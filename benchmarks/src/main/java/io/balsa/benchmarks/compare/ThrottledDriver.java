package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Kind;
import io.balsa.cli.load.Completion;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Wraps a driver to delay each operation briefly. All systems then get a similar load and leave CPU time free, so that
 * failovers are not measured on a saturated machine. Thread-safe.
 */
final class ThrottledDriver implements Driver {
    private final Driver driver;
    private final long pauseMillis;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "load-pace");
        thread.setDaemon(true);
        return thread;
    });

    ThrottledDriver(Driver driver, long pauseMillis) {
        this.driver = driver;
        this.pauseMillis = pauseMillis;
    }

    @Override
    public boolean supports(Kind kind) {
        return driver.supports(kind);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The completion reports the outcome.
    public void start(int client, Kind kind, long key, Completion completion) {
        timer.schedule(() -> driver.start(client, kind, key, completion), pauseMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        driver.close();
    }
}
