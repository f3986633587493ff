package io.balsa.client.internal.lease;

import io.balsa.client.BalsaException;
import io.balsa.client.Consistency;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Blocks the thread of one lock, permit, barrier, election or registration. Every wait ends by the client's clock, and
 * throws if the thread is interrupted, the client is closed or the waiter is cancelled. A closing client waits for
 * {@link #close}, so callers must start their cleanup before calling it.
 *
 * <p>Other threads may only wake or cancel it.
 */
public final class Waiter implements AutoCloseable {
    /** The time after which a condition is tested again, in case an internal error has dropped a wake-up. */
    private static final Duration RECHECK = Duration.ofSeconds(5);

    /** The longest wait for the pacer's turn, for the same reason. */
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

    private static final Duration PAUSE_AFTER_ERROR = Duration.ofSeconds(1);

    /** The work that waits. */
    public enum Kind {
        /** An application's request for a lock or a lease. A {@link ForkJoinPool} replaces its blocked worker. */
        CALL,
        /** An application's call of a semaphore, read-write lock or barrier. */
        RECIPE,
        /** An election or a registration, whose requests are all background work. */
        BACKGROUND
    }

    private final Leases leases;
    private final Calls calls;
    private final Kind kind;
    private final String name;
    private final TimeLimit limit;
    private final RetryPacer.Job job;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean isCancelled;
    private boolean mayBeMisconfigured;

    /** Creates a waiter for another thread. {@code name} describes the work in messages. */
    public Waiter(Leases leases, Kind kind, String name, Duration wait) {
        this.leases = leases;
        this.calls = leases.calls();
        this.kind = kind;
        this.name = name;
        this.limit = leases.limit(wait);
        this.job = leases.newJob();
        this.mayBeMisconfigured = kind != Kind.BACKGROUND;
        leases.lifecycle().track(done, this::wake);
    }

    /** Creates a waiter for the current thread, and throws if that must not wait. */
    public static Waiter blocking(Leases leases, Kind kind, String name, Duration wait) {
        leases.calls().checkMayBlock(name);
        leases.lifecycle().check(name);
        return new Waiter(leases, kind, name, wait);
    }

    public Kind kind() {
        return kind;
    }

    public TimeLimit limit() {
        return limit;
    }

    public RetryPacer.Job job() {
        return job;
    }

    /** Returns a future that {@link #close} completes. */
    public CompletableFuture<?> done() {
        return done;
    }

    /** Returns the options for a linearizable read, regardless of the client's default. */
    public CallOptions linearizable() {
        return calls.defaults().withConsistency(Consistency.LINEARIZABLE);
    }

    public <T> Call<T> paced(Call<T> call) {
        return kind == Kind.BACKGROUND ? call.pacedBy(job) : call.pacedInBackoff(job);
    }

    /** Starts a call, which counts toward the client's limit unless it is background work. */
    public <T> CompletableFuture<T> start(Call<T> call) {
        check();
        return kind == Kind.BACKGROUND ? calls.startInternal(paced(call)) : calls.startBlocking(paced(call));
    }

    /** Runs a call, retrying transient failures. A write keeps its idempotency key, whereas its write ID would change. */
    public <T> T call(Call<T> call) {
        return retry(() -> get(start(call.usingSession(false))), _ -> true);
    }

    /** Grants a lease, which the caller must close. */
    public RenewingLease lease(Duration ttl) {
        while (true) {
            try {
                return retry(() -> grant(ttl), _ -> true);
            } catch (UnknownOutcomeException unknown) {
                // Whether or not the old cluster granted a lease, the new one has none.
                if (!unknown.code().equals(Cluster.REPLACED)) {
                    throw unknown;
                }
                checkMayRejoin();
            }
        }
    }

    /** Each request has a new idempotency key, because an earlier lease might be too old to use. */
    private RenewingLease grant(Duration ttl) {
        try (var request = LeaseRequest.of(leases, LeaseCalls.grant(ttl, calls.defaults()))) {
            join(request.send(this::start));
            RenewingLease lease = leases.asLease(request.claim());
            wakeOn(lease.lost());
            return leases.startRenewing(lease);
        }
    }

    /** Repeats an attempt after each transient failure that satisfies {@code mayRetry}, until the time limit. */
    public <T> T retry(Supplier<T> attempt, Predicate<BalsaException> mayRetry) {
        try {
            while (true) {
                try {
                    return attempt.get();
                } catch (BalsaException failure) {
                    if (!isTransient(failure)) {
                        throw failure;
                    }
                    if (limit.isExpired()) {
                        String message = name + ": timed out after " + limit + ": " + failure.getMessage();
                        throw calls.exceptions().notApplied("deadline", message, failure.attempts(), failure);
                    }
                    if (!mayRetry.test(failure)) {
                        throw failure;
                    }
                }
                backOff(() -> false);
            }
        } finally {
            succeeded();
        }
    }

    /** Returns whether a retry may help. A misconfiguration ends an application's call only at its first request. */
    public boolean isTransient(BalsaException failure) {
        return FailureCodes.isTransient(failure) && !(mayBeMisconfigured && FailureCodes.isMisconfiguration(failure));
    }

    /** Forgets the failures of earlier requests. */
    public void succeeded() {
        mayBeMisconfigured = false;
        job.reset();
    }

    /** Waits after a failure until the pacer allows a retry, {@code hasRecovered} is true, or the time limit has passed. */
    public void backOff(BooleanSupplier hasRecovered) {
        mayBeMisconfigured = false;
        AtomicBoolean isDue = new AtomicBoolean();
        Runnable cancel = job.retry(limit.left(), () -> {
            isDue.set(true);
            wake();
        });
        try {
            await(() -> isDue.get() || hasRecovered.getAsBoolean(), TimeLimit.min(limit.left(), BACKOFF_MAX));
        } finally {
            cancel.run();
        }
    }

    /** Like {@link #join}, but cancels the future if the wait is aborted. */
    public <T> T get(CompletableFuture<T> future) {
        try {
            return join(future);
        } finally {
            future.cancel(false);
        }
    }

    /** Waits for a future that has its own deadline. */
    public <T> T join(CompletableFuture<T> future) {
        wakeOn(future);
        await(future::isDone, TimeLimit.FOREVER);
        return calls.join(future);
    }

    /** Makes {@link #await} test its condition again. */
    public void wake() {
        wakeUps.release();
    }

    /** Makes {@link #await} test its condition again when the future completes. */
    public void wakeOn(CompletableFuture<?> event) {
        var _ = event.whenComplete((_, _) -> wake());
    }

    public void sleep(Duration time) {
        await(() -> false, time);
    }

    /** Returns whether the condition became true in time. */
    public boolean await(BooleanSupplier condition, Duration timeMax) {
        TimeLimit time = leases.limit(timeMax);
        while (true) {
            wakeUps.drainPermits();
            check();
            if (condition.getAsBoolean()) {
                return true;
            }
            if (time.isExpired()) {
                return false;
            }
            Duration pause = TimeLimit.min(time.left(), RECHECK);
            Runnable disarm = leases.schedule(pause, this::wake);
            block(pause.toNanos());
            disarm.run();
        }
    }

    private void block(long nanos) {
        ForkJoinPool.ManagedBlocker blocker = new ForkJoinPool.ManagedBlocker() {
            @Override
            public boolean isReleasable() {
                return wakeUps.availablePermits() > 0;
            }

            @Override
            public boolean block() throws InterruptedException {
                var _ = wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS);
                return true;
            }
        };
        try {
            if (Thread.currentThread().isVirtual()) {
                wakeUps.acquire(); // The JDK never resumes a virtual thread whose timed wait starts with a full heap.
            } else if (kind == Kind.CALL) {
                FutureWaits.block(blocker);
            } else {
                blocker.block();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Repeats {@code round} on a new thread until the waiter is stopped, whatever it throws, and even with a full heap.
     * Then runs {@code cleanup}, and closes the waiter.
     *
     * <p>A client's first few loops get platform threads, because the application may occupy all carrier threads, and a
     * stalled candidate blocks its election for all others.
     */
    public void startRepeating(DaemonThreads threads, Runnable round, Runnable cleanup) {
        try {
            Runnable loop = () -> repeat(round, cleanup);
            if (!job.isOneOfMany && leases.platformLoops.tryAcquire()) {
                var _ = done.thenRun(leases.platformLoops::release);
                threads.newThread(loop).start();
            } else {
                threads.startVirtual(loop);
            }
        } catch (RuntimeException | Error noThread) {
            cancel();
            repeat(round, cleanup);
            throw noThread;
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // With a full heap, even the pause fails.
    private void repeat(Runnable round, Runnable cleanup) {
        boolean hasFailed = false;
        while (!isStopped()) {
            try {
                if (hasFailed) {
                    Thread.yield();
                    var _ = Thread.interrupted(); // An observer may have set the flag, which would end every wait.
                    sleep(PAUSE_AFTER_ERROR);
                    hasFailed = false;
                }
                round.run();
            } catch (RuntimeException | Error failure) {
                hasFailed = true;
                if (!isStopped()) {
                    leases.supervisor().report(failure);
                }
            }
        }
        try {
            cleanup.run();
        } finally {
            close();
        }
    }

    /** Makes the current wait, and all later ones, throw {@link CancellationException}. */
    public void cancel() {
        isCancelled = true;
        wake();
    }

    /** Returns whether the waiter is cancelled or the client is closed. */
    public boolean isStopped() {
        return isCancelled || leases.lifecycle().isClosed();
    }

    /** Throws if the work must end. */
    public void check() {
        leases.lifecycle().check(name);
        if (isCancelled) {
            throw new CancellationException(name);
        }
    }

    /** Throws if the caller has timed out or was stopped, and so must not rejoin after losing its lease. */
    public void checkMayRejoin() {
        check();
        if (limit.isExpired()) {
            throw new NotAppliedException("deadline", name + ": timed out after " + limit + ": its lease was lost");
        }
    }

    @Override
    public void close() {
        done.complete(true);
    }
}
