package io.balsa.client;

import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.SuspendAwareClock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Grants and tracks the leases that a client renews. Thread-safe. */
final class Leases implements AutoCloseable {
    private static final Duration SUSPEND_CHECK = Duration.ofSeconds(1);

    private final Calls calls;
    private final Scheduler timer;
    private final Executor threads;
    private final Observers observers;
    private final SuspendAwareClock clock;
    private final Lifecycle lifecycle;
    private final LeaseRevoker releases;
    private final Set<RenewingLease> kept = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checksForSuspend = new AtomicBoolean();
    private volatile boolean releasesLocksOnClose;

    /** @param threads run what callers attach, which may block */
    Leases(Calls calls, Scheduler timer, Executor threads, Observers observers, SuspendAwareClock clock) {
        this.calls = calls;
        this.timer = timer;
        this.threads = threads;
        this.observers = observers;
        this.clock = clock;
        this.lifecycle = new Lifecycle(calls.options().deadline());
        this.releases = new LeaseRevoker(calls, timer, lifecycle);
    }

    Lifecycle lifecycle() {
        return lifecycle;
    }

    LeaseRevoker releases() {
        return releases;
    }

    /** The time by which leases expire. */
    long nowNanos() {
        return clock.nanos();
    }

    Lease grant(Duration ttl, CallOptions options) {
        return calls.await("lease", () -> grantAsync(ttl, options));
    }

    CompletableFuture<Lease> grantAsync(Duration ttl, CallOptions options) {
        return obtain(LeaseCalls.grant(ttl, options), this::keepObserved, Lease::close);
    }

    CompletableFuture<RenewingLease> grantKept(Duration ttl) {
        return obtain(LeaseCalls.grant(ttl, calls.options()), this::keepObserved, Lease::close);
    }

    /** Keeps one alive that exists. */
    Lease adopt(long lease, CallOptions options) {
        return calls.await("keepAlive " + lease, () -> adoptAsync(lease, options));
    }

    CompletableFuture<Lease> adoptAsync(long lease, CallOptions options) {
        // It is another's to end.
        return obtain(LeaseCalls.keepAlive(lease, options), this::keepObserved, RenewingLease::stopRenewing);
    }

    private RenewingLease keepObserved(LeaseCalls.Granted granted, long askedAtNanos) {
        return observed(LeaseLoss.Kind.LEASE, "", keep(granted, askedAtNanos));
    }

    /**
     * Sends a request that yields a lease. Cancelling the result does not abort the request: only the response says which lease to release.
     *
     * @param keep takes the response and the time of the request
     * @param unwanted disposes of a lease that arrives after a cancellation, or while the client closes
     */
    private <R, T, L extends T> CompletableFuture<T> obtain(
            Calls.Call<R> call, BiFunction<R, Long, L> keep, Consumer<L> unwanted) {
        String name = call.operation().name();
        if (lifecycle.isClosed()) {
            return CompletableFuture.failedFuture(Lifecycle.closed(name));
        }
        long askedAtNanos = nowNanos();
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Boolean> settled = new CompletableFuture<>();
        lifecycle.track(settled, () -> tell(() -> result.completeExceptionally(Lifecycle.closed(name))));
        var unused = calls.start(call).whenComplete((response, failure) -> {
            if (failure != null) {
                settled.complete(true);
                result.completeExceptionally(failure);
                return;
            }
            L lease = keep.apply(response, askedAtNanos);
            if (lifecycle.isClosed() || !result.complete(lease)) {
                unwanted.accept(lease);
                result.completeExceptionally(Lifecycle.closed(name));
            }
            settled.complete(true);
        });
        return result;
    }

    /** The lock, if nobody holds it. */
    Optional<Held> tryAcquire(DistributedLock lock) {
        String name = lock.name();
        String operation = "lock " + OneLine.of(name);
        calls.await(operation, () -> releases.pending(name));
        Calls.Call<LockCalls.Placed> call = LockCalls.acquire(name, lock.ttl(), lock.value(), false, newOnce());
        BiFunction<LockCalls.Placed, Long, Held> hold = (placed, askedAtNanos) -> new HeldLock(
                name,
                observed(
                        LeaseLoss.Kind.LOCK,
                        name,
                        keep(placed.lease(), askedAtNanos).forLock(name)));
        try {
            return Optional.of(calls.<Held>await(operation, () -> obtain(call, hold, Held::close)));
        } catch (NotAppliedException refused) {
            if (refused.code().equals("lock_held")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** For one thing that is to happen once, however many calls that takes. */
    CallOptions newOnce() {
        return calls.options(CallOption.exactlyOnce());
    }

    /** As {@link Calls#startOwn}. */
    <T> CompletableFuture<T> start(Calls.Call<T> call) {
        return calls.startOwn(call);
    }

    /** As {@link Calls#startLongPoll}. */
    <T> CompletableFuture<T> startLongPoll(Calls.Call<T> call) {
        return calls.startLongPoll(call);
    }

    /** @param askedAtNanos when it was asked for first */
    RenewingLease keep(LeaseCalls.Granted granted, long askedAtNanos) {
        RenewingLease lease = new RenewingLease(granted, askedAtNanos, this);
        kept.add(lease);
        lease.keep();
        if (lifecycle.isClosed()) {
            lose(lease);
        }
        if (checksForSuspend.compareAndSet(false, true)) {
            checkForSuspend(clock.suspendedNanos());
        }
        return lease;
    }

    /** Timers stop while the machine is suspended, so renewals and losses may be overdue afterwards. */
    private void checkForSuspend(long knownNanos) {
        long suspendedNanos = clock.suspendedNanos();
        if (suspendedNanos != knownNanos) {
            kept.forEach(RenewingLease::reschedule);
        }
        later(SUSPEND_CHECK, () -> checkForSuspend(suspendedNanos));
    }

    /**
     * The same lease. If it is lost, and that is not for the client's end, the observers are told.
     *
     * @param name empty: its number
     */
    RenewingLease observed(LeaseLoss.Kind kind, String name, RenewingLease lease) {
        if (kind == LeaseLoss.Kind.LEADERSHIP) {
            lease.forLeadership();
        }
        if (!observers.isEmpty()) {
            lease.beforeLost(why -> {
                if (!lifecycle.isClosed()) {
                    observers.lost(new LeaseLoss(kind, name.isEmpty() ? String.valueOf(lease.id()) : name, why));
                }
            });
        }
        return lease;
    }

    private static void lose(RenewingLease lease) {
        lease.lose("the client was closed");
    }

    void ended(RenewingLease lease) {
        kept.remove(lease);
    }

    Runnable later(Duration time, Runnable task) {
        return timer.arm(time, task);
    }

    void tell(Runnable told) {
        try {
            threads.execute(told);
        } catch (RejectedExecutionException late) {
            told.run(); // The client was closed before the lease came, so nobody has attached anything yet.
        }
    }

    CompletableFuture<LeaseCalls.Granted> renew(long lease, Duration deadline) {
        return calls.startOwn(LeaseCalls.keepAlive(lease, calls.options(CallOption.deadline(deadline))));
    }

    void releaseLocksOnClose(boolean enabled) {
        releasesLocksOnClose = enabled;
    }

    /** By default, leases that were not closed live on for the rest of their ttl: their holders may still be working. */
    @Override
    public void close() {
        lifecycle.cancelAll();
        for (RenewingLease lease : kept) {
            lose(lease);
            if (releasesLocksOnClose && lease.isOfLockOrPermit()) {
                lease.close();
            }
        }
        if (!calls.answersOn(Thread.currentThread())) {
            lifecycle.awaitCleanup();
        }
    }
}
