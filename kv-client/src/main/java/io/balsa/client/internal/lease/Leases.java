package io.balsa.client.internal.lease;

import io.balsa.client.Lease;
import io.balsa.client.LeaseLoss;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Grants and tracks the leases that a client renews. Thread-safe. */
public final class Leases implements AutoCloseable {
    /** The TTL of locks, permits and registrations, unless the application sets one. */
    public static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private static final int PLATFORM_LOOPS_MAX = 16;

    /** Limits the platform threads of {@link Waiter#startRepeating}. */
    final Semaphore platformLoops = new Semaphore(PLATFORM_LOOPS_MAX);

    private final Calls calls;
    private final Scheduler timer;
    private final Executor threads;
    private final DaemonThreads namedThreads = new DaemonThreads("balsa");
    private final Observers observers;
    private final Supervisor supervisor;
    private final Lifecycle lifecycle;
    private final LeaseRevoker releases;
    private final LossLog losses;
    private final Set<RenewingLease> renewing = ConcurrentHashMap.newKeySet();
    private volatile boolean releasesLocksOnClose;

    /** {@code threads} runs application callbacks, which may block. */
    public Leases(Calls calls, Scheduler timer, Executor threads, Observers observers, Supervisor supervisor) {
        this.calls = calls;
        this.timer = timer;
        this.threads = threads;
        this.observers = observers;
        this.supervisor = supervisor;
        this.lifecycle = calls.lifecycle();
        this.releases = new LeaseRevoker(calls, timer, lifecycle);
        this.losses = new LossLog(timer, this::runCallback);
    }

    public Calls calls() {
        return calls;
    }

    public Lifecycle lifecycle() {
        return lifecycle;
    }

    public RetryPacer.Job newJob() {
        return calls.pacer().new Job();
    }

    public LeaseRevoker releases() {
        return releases;
    }

    public DaemonThreads namedThreads(String role, String subject) {
        return namedThreads.named(role + "-" + OneLine.of(subject));
    }

    public Supervisor supervisor() {
        return supervisor;
    }

    /** Returns the current time on the clock that measures lease expiry. */
    public long nowNanos() {
        return supervisor.nowNanos();
    }

    public Lease grant(Duration ttl, CallOptions options) {
        return request("lease", LeaseCalls.grant(ttl, options));
    }

    public CompletableFuture<Lease> grantAsync(Duration ttl, CallOptions options) {
        return requestAsync(LeaseCalls.grant(ttl, options), Lease::close);
    }

    /** Starts renewing an existing lease. */
    public Lease adopt(long lease, CallOptions options) {
        return request("keepAlive " + lease, LeaseCalls.keepAlive(lease, options));
    }

    public CompletableFuture<Lease> adoptAsync(long lease, CallOptions options) {
        // If the call is cancelled, only stop renewing: the lease belongs to another client.
        return requestAsync(LeaseCalls.keepAlive(lease, options), RenewingLease::stopRenewing);
    }

    private Lease request(String name, Call<LeaseCalls.Granted> call) {
        try (Waiter waiter = Waiter.blocking(this, Waiter.Kind.CALL, name, TimeLimit.FOREVER);
                var request = LeaseRequest.of(this, call)) {
            waiter.join(request.send(calls::startBlocking));
            return startRenewing(asLease(request.claim()));
        }
    }

    /** Completes its result on the callback executor, like any other call. It is one step, and so needs no thread. */
    private CompletableFuture<Lease> requestAsync(Call<LeaseCalls.Granted> call, Consumer<RenewingLease> discard) {
        CompletableFuture<Lease> result = new CompletableFuture<>();
        String name = call.operation().name();
        if (lifecycle.isClosed()) {
            return CompletableFuture.failedFuture(Lifecycle.closed(name));
        }
        var request = LeaseRequest.of(this, call);
        CompletableFuture<Boolean> settled = new CompletableFuture<>();
        var _ = Futures.map(request.send(calls::start), _ -> startRenewing(asLease(request.claim())))
                .whenComplete((lease, failure) -> {
                    if (failure == null && (lifecycle.isClosed() || !result.complete(lease))) {
                        discard.accept(lease);
                    }
                    settled.complete(true);
                    if (!result.isDone()) {
                        result.completeExceptionally(failure == null ? Lifecycle.closed(name) : failure);
                    }
                });
        lifecycle.track(settled, () -> runCallback(() -> result.completeExceptionally(Lifecycle.closed(name))));
        return result;
    }

    /** Makes a lease that belongs to no lock report its loss. */
    public RenewingLease asLease(RenewingLease lease) {
        return observed(LeaseLoss.Kind.LEASE, "", lease);
    }

    /**
     * Starts renewing a lease. If this method throws, the lease is not renewed.
     *
     * @param requestedAtNanos when the first request for the lease was sent
     */
    public RenewingLease startRenewing(LeaseCalls.Granted granted, Cluster grantor, long requestedAtNanos) {
        return startRenewing(new RenewingLease(granted, grantor, requestedAtNanos, this));
    }

    public RenewingLease startRenewing(RenewingLease lease) {
        try {
            observers.leaseStarted(lease.id());
            supervisor.add(lease);
            renewing.add(lease);
            lease.scheduleRenewal();
        } catch (RuntimeException | Error failure) {
            lease.stopRenewing();
            throw failure;
        }
        if (lifecycle.isClosed()) {
            lose(lease);
        }
        lease.loseIfClusterReplaced();
        return lease;
    }

    /**
     * Makes {@code lease} report its loss to the log and the observers, unless the client is closing, and returns it.
     *
     * @param name the name to report, or empty to use the lease ID
     */
    public RenewingLease observed(LeaseLoss.Kind kind, String name, RenewingLease lease) {
        if (kind == LeaseLoss.Kind.LEADERSHIP) {
            lease.forLeadership();
        }
        lease.beforeLost(why -> {
            if (!lifecycle.isClosed()) {
                LeaseLoss loss = new LeaseLoss(kind, name.isEmpty() ? String.valueOf(lease.id()) : name, why);
                if (!lease.isGivenUp()) {
                    losses.record(loss);
                }
                observers.lost(loss);
            }
        });
        return lease;
    }

    private static void lose(RenewingLease lease) {
        lease.lose("the client was closed");
    }

    /** Notes that the servers have revoked a lease, so that closing it sends no second request. */
    public void revoked(long id) {
        renewing.stream().filter(lease -> lease.id() == id).forEach(RenewingLease::markGone);
    }

    /** Notes that the servers have rejected a fencing token, whose lock is therefore lost if this client holds it. */
    public void fenceRejected(Fence fence) {
        for (RenewingLease lease : renewing) {
            if (lease.hasHeld(fence)) {
                lease.lose("the servers have rejected its fencing token");
            }
        }
    }

    public void clusterReplaced() {
        renewing.forEach(RenewingLease::loseIfClusterReplaced);
    }

    void ended(RenewingLease lease) {
        renewing.remove(lease);
    }

    public TimeLimit limit(Duration wait) {
        return new TimeLimit(wait, timer::nanoTime);
    }

    public Runnable schedule(Duration time, Runnable task) {
        return timer.arm(time, task);
    }

    public void runCallback(Runnable callback) {
        try {
            threads.execute(callback);
        } catch (RejectedExecutionException late) {
            callback.run(); // The client is closed, so no application callback has been attached yet.
        }
    }

    public CompletableFuture<LeaseCalls.Granted> renew(
            long lease, Cluster grantor, Duration deadline, RetryPacer.Job job) {
        Call<LeaseCalls.Granted> call =
                LeaseCalls.keepAlive(lease, calls.defaults().withDeadline(deadline));
        return calls.startInternal(call.onlyIn(grantor).pacedBy(job));
    }

    /** Sends these renewals in batches, which the servers combine into one log entry. */
    void renewAllThatAreDueSoon() {
        calls.renewTogether(() -> renewing.forEach(lease -> lease.renewIfDue(true)));
    }

    public void releaseLocksOnClose(boolean enabled) {
        releasesLocksOnClose = enabled;
    }

    /**
     * Marks all open leases as lost. By default they are left to expire, because their holders may still be working.
     */
    @Override
    public void close() {
        lifecycle.cancelAll();
        for (RenewingLease lease : renewing) {
            lose(lease);
            if (releasesLocksOnClose && lease.isOfLockOrPermit()) {
                lease.close();
            }
        }
        calls.pacer().succeeded(); // Gives the pending revocations a last attempt.
        if (!calls.isIoThread(Thread.currentThread())) {
            lifecycle.awaitCleanup();
        }
    }
}
