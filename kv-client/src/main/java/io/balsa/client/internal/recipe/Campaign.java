package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.Leadership;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.Tenure;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in an application's election, which has nothing to do with Raft's: it acquires the lock, runs the leader's
 * task, releases the lock, and starts again. Only a term has a running thread. It implements {@code LeaderElection}. Thread-safe.
 *
 * <p>Every event calls {@link #advance}, which derives the next action from the fields. The {@link Supervisor} calls it
 * too if an internal error has dropped an event.
 */
public final class Campaign extends Supervisor.Task {
    private static final Logger LOG = Logger.getLogger(LoggerNames.ELECTION);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
    /** A shorter term is followed by the same pause as a failure, because each term costs the cluster two writes. */
    private static final Duration TERM_MIN = Duration.ofMillis(100);

    private final Calls calls;
    private final Locks locks;
    private final Leases leases;
    private final LockSpec lock;
    private final Leadership work;
    private final Lifecycle lifecycle;
    private final RetryErrors errors;
    private final @Nullable HealthMonitor monitor;
    private final BackgroundLog log = new BackgroundLog();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    /** Confined to the terms' threads, which run one after another. */
    private boolean hasWarnedOfShortTerm;

    // Guarded by this.
    private boolean isClosed;
    private boolean isHealthy;
    private HealthMonitor.@Nullable Failure checkFailure;
    /** The latest acquisition, which may have ended. */
    private @Nullable LockAcquisition latest;
    /** The result of {@link #latest} until it is withdrawn, and then null. */
    private @Nullable CompletableFuture<Held> acquisition;
    /** The thread of the current term, or null between terms. */
    private @Nullable Thread thread;
    /**
     * The unstarted thread of the next term. A thread inherits its {@link InheritableThreadLocal}s when it is created, so
     * the caller of the constructor creates the first, and each term's thread the next, before its task can change them.
     */
    private Thread nextThread;
    /** The lock while {@link #thread} runs {@link Leadership#lead} and may be interrupted, otherwise null. */
    private @Nullable HeldLock held;
    /** The earliest time to join the queue, on the clock of the leases. */
    private long rejoinAtNanos;
    /** The supervisor's ticks since there has been something to do. */
    private int overdueTicks;

    public Campaign(ClientParts parts, LockSpec lock, HealthMonitor.@Nullable Settings check, Leadership work) {
        this.leases = parts.leases();
        this.work = Objects.requireNonNull(work, "work is null");
        this.lifecycle = leases.lifecycle();
        if (lifecycle.isClosed()) {
            throw Lifecycle.closed("elect " + OneLine.of(lock.name()));
        }
        this.calls = parts.calls();
        this.locks = parts.locks();
        this.lock = lock;
        this.errors = new RetryErrors(
                leases::nowNanos,
                parts.outageWarnings(),
                text -> leases.runCallback(
                        () -> log(Level.WARNING, "cannot join the election; retrying: " + text, null)));
        this.nextThread = newTermThread();
        this.isHealthy = check == null;
        this.rejoinAtNanos = leases.nowNanos();
        this.monitor = check == null
                ? null
                : new HealthMonitor(
                        check, leases.namedThreads("check", lock.name()), this::checkPassed, this::checkFailed);
        leases.supervisor().add(this);
        lifecycle.track(stopped, this::clientClosed);
        if (monitor != null) {
            monitor.start();
        }
        advance();
    }

    /** Stops the health check. A running leader task is stopped elsewhere during the client's shutdown. */
    private void clientClosed() {
        if (monitor != null) {
            monitor.close();
        }
        advance();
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
        advance();
        return hasChanged && !isClosed();
    }

    /** Takes the next action, if there is one. Never throws. */
    private synchronized void advance() {
        try {
            if (thread == null) {
                act();
            }
        } catch (Throwable internal) {
            pause();
            leases.supervisor().report(internal);
        }
    }

    // Guarded by this.
    private void act() {
        CompletableFuture<Held> joined = acquisition;
        if (isClosed() || !isHealthy) {
            leave();
        } else if (joined == null && !isPaused()) {
            LockAcquisition next = locks.acquireLeadership(lock, errors);
            latest = next;
            acquisition = next.result();
            var _ = next.result().whenComplete((won, failure) -> advance());
        } else if (joined != null && joined.isCompletedExceptionally()) {
            rejected(joined.handle((_, failure) -> failure).resultNow());
        } else if (joined != null && joined.isDone()) {
            startTerm();
        }
    }

    // Guarded by this.
    private void leave() {
        CompletableFuture<Held> joined = acquisition;
        if (checkFailure != null
                && joined != null
                && joined.exceptionally(failure -> null).getNow(null) instanceof HeldLock won) {
            won.explain(Tenure.Cause.CHECK_FAILED, checkFailure.summary());
        }
        withdraw();
        if (!isClosed()) {
            errors.clear();
            return;
        }
        if (monitor != null) {
            monitor.close();
        }
        stopped.complete(true);
        leases.supervisor().remove(this);
    }

    // Guarded by this.
    private void rejected(Throwable failure) {
        withdraw();
        pause();
        if (failure instanceof BalsaException rejection) {
            errors.rejected(rejection);
        } else {
            leases.runCallback(() -> log(Level.WARNING, "the candidate failed; rejoining the election", failure));
        }
    }

    // Guarded by this.
    private void startTerm() {
        try {
            nextThread.start();
            thread = nextThread;
        } catch (RuntimeException | Error noThread) {
            withdraw(); // Another candidate may be able to lead.
            throw noThread;
        }
    }

    private Thread newTermThread() {
        return leases.namedThreads("leader", lock.name()).newThread(this::runTerm);
    }

    /** Creates the next term's thread, unless this term's thread has done so already. */
    private synchronized void prepareNextTerm() {
        if (nextThread == thread) {
            nextThread = newTermThread();
        }
    }

    /** Releases the queue entry or the leadership, if there is one. */
    private synchronized void withdraw() {
        CompletableFuture<Held> joined = acquisition;
        if (joined != null) {
            Futures.discard(joined);
            acquisition = null;
        }
    }

    @Override
    protected synchronized void repair(long nowNanos) {
        CompletableFuture<Held> joined = acquisition;
        boolean mayJoin = isHealthy && !isClosed();
        boolean hasWork = joined == null ? isClosed() || (mayJoin && !isPaused()) : joined.isDone() || !mayJoin;
        overdueTicks = thread == null && hasWork ? overdueTicks + 1 : 0;
        if (overdueTicks % 10 == 1) {
            leases.supervisor().execute(this::advance);
        }
    }

    /** Runs the task once. Survives any failure, including one in the error handling. */
    private void runTerm() {
        try {
            prepareNextTerm();
            lead(wonLock());
        } catch (Throwable failure) {
            pause();
            leases.supervisor().report(failure);
        }
        while (!endTerm()) {
            LockSupport.parkNanos(Supervisor.TICK_NANOS);
        }
    }

    /** Returns the lock of the current term. Nothing withdraws its acquisition while the term has a thread. */
    private synchronized HeldLock wonLock() {
        return (HeldLock) Objects.requireNonNull(acquisition).resultNow();
    }

    /** Returns false if that has failed, probably for lack of memory. */
    private boolean endTerm() {
        try {
            synchronized (this) {
                held = null;
                withdraw();
                prepareNextTerm();
            }
            if (isClosed()) {
                log.flush();
            }
        } catch (Throwable failure) {
            return false;
        }
        synchronized (this) {
            thread = null;
            advance();
        }
        return true;
    }

    private void lead(HeldLock won) {
        RenewingLease lease = won.lease();
        TimeLimit shortTerm = new TimeLimit(TERM_MIN);
        synchronized (this) {
            if (checkFailure != null) {
                won.explain(Tenure.Cause.CHECK_FAILED, checkFailure.summary());
            }
            // A withdrawal that failed halfway may have closed the lock, which then never interrupts the task.
            if (isClosed() || !isHealthy || !won.isAlive()) {
                return;
            }
            held = won;
        }
        Throwable failure = null;
        try {
            lease.interruptOnLoss(Thread.currentThread());
            var _ = lease.stepDownRequest().thenRunAsync(() -> giveWay(won), leases::runCallback);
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
            if (!hasWarnedOfShortTerm && !wasStopped) {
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
            if (asked.equals(held) && thread != null) {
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

    /** Delays the next attempt to join. The supervisor ends the pause. Does not allocate. */
    private synchronized void pause() {
        rejoinAtNanos = leases.nowNanos() + PAUSE_AFTER_FAILURE.toNanos();
    }

    // Guarded by this.
    private boolean isPaused() {
        return leases.nowNanos() - rejoinAtNanos < 0;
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
            current.lease().giveUp(reason);
        }
    }

    private synchronized @Nullable Held currentLock() {
        return held;
    }

    /** Leaves the election, and waits for the task and the release, unless the task itself calls this method. */
    public void close() {
        Thread term;
        LockAcquisition last;
        synchronized (this) {
            isClosed = true;
            term = thread;
            last = latest;
            if (held != null) {
                held.beginResigning();
            }
            if (Thread.currentThread() == term) {
                return;
            }
            if (held != null && term != null) {
                term.interrupt();
            }
            advance();
        }
        try {
            if (term != null) {
                term.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (last != null && !Thread.currentThread().isInterrupted()) {
            calls.awaitRelease(last.released());
        }
        log.flush();
    }
}
