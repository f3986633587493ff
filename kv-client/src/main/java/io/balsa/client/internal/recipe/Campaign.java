package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.Leadership;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Tenure;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in an application's election, which has nothing to do with Raft's: one thread acquires the lock, runs the
 * leader's task, releases the lock, and starts again. It implements {@code LeaderElection}. Thread-safe.
 */
public final class Campaign {
    private static final Logger LOG = Logger.getLogger(LoggerNames.ELECTION);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
    /** A shorter term is followed by the same pause as a failure, because each term costs the cluster two writes. */
    private static final Duration TERM_MIN = Duration.ofMillis(100);

    private final Locks locks;
    private final LockSpec lock;
    private final Leadership work;
    private final Thread thread;
    private final Lifecycle lifecycle;
    private final Executor callbacks;
    private final RetryErrors errors;
    private final BackgroundLog log = new BackgroundLog();
    /** Confined to the election thread. */
    private boolean hasWarnedOfShortTerm;

    // Guarded by this.
    private boolean isClosed;
    private boolean isHealthy;
    private HealthMonitor.@Nullable Failure checkFailure;
    private @Nullable CompletableFuture<Held> acquisition;
    /** The lock while the election thread runs {@link Leadership#lead} and may be interrupted, otherwise null. */
    private @Nullable HeldLock held;

    public Campaign(ClientParts parts, LockSpec lock, HealthMonitor.@Nullable Settings check, Leadership work) {
        Leases leases = parts.leases();
        this.work = Objects.requireNonNull(work, "work is null");
        this.lifecycle = leases.lifecycle();
        if (lifecycle.isClosed()) {
            throw Lifecycle.closed("elect " + OneLine.of(lock.name()));
        }
        this.locks = parts.locks();
        this.lock = lock;
        this.callbacks = leases::runCallback;
        this.errors = new RetryErrors(
                leases::nowNanos,
                text -> leases.runCallback(
                        () -> log(Level.WARNING, "cannot join the election; retrying: " + text, null)));
        this.isHealthy = check == null;
        HealthMonitor monitor = check == null
                ? null
                : new HealthMonitor(
                        check, leases.namedThreads("check", lock.name()), this::checkPassed, this::checkFailed);
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        this.thread = leases.namedThreads("leader", lock.name()).newThread(() -> {
            try (monitor) {
                runElectionLoop();
            } finally {
                log.flush();
                stopped.complete(true);
            }
        });
        lifecycle.track(stopped, () -> clientClosed(monitor));
        if (monitor != null) {
            monitor.start();
        }
        thread.start();
    }

    /**
     * Stops the health check, and wakes the election thread if it is waiting. A pending lock acquisition and a running
     * leader task are stopped elsewhere during the client's shutdown.
     */
    private synchronized void clientClosed(@Nullable HealthMonitor monitor) {
        if (monitor != null) {
            monitor.close();
        }
        notifyAll();
    }

    private void log(Level level, String text, @Nullable Throwable failure) {
        log.write(LOG, level, lock + ": " + text, failure);
    }

    private void checkPassed() {
        if (updateHealth(null)) {
            log(Level.INFO, "the health check passed; joining the election", null);
        }
    }

    private void checkFailed(HealthMonitor.Failure failure) {
        String reason = failure.text();
        boolean isNew = updateHealth(failure);
        // After a request to step down, the check may fail only because the work is stopping.
        if (currentLock() instanceof HeldLock current && !current.isAskedToStepDown()) {
            current.explain(Tenure.Cause.CHECK_FAILED, failure.summary());
        }
        stepDown("the health check failed: " + reason);
        if (isNew) {
            log(Level.WARNING, "not a candidate until the health check passes: " + reason, null);
        }
    }

    /** Joins or leaves the queue. Returns whether the check has begun or ceased to fail. */
    private synchronized boolean updateHealth(HealthMonitor.@Nullable Failure failure) {
        boolean hasChanged = (checkFailure == null) != (failure == null);
        checkFailure = failure;
        isHealthy = failure == null;
        if (!isHealthy && acquisition != null) {
            acquisition.cancel(false); // Has no effect once the lock is held.
        }
        notifyAll();
        return hasChanged && !isClosed();
    }

    /** Runs the election loop until it is closed. Survives any failure, including one in the error handling. */
    private void runElectionLoop() {
        while (true) {
            try {
                if (!campaignOnce()) {
                    return;
                }
            } catch (Throwable failure) {
                recover(failure);
            }
        }
    }

    /** Waits for leadership and runs the task once. Returns false if the election is closed. */
    private boolean campaignOnce() throws InterruptedException, ExecutionException {
        CompletableFuture<Held> next;
        synchronized (this) {
            withdraw();
            while (!isHealthy && !isClosed()) {
                errors.clear();
                wait();
            }
            if (isClosed()) {
                return false;
            }
            next = locks.acquireLeadership(lock, errors);
            acquisition = next;
        }
        try {
            lead((HeldLock) FutureWaits.get(next));
        } catch (InterruptedException | CancellationException closedOrUnhealthy) {
            // The next iteration cancels the acquisition.
        } catch (ExecutionException failed) {
            if (!(failed.getCause() instanceof BalsaException rejection)) {
                throw failed;
            }
            withdraw();
            if (!isClosed()) {
                errors.rejected(rejection);
                pause();
            }
        }
        return true;
    }

    /** Releases the queue entry or leadership of the previous iteration, if there is one. */
    private synchronized void withdraw() {
        if (acquisition != null) {
            Futures.discard(acquisition);
            acquisition = null;
        }
    }

    private void recover(Throwable failure) {
        try {
            pause();
            withdraw();
            log(Level.WARNING, "the candidate failed; rejoining the election", failure);
        } catch (Throwable again) {
            // Probably still out of memory. The next iteration releases the lock.
        }
    }

    private void lead(HeldLock won) {
        RenewingLease lease = won.lease();
        TimeLimit shortTerm = new TimeLimit(TERM_MIN);
        synchronized (this) {
            if (checkFailure != null) {
                won.explain(Tenure.Cause.CHECK_FAILED, checkFailure.summary());
            }
            if (isClosed() || !isHealthy) {
                return;
            }
            held = won;
        }
        Throwable failure = null;
        try {
            lease.interruptOnLoss(thread);
            var unused = lease.stepDownRequest().thenRunAsync(() -> giveWay(won), callbacks);
            work.lead(won);
        } catch (InterruptedException asked) {
            // An interrupt is the normal way to end the task, whichever thread sent it.
        } catch (Throwable thrown) {
            failure = thrown;
        }
        lease.interruptOnLoss(null);
        synchronized (this) {
            held = null;
        }
        boolean unusedFlag = Thread.interrupted(); // Clear an interrupt meant for the finished task.
        boolean wasShort = !shortTerm.isExpired() && !won.isAskedToStepDown();
        boolean wasStopped = !won.isAlive();
        if (failure != null && !wasStopped) {
            // Only the type, because everyone who may read the lock sees the text, and a message may contain secrets.
            won.explain(
                    Tenure.Cause.FAILED, "the task threw " + failure.getClass().getName());
        }
        won.close();
        if (failure != null && !(wasStopped && isCausedByStop(failure))) {
            log(Level.WARNING, "the leader's task failed; resigning leadership", failure);
            pause(); // Lets other candidates go first, and avoids flooding the log.
        } else if (wasShort && !isClosed()) {
            if (!hasWarnedOfShortTerm) {
                hasWarnedOfShortTerm = true;
                log(
                        Level.WARNING,
                        "the leader's task returned immediately, which resigns; pausing before rejoining."
                                + " To stay the leader, keep the task running while held.isAlive()",
                        null);
            }
            pause();
        }
    }

    /** Ends a term like {@link #close}, after a request to step down. */
    private void giveWay(HeldLock asked) {
        asked.drain();
        synchronized (this) {
            asked.beginResigning();
            if (asked.equals(held)) {
                thread.interrupt();
            }
        }
    }

    /** Returns whether a task has failed only because the end of its term has aborted one of its calls. */
    private boolean isCausedByStop(Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        Throwable cause = isWrapped ? Objects.requireNonNullElse(failure.getCause(), failure) : failure;
        return FailureCodes.code(cause).equals("interrupted")
                || (lifecycle.isClosed() && FailureCodes.isCausedByClose(cause));
    }

    private synchronized boolean isClosed() {
        return isClosed || lifecycle.isClosed();
    }

    private synchronized void pause() {
        long end = System.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
        try {
            long left = PAUSE_AFTER_FAILURE.toMillis();
            while (!isClosed() && left > 0) {
                wait(left);
                left = (end - System.nanoTime()) / 1_000_000;
            }
        } catch (InterruptedException closed) {
            // The election loop checks whether it was closed.
        }
    }

    public boolean isLeader() {
        Held now = currentLock();
        return now != null && now.isAlive();
    }

    public Optional<BalsaException> rejection() {
        return errors.rejection();
    }

    public Optional<BalsaException> lastError() {
        return errors.last();
    }

    public synchronized Optional<String> checkFailure() {
        return Optional.ofNullable(checkFailure).map(HealthMonitor.Failure::text);
    }

    /** Marks the lock as lost, if this candidate holds it. */
    public void stepDown(String reason) {
        if (currentLock() instanceof HeldLock current) {
            current.lease().lose(reason);
        }
    }

    private synchronized @Nullable Held currentLock() {
        return held;
    }

    /** Leaves the election, and waits for the task unless the task itself calls this method. */
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (acquisition != null) {
                acquisition.cancel(false);
            }
            if (held != null) {
                held.beginResigning();
            }
            if (held != null && Thread.currentThread() != thread) {
                thread.interrupt();
            }
            notifyAll();
        }
        if (Thread.currentThread() == thread) {
            return;
        }
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
