package io.balsa.client.internal.watch;

import io.balsa.client.BalsaException;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.ExceptionFactory;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.MemberDiscovery;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.routing.SilenceProbe;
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
public final class Watches implements AutoCloseable {
    /** The default idle timeout of a watch connection. Servers send an event at least every 18 seconds. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    final Endpoints endpoints;
    final HttpTransport transport;
    final TokenSource credentials;
    final ExceptionFactory exceptions;
    final RetryPacer pacer;
    final MemberDiscovery discovery;
    final SilenceProbe silenceProbe;
    /** Runs the listeners. An idle watch occupies no thread. */
    final ExecutorService threads;

    final Supervisor supervisor;

    public final Scheduler timer;

    private final Set<WatchSession> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;
    private volatile boolean closed;

    public Watches(Calls calls, ExecutorService threads, Supervisor supervisor) {
        this.endpoints = calls.endpoints();
        this.transport = calls.transport();
        this.credentials = calls.credentials();
        this.exceptions = calls.exceptions();
        this.pacer = calls.pacer();
        this.discovery = calls.discovery();
        this.silenceProbe = calls.silenceProbe();
        this.timer = calls.clock();
        this.threads = threads;
        this.supervisor = supervisor;
    }

    /**
     * Opens a watch without waiting for a server to start it. Changes made before it starts are not delivered, so the
     * listener must read the current keys itself when it receives the first event.
     *
     * @param ended runs when the watch is closed, possibly twice
     */
    public Watch open(WatchRequest what, WatchListener listener, Runnable ended) {
        return start(new WatchSession(what, listener, null, this, ended, CompletableFuture.completedFuture(true)));
    }

    /** Opens an application's watch. If it {@code mayWait}, waits up to the deadline until a server has started it. */
    public Watch openAndWait(WatchRequest what, WatchListener listener, Duration deadline, boolean mayWait) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        WatchSession watch = open(what, listener, deadline, started);
        try {
            FutureWaits.get(started, mayWait ? deadline.toNanos() : 0);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            watch.stopWaiting("interrupted", "the thread was interrupted");
        } catch (ExecutionException | TimeoutException late) {
            watch.stopWaiting("deadline", mayWait ? late(deadline) : "this thread must not block; use watchAsync");
        } catch (RuntimeException | Error waitFailed) {
            watch.close();
            throw waitFailed;
        }
        if (started.handle((inTime, failure) -> failure).getNow(null) instanceof BalsaException notStarted) {
            throw exceptions.inCallersThread(notStarted);
        }
        return watch;
    }

    public CompletableFuture<Watch> openAsync(WatchRequest what, WatchListener listener, Duration deadline) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        WatchSession watch;
        try {
            watch = open(what, listener, deadline, started);
        } catch (NotAppliedException clientClosed) {
            return CompletableFuture.failedFuture(clientClosed);
        }
        Runnable disarm = schedule(deadline, () -> watch.stopWaiting("deadline", late(deadline)));
        CompletableFuture<Watch> result = started.thenApply(inTime -> watch);
        var _ = result.whenComplete((opened, failure) -> {
            disarm.run();
            if (failure != null) {
                watch.close();
            }
        });
        return result;
    }

    private static String late(Duration deadline) {
        return "no server has started the watch within " + deadline.toMillis() + " ms";
    }

    private WatchSession open(
            WatchRequest what, WatchListener listener, Duration deadline, CompletableFuture<Boolean> started) {
        Objects.requireNonNull(listener, "listener is null");
        if (what.first() >= 0) {
            started.complete(true);
        }
        boolean handlesGaps = NetChanges.hasOwnReset(listener);
        return start(new WatchSession(what, listener, handlesGaps ? null : deadline, this, () -> {}, started));
    }

    private WatchSession start(WatchSession session) {
        open.add(session);
        if (closed) {
            session.close();
            throw Lifecycle.closed("watch");
        }
        session.start();
        return session;
    }

    public void clusterReplaced() {
        open.forEach(WatchSession::leaveReplacedCluster);
    }

    /** Moves the watches of a server to another one. */
    public void leave(Endpoint server) {
        open.forEach(session -> session.leave(server));
    }

    void unregister(WatchSession session) {
        open.remove(session);
    }

    public void run(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException late) {
            // The client was closed, and its watches with it.
        }
    }

    /** Schedules a task, which may run application code, and returns an action that cancels it. */
    public Runnable schedule(Duration time, Runnable task) {
        return timer.arm(time, () -> run(task));
    }

    /** Notes that the listeners' calls may now fail, although the watches stay open during the client's cleanup. */
    public void beginClose() {
        closing = true;
    }

    public boolean isClosing() {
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
