package io.balsa.client;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.FutureWaits;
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
import java.util.concurrent.TimeoutException;

/**
 * Opens and tracks a client's watches. Listeners run on their own thread pool, so one that blocks or makes a blocking
 * call delays neither the event loop nor the callbacks of futures. Thread-safe.
 */
final class Watches implements AutoCloseable {
    /** The default idle timeout of a watch connection. Servers send an event at least every 18 seconds. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    final Endpoints endpoints;
    final HttpTransport transport;
    final TokenSource credentials;
    final RetryPacer pacer;
    /** Runs the listeners. An idle watch occupies no thread. */
    final ExecutorService threads;

    final Supervisor supervisor;

    final Scheduler timer;

    private final Set<WatchSession> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;
    private volatile boolean closed;

    Watches(
            Endpoints endpoints,
            HttpTransport transport,
            TokenSource credentials,
            RetryPacer pacer,
            Scheduler timer,
            ExecutorService threads,
            Supervisor supervisor) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.credentials = credentials;
        this.pacer = pacer;
        this.timer = timer;
        this.threads = threads;
        this.supervisor = supervisor;
    }

    /**
     * Opens a watch without waiting for a server to start it. Changes made before it starts are not delivered, so the
     * listener must read the current keys itself when it receives the first event.
     *
     * @param ended runs when the watch is closed, possibly twice
     */
    Watch open(Watched what, WatchListener listener, Runnable ended) {
        return open(what, listener, ended, CompletableFuture.completedFuture(true));
    }

    /** Opens a watch and waits up to {@code wait} until a server has started it. */
    Watch openAndWait(Watched what, WatchListener listener, Duration wait) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Watch watch = open(what, listener, () -> {}, started);
        try {
            FutureWaits.get(started, wait.toNanos());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            started.complete(false);
        } catch (ExecutionException | TimeoutException late) {
            started.complete(false);
        } catch (RuntimeException | Error waitFailed) {
            watch.close();
            throw waitFailed;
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
        Runnable disarm = schedule(wait, () -> started.complete(false));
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
        WatchSession session = new WatchSession(what, listener, this, ended, started);
        open.add(session);
        if (closed) {
            session.close();
            throw Lifecycle.closed("watch");
        }
        session.start();
        return session;
    }

    void clusterReplaced() {
        open.forEach(WatchSession::leaveReplacedCluster);
    }

    /** Moves the watches of a server to another one. */
    void leave(Endpoint server) {
        open.forEach(session -> session.leave(server));
    }

    void unregister(WatchSession session) {
        open.remove(session);
    }

    void run(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException late) {
            // The client was closed, and its watches with it.
        }
    }

    /** Schedules a task, which may run application code, and returns an action that cancels it. */
    Runnable schedule(Duration time, Runnable task) {
        return timer.arm(time, () -> run(task));
    }

    /** Notes that the listeners' calls may now fail, although the watches stay open during the client's cleanup. */
    void beginClose() {
        closing = true;
    }

    boolean isClosing() {
        return closing;
    }

    @Override
    public void close() {
        closed = true;
        open.forEach(WatchSession::close);
        // Do not interrupt the threads: one may be running the listener that is closing the client.
        threads.shutdown();
    }
}
