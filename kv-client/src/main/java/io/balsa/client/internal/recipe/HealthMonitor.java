package io.balsa.client.internal.recipe;

import io.balsa.client.internal.support.CheckFailedException;
import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a {@code HealthCheck} periodically. One thread calls the probe, which may hang, and another times it. */
public final class HealthMonitor implements AutoCloseable {
    /** Why a probe failed. Only {@code summary} is sent to the servers, because {@code text} may contain secrets. */
    record Failure(String text, String summary) {
        Failure(String text) {
            this(text, text);
        }
    }

    /** The values of a {@code HealthCheck}. */
    public record Settings(Callable<Boolean> probe, Duration interval, Duration timeout, int failureThreshold) {}

    private final Settings check;
    private final Runnable healthy;
    private final Consumer<Failure> unhealthy;
    private final ThreadPoolExecutor prober;
    private final Thread timer;
    private volatile boolean isClosed;

    /** How many more failures are tolerated: none until the probe has passed. Confined to {@link #timer}. */
    private int toleratedFailures;

    /** Creates a monitor that calls one of the two listeners after each probe, except after a tolerated failure. */
    HealthMonitor(Settings check, DaemonThreads threads, Runnable healthy, Consumer<Failure> unhealthy) {
        this.check = check;
        this.healthy = healthy;
        this.unhealthy = unhealthy;
        this.prober = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        this.timer = threads.newThread(this::run);
    }

    void start() {
        timer.start();
    }

    private void run() {
        for (long pauseNanos = 0; !isClosed; pauseNanos = check.interval.toNanos()) {
            try {
                TimeUnit.NANOSECONDS.sleep(pauseNanos);
                report(probe());
            } catch (InterruptedException | RuntimeException | Error retried) {
                // The monitor was closed, or memory ran out. In that case, the next probe repeats the report.
            }
        }
        prober.shutdownNow();
    }

    private void report(@Nullable Failure failure) {
        if (failure == null) {
            toleratedFailures = check.failureThreshold - 1;
            healthy.run();
        } else if (toleratedFailures > 0) {
            toleratedFailures--;
        } else {
            unhealthy.accept(failure);
        }
    }

    /** Runs the probe, and returns why it failed, or null if it passed. */
    private @Nullable Failure probe() throws InterruptedException {
        FutureTask<Boolean> result = new FutureTask<>(check.probe);
        prober.execute(result);
        try {
            Boolean passed = result.get(check.timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Objects.equals(passed, true) ? null : new Failure("it returned " + passed);
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            return new Failure(
                    OneLine.of(Objects.requireNonNullElse(cause.getMessage(), cause.toString())),
                    cause instanceof CheckFailedException known
                            ? known.summary()
                            : "it threw " + cause.getClass().getName());
        } catch (TimeoutException hung) {
            result.cancel(true);
            prober.purge();
            return new Failure("it timed out after " + check.timeout.toMillis() + " ms");
        }
    }

    /** Stops probing, and interrupts a running probe without waiting for it. */
    @Override
    public void close() {
        isClosed = true;
        timer.interrupt();
    }
}
