package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGALRM;
import static jnr.constants.platform.Signal.SIGCHLD;
import static jnr.constants.platform.Signal.SIGHUP;
import static jnr.constants.platform.Signal.SIGINT;
import static jnr.constants.platform.Signal.SIGTERM;
import static jnr.constants.platform.Signal.SIGUSR1;
import static jnr.constants.platform.Signal.SIGUSR2;

import io.balsa.cli.support.Signals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jnr.constants.platform.Signal;
import org.jspecify.annotations.Nullable;

/** Queues the signals of this process for the job, and remembers a request to exit. Thread-safe. */
final class SignalQueue {
    private final BlockingQueue<Signal> queue = new LinkedBlockingQueue<>();

    // Guarded by this.
    private @Nullable Signal exitRequest;
    private @Nullable Future<?> waiting;
    private boolean isJobRunning;

    /** Installs a handler and returns the action that restores the previous one. */
    static Runnable handle(Signal signal, Consumer<Signal> handler) {
        return Signals.on(signal.name().substring("SIG".length()), () -> handler.accept(signal));
    }

    void listen() {
        List.of(SIGHUP, SIGINT, SIGTERM, SIGUSR1, SIGUSR2, SIGALRM).forEach(signal -> handle(signal, this::add));
    }

    synchronized void add(Signal signal) {
        // SIGHUP is an exit request only while no job is running, because to a running service it usually means
        // "reload".
        if (signal == SIGTERM || signal == SIGINT || (!isJobRunning && (signal == SIGHUP || signal == SIGALRM))) {
            exitRequest = signal;
            if (waiting != null) {
                waiting.cancel(false);
            }
        }
        if (!queue.contains(signal)) {
            queue.add(signal);
        }
    }

    /** Ends the current or next wait of {@link #forwardTo}. */
    void wake() {
        add(SIGCHLD);
    }

    synchronized void cancelOnExitRequest(Future<?> wait) {
        waiting = wait;
        if (exitRequest != null) {
            wait.cancel(false);
        }
    }

    synchronized @Nullable Signal exitRequest() {
        return exitRequest;
    }

    /**
     * Prepares for the start of a job by discarding the queued signals. Returns false if a signal has asked this
     * process to exit, in which case the job must not start.
     */
    synchronized boolean jobStarts() {
        queue.clear();
        isJobRunning = exitRequest == null;
        return isJobRunning;
    }

    synchronized void jobEnds() {
        isJobRunning = false;
    }

    /** Waits up to {@code millis} for a signal, then forwards all that are queued. */
    void forwardTo(Job job, long millis) throws InterruptedException {
        Signal first = queue.poll(millis, TimeUnit.MILLISECONDS);
        if (first != null) {
            List<Signal> signals = new ArrayList<>(List.of(first));
            queue.drainTo(signals);
            signals.stream().filter(signal -> signal != SIGCHLD).forEach(job::forward);
        }
    }
}
