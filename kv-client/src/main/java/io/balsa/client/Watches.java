package io.balsa.client;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.Supervisor;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens and tracks a client's watches. Their threads are neither the event loop's nor those that run what is attached to
 * futures: a listener that blocks, or that waits for a call, holds up nobody. Thread-safe.
 */
final class Watches implements AutoCloseable {
    /** A server says something every 18 seconds at the latest. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    final Endpoints endpoints;
    final HttpTransport transport;
    final TokenSource credentials;
    final Duration silenceMax;
    /** None while no server says anything. */
    final ExecutorService threads;

    final Supervisor supervisor;

    private final Scheduler timer;
    private final Set<WatchSession> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** @param silenceMax after so long without a word a watch goes to another server */
    Watches(
            Endpoints endpoints,
            HttpTransport transport,
            TokenSource credentials,
            Scheduler timer,
            ExecutorService threads,
            Supervisor supervisor,
            Duration silenceMax) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.credentials = credentials;
        this.timer = timer;
        this.threads = threads;
        this.supervisor = supervisor;
        this.silenceMax = silenceMax;
    }

    /**
     * Opens a watch whose listener reads the current state at the first event, and so needs no starting point.
     *
     * @param ended run when it is closed, perhaps twice
     */
    Watch open(Watched what, WatchListener listener, Runnable ended) {
        return open(what, listener, ended, CompletableFuture.completedFuture(true));
    }

    /** Opens a watch and waits for its starting point. */
    Watch openAndWait(Watched what, WatchListener listener, Duration wait) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Watch watch = open(what, listener, () -> {}, started);
        try {
            started.get(wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            started.complete(false);
        } catch (ExecutionException | TimeoutException late) {
            started.complete(false);
        }
        return watch;
    }

    CompletableFuture<Watch> openAsync(Watched what, WatchListener listener, Duration wait) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Watch watch;
        try {
            watch = open(what, listener, () -> {}, started);
        } catch (NotAppliedException clientClosed) {
            return CompletableFuture.failedFuture(clientClosed);
        }
        Runnable disarm = guard(wait, () -> started.complete(false));
        CompletableFuture<Watch> result = started.thenApply(inTime -> watch);
        var unused = result.whenComplete((opened, cancelled) -> {
            disarm.run();
            if (cancelled != null) {
                watch.close();
            }
        });
        return result;
    }

    private Watch open(Watched what, WatchListener listener, Runnable ended, CompletableFuture<Boolean> started) {
        Objects.requireNonNull(what, "what is null");
        Objects.requireNonNull(listener, "listener is null");
        if (what.first() >= 0) {
            started.complete(true);
        }
        WatchSession watching = new WatchSession(what, listener, this, ended, started);
        open.add(watching);
        if (closed) {
            watching.close();
            throw Lifecycle.closed("watch");
        }
        watching.start();
        return watching;
    }

    void isClosed(WatchSession watching) {
        open.remove(watching);
    }

    void run(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException late) {
            // The client was closed, and its watches with it.
        }
    }

    /** As {@link Scheduler#arm}. */
    Runnable guard(Duration time, Runnable late) {
        return timer.arm(time, late);
    }

    void runLater(long nanos, Runnable task) {
        timer.arm(Duration.ofNanos(nanos), () -> run(task));
    }

    @Override
    public void close() {
        closed = true;
        open.forEach(WatchSession::close);
        // Without an interrupt: it may be a listener that closes the client.
        threads.shutdown();
    }
}
