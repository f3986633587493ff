package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.Leadership;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Tenure;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.SharedWatches;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in an application's election, which has nothing to do with Raft's: it acquires the lock, runs the leader's
 * task, releases the lock, and starts again. That loop has a thread, and each term another. It implements
 * {@code LeaderElection}, and the election of each partition. Thread-safe.
 */
public final class Campaign {
    private static final Logger LOG = Logger.getLogger(LoggerNames.ELECTION);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
    /** A shorter term is followed by the same pause as a failure, because each term costs the cluster two writes. */
    private static final Duration TERM_MIN = Duration.ofMillis(100);

    private final Calls calls;
    private final Locks locks;
    private final SharedWatches watches;
    private final Leases leases;
    private final LockSpec lock;
    private final Leadership work;
    private final Lifecycle lifecycle;
    private final RetryErrors errors;
    private final @Nullable HealthMonitor monitor;
    private final ThreadFactory termThreads;
    private final BackgroundLog log;
    private final CompletableFuture<Boolean> firstEntry = new CompletableFuture<>();
    private final LockAcquisition.Progress progress = new LockAcquisition.Progress() {
        @Override
        public void queued() {
            errors.queued();
            firstEntry.complete(true);
        }

        @Override
        public void retrying(BalsaException error) {
            errors.retrying(error);
        }
    };
    /** Blocks the loop between two acquisitions, and is closed when the loop has ended. */
    private final Waiter waiter;

    // Confined to the loop and to the terms' threads, for which it waits.
    private boolean hasWarnedOfShortTerm;
    private boolean mustPause;
    /** The latest acquisition, which may have ended. */
    private @Nullable LockAcquisition latest;

    // Guarded by this.
    private boolean isHealthy;
    private HealthMonitor.@Nullable Failure checkFailure;
    /** The acquisition while it may be cancelled, otherwise null. */
    private @Nullable LockAcquisition candidacy;
    /** The thread of the latest term, which may have ended. */
    private @Nullable Thread thread;
    /** The lock while {@link #thread} runs {@link Leadership#lead} and may be interrupted, otherwise null. */
    private @Nullable HeldLock held;

    /**
     * What the elections of one worker's partitions share, so that a fault of all is logged once.
     *
     * @param threads creates the thread of each term
     */
    public record Context(ThreadFactory threads, RetryErrors errors, BackgroundLog log) {
        static Context of(ClientParts parts, LockSpec lock) {
            Leases leases = parts.leases();
            BackgroundLog log = new BackgroundLog();
            String prefix = lock + ": cannot join the election; retrying: ";
            RetryErrors errors = new RetryErrors(
                    leases::nowNanos,
                    parts.outageWarnings(),
                    text -> leases.runCallback(() -> log.write(LOG, Level.WARNING, prefix + text, null)));
            return new Context(leases.namedThreads("leader", lock.name()), errors, log);
        }
    }

    /** Starts a candidate whose terms run on platform threads. */
    public Campaign(ClientParts parts, LockSpec lock, HealthMonitor.@Nullable Settings check, Leadership work) {
        this(parts, lock, check, work, Context.of(parts, lock));
    }

    public Campaign(
            ClientParts parts,
            LockSpec lock,
            HealthMonitor.@Nullable Settings check,
            Leadership work,
            Context context) {
        this.leases = parts.leases();
        this.work = Objects.requireNonNull(work, "work is null");
        this.lifecycle = leases.lifecycle();
        if (lifecycle.isClosed()) {
            throw Lifecycle.closed("elect " + OneLine.of(lock.name()));
        }
        this.calls = parts.calls();
        this.locks = parts.locks();
        this.watches = parts.sharedWatches();
        this.lock = lock;
        this.termThreads = context.threads();
        this.errors = context.errors();
        this.log = context.log();
        this.isHealthy = check == null;
        this.monitor = check == null
                ? null
                : new HealthMonitor(
                        check, leases.namedThreads("check", lock.name()), this::checkPassed, this::checkFailed);
        this.waiter = newWaiter();
        if (monitor != null) {
            // A running leader task is stopped elsewhere during the client's shutdown.
            lifecycle.track(waiter.done(), monitor::close);
            monitor.start();
        }
        // This thread inherits the caller's InheritableThreadLocals, and passes them on to each term's thread.
        waiter.startRepeating(leases.namedThreads("candidate", lock.name()), this::campaign, this::stopCheck);
    }

    private void stopCheck() {
        if (monitor != null) {
            monitor.close();
        }
    }

    private Waiter newWaiter() {
        var created = new Waiter(leases, Waiter.Kind.BACKGROUND, "lock " + OneLine.of(lock.name()), TimeLimit.FOREVER);
        created.job().isOneOfMany = lock.watchedPrefix() != null;
        return created;
    }

    /** Joins the election, and leads for one term. */
    private void campaign() {
        if (mustPause) {
            waiter.sleep(PAUSE_AFTER_FAILURE);
            mustPause = false;
        }
        waiter.await(this::mayLead, TimeLimit.FOREVER);
        try (HeldLock won = awaitLock()) {
            if (won != null) {
                runTerm(won);
            }
        }
    }

    /** Returns the lock, or null if the candidate has withdrawn or was rejected. */
    private @Nullable HeldLock awaitLock() {
        try (Waiter turn = newWaiter();
                var _ = lock.watchedPrefix() == null ? watches.expectLock(lock.name()) : null;
                LockAcquisition acquisition = locks.acquisition(lock, turn, progress)) {
            latest = acquisition;
            setCandidacy(acquisition);
            return acquisition.acquire();
        } catch (CancellationException withdrawn) {
            errors.clear();
        } catch (BalsaException rejection) {
            waiter.check();
            errors.rejected(rejection);
            mustPause = true;
        } finally {
            setCandidacy(null);
        }
        return null;
    }

    private synchronized void setCandidacy(@Nullable LockAcquisition acquisition) {
        candidacy = acquisition;
        withdrawUnlessItMayLead();
    }

    private synchronized void withdrawUnlessItMayLead() {
        if (candidacy != null && !mayLead()) {
            candidacy.cancel();
        }
    }

    private synchronized boolean mayLead() {
        return isHealthy && !waiter.isStopped();
    }

    /** Runs the task on a new thread, and waits for its end, because only then may the lock be released. */
    @SuppressWarnings("ThreadJoinLoop") // The loop ends with the thread.
    private void runTerm(HeldLock won) {
        Thread term = termThreads.newThread(() -> {
            try {
                lead(won);
            } catch (RuntimeException | Error internal) {
                mustPause = true;
                leases.supervisor().report(internal);
            }
        });
        synchronized (this) {
            thread = term;
            term.start();
        }
        while (term.isAlive()) {
            try {
                term.join();
            } catch (InterruptedException | OutOfMemoryError retried) {
                // The task is still running.
            }
        }
        synchronized (this) {
            held = null;
        }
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
        withdrawUnlessItMayLead();
        if (!isHealthy) {
            errors.clear();
        }
        waiter.wake();
        return hasChanged && !waiter.isStopped();
    }

    private void lead(HeldLock won) {
        RenewingLease lease = won.lease();
        TimeLimit shortTerm = new TimeLimit(TERM_MIN);
        synchronized (this) {
            if (checkFailure != null) {
                won.explain(Tenure.Cause.CHECK_FAILED, checkFailure.summary());
            }
            // A withdrawal may have closed the lock, which then never interrupts the task.
            if (!mayLead() || !won.isAlive()) {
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
            mustPause = true; // Lets other candidates go first, and avoids flooding the log.
        } else if (wasShort && !waiter.isStopped()) {
            if (!hasWarnedOfShortTerm && !wasStopped) {
                hasWarnedOfShortTerm = true;
                log(
                        Level.WARNING,
                        "the leader's task returned immediately, which resigns; pausing before rejoining."
                                + " To stay the leader, keep the task running while held.isAlive()",
                        null);
            }
            mustPause = true;
        }
        if (waiter.isStopped()) {
            log.flush();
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
                || cause instanceof FenceLostException
                || (lifecycle.isClosed() && FailureCodes.isCausedByClose(cause));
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

    /** Leaves the election without waiting. It interrupts the task, unless that is the caller. */
    public synchronized void withdraw() {
        waiter.cancel();
        withdrawUnlessItMayLead();
        if (held != null) {
            held.beginResigning();
            if (thread != null && thread != Thread.currentThread()) {
                thread.interrupt();
            }
        }
    }

    /** Returns a future that completes when the candidate has first been queued, or has left the election. */
    public CompletableFuture<?> started() {
        return CompletableFuture.anyOf(firstEntry, waiter.done());
    }

    /** Returns a future that completes when the election is left, and the last task has ended. */
    public CompletableFuture<?> done() {
        return waiter.done();
    }

    /** Returns a future that completes after {@link #done}, when the servers have released the lock or the queue entry. */
    public CompletableFuture<?> released() {
        return waiter.done()
                .thenCompose(_ -> latest == null ? CompletableFuture.completedFuture(true) : latest.released());
    }

    /** Leaves the election, and waits for the task and the release, unless the task itself calls this method. */
    public void close() {
        stopCheck();
        Thread term;
        synchronized (this) {
            withdraw();
            term = thread;
        }
        if (Thread.currentThread() == term) {
            return;
        }
        try {
            if (term != null) {
                term.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!Thread.currentThread().isInterrupted()) {
            calls.awaitRelease(released());
        }
        log.flush();
    }
}
