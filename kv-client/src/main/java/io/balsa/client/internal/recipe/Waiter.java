package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Changes;
import io.balsa.client.Consistency;
import io.balsa.client.Holder;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.WatchRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the requests of one blocking semaphore or barrier call. Each step retries during outages until the time limit,
 * and throws if the thread is interrupted or the client is closed. A closing client waits for {@link #close}, so
 * callers must finish their cleanup before calling it.
 */
public final class Waiter implements AutoCloseable {
    /** The interval at which conditions are rechecked, in case an internal error has dropped a wake-up. */
    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** How long a wait for a change uses a long poll, before it opens a watch. */
    private static final Duration POLL = Duration.ofSeconds(1);

    private final ClientParts parts;
    private final Calls calls;
    private final Lifecycle lifecycle;
    private final String name;
    private final TimeLimit limit;
    private final Consumer<BalsaException> onRetry;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicBoolean hasChanged = new AtomicBoolean();
    private volatile @Nullable NotAppliedException denial;
    private @Nullable Watch watch;
    private long requests;
    /** The revision that the last long poll has reached. A proxy may drop the header that reports the newest one. */
    private long polledRevision;

    public Waiter(ClientParts parts, String name, Duration wait) {
        this(parts, name, wait, failure -> {});
    }

    /** Creates a waiter that tells {@code onRetry} of each failed call that it retries. */
    Waiter(ClientParts parts, String name, Duration wait, Consumer<BalsaException> onRetry) {
        this.onRetry = onRetry;
        this.parts = parts;
        this.calls = parts.calls();
        this.lifecycle = calls.lifecycle();
        this.name = name;
        this.limit = parts.leases().limit(wait);
        calls.checkMayBlock(name);
        lifecycle.check(name);
        lifecycle.track(done, wakeUps::release);
    }

    TimeLimit limit() {
        return limit;
    }

    /** Returns the options for a linearizable read, regardless of the client's default. */
    CallOptions linearizable() {
        return calls.defaults().withConsistency(Consistency.LINEARIZABLE);
    }

    /** Runs a call, retrying transient failures. A write keeps its idempotency key, whereas its write ID would change. */
    <T> T call(Call<T> call) {
        return retry(() -> call.usingSession(false), calls::startBlocking);
    }

    /** Reads the holder of a lock, which is empty if the lock is free. */
    Optional<Holder> holder(String lock) {
        return retry(
                () -> LockCalls.holder(lock, linearizable()), call -> Locks.emptyIfFree(calls.startBlocking(call)));
    }

    /** Grants a lease, which the caller must close. */
    public RenewingLease lease(Duration ttl) {
        RenewingLease lease = grant(ttl);
        try {
            wakeOn(lease.lost());
        } catch (RuntimeException | Error failure) {
            lease.close();
            throw failure;
        }
        return lease;
    }

    private RenewingLease grant(Duration ttl) {
        while (true) {
            try {
                // Each call has a new idempotency key. It must not get an earlier lease, whose age it would not know.
                return retry(() -> LeaseCalls.grant(ttl, calls.defaults()), parts.leases()::grantRenewing);
            } catch (UnknownOutcomeException unknown) {
                // Whether or not the old cluster granted a lease, the new one has none.
                if (!unknown.code().equals(Cluster.REPLACED)) {
                    throw unknown;
                }
                checkMayRejoin();
            }
        }
    }

    private <R, T> T retry(Supplier<Call<R>> call, Function<Call<R>, CompletableFuture<T>> start) {
        return retry(call, start, _ -> true);
    }

    /** Runs calls until one succeeds. A transient failure that does not satisfy {@code mayRetry} is thrown too. */
    <R, T> T retry(
            Supplier<Call<R>> call, Function<Call<R>, CompletableFuture<T>> start, Predicate<BalsaException> mayRetry) {
        RetryPacer.Job job = parts.leases().newJob();
        while (true) {
            lifecycle.check(name);
            requests++;
            try {
                return get(start.apply(call.get().pacedInBackoff(job)));
            } catch (BalsaException failure) {
                if (!FailureCodes.isTransient(failure) || (requests == 1 && FailureCodes.isMisconfiguration(failure))) {
                    throw failure;
                }
                if (limit.isExpired()) {
                    String message = name + ": timed out after " + limit + ": " + failure.getMessage();
                    throw calls.exceptions().notApplied("deadline", message, failure.attempts(), failure);
                }
                if (!mayRetry.test(failure)) {
                    throw failure;
                }
                onRetry.accept(failure);
            }
            CompletableFuture<Boolean> turn = new CompletableFuture<>();
            Runnable cancel = job.retry(limit.left(), () -> turn.complete(true));
            var _ = turn.whenComplete((due, cancelled) -> cancel.run());
            get(turn);
        }
    }

    /** Waits for a future that has its own deadline. */
    <T> T get(CompletableFuture<T> future) {
        try {
            wakeOn(future);
            await(future::isDone, TimeLimit.FOREVER);
        } catch (RuntimeException | Error aborted) {
            Futures.discard(future);
            throw aborted;
        }
        return calls.join(future);
    }

    /** Makes {@link #await} test its condition again. */
    void wake() {
        wakeUps.release();
    }

    /** Makes {@link #await} test its condition again when the future completes. */
    void wakeOn(CompletableFuture<?> event) {
        var _ = event.whenComplete((result, failure) -> wakeUps.release());
    }

    /** Returns whether the condition became true in time. */
    boolean await(BooleanSupplier condition, Duration timeMax) {
        TimeLimit step = parts.leases().limit(timeMax);
        while (true) {
            wakeUps.drainPermits();
            lifecycle.check(name);
            if (condition.getAsBoolean()) {
                return true;
            }
            if (step.isExpired()) {
                return false;
            }
            Duration pause = TimeLimit.min(step.left(), RECHECK);
            // The client's clock ends the pause. The timeout covers a timer that an internal error has dropped.
            Runnable disarm = parts.leases().schedule(pause, wakeUps::release);
            try {
                var _ = wakeUps.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
            disarm.run();
        }
    }

    /**
     * Waits until keys with the prefix may have changed or the lease {@code entry} is lost. Returns false on timeout.
     *
     * @param prefix must be the same in every call
     */
    boolean awaitChange(String prefix, Lease entry) {
        if (limit.isExpired()) {
            return false;
        }
        if (watch == null) {
            watch = parts.watches().open(WatchRequest.prefix(prefix), new Signal(), () -> {});
        }
        boolean inTime = await(() -> hasChanged.getAndSet(false) || denial != null || !entry.isAlive(), limit.left());
        NotAppliedException denied = denial;
        if (denied != null) {
            throw calls.exceptions().inCallersThread(denied);
        }
        return inTime;
    }

    /** Returns a revision that is no newer than what the next linearizable read will show. */
    long revision() {
        return Math.max(polledRevision, calls.defaults().newestRevision().getAsLong());
    }

    /**
     * Like {@link #awaitChange}, but first tries a long poll, which needs no new connection.
     *
     * @param revision the {@link #revision} from before the keys were last read
     */
    boolean awaitChangeAfter(long revision, String prefix, Lease entry) {
        if (watch == null && !limit.isExpired()) {
            CompletableFuture<OptionalLong> poll = calls.startLongPoll(
                    KeyCalls.awaitChange(prefix, revision, TimeLimit.min(POLL, limit.left()), calls.defaults()));
            try {
                wakeOn(poll);
                await(() -> poll.isDone() || !entry.isAlive(), limit.left());
            } finally {
                poll.cancel(false);
            }
            OptionalLong changed = poll.isCompletedExceptionally() ? OptionalLong.empty() : poll.resultNow();
            polledRevision = changed.orElse(polledRevision);
            if (changed.isPresent() || !entry.isAlive()) {
                return true;
            }
        }
        return awaitChange(prefix, entry);
    }

    /** Throws if the caller has timed out or was stopped, and so must not rejoin after losing its lease. */
    public void checkMayRejoin() {
        lifecycle.check(name);
        if (limit.isExpired()) {
            throw new NotAppliedException("deadline", name + ": timed out after " + limit + ": its lease was lost");
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
        done.complete(true);
    }

    private final class Signal implements WatchListener {
        @Override
        public void changed(Changes changes) {
            signal();
        }

        /**
         * Wakes the waiter so that it tests its condition again. A progress event arrives when the watch starts and
         * after each reset of the watch, and in both cases changes may have been missed.
         */
        @Override
        public void progress(long revision) {
            signal();
        }

        @Override
        public void reset(long revision) {
            signal();
        }

        @Override
        public void refused(NotAppliedException reason) {
            denial = reason;
            signal();
        }

        private void signal() {
            hasChanged.set(true);
            wakeUps.release();
        }
    }
}
