package io.balsa.client.internal.lock;

import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.Lease;
import io.balsa.client.LeaseLoss;
import io.balsa.client.LockInfo;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.lease.LeaseRequest;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.SharedWatches;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Acquires and reads locks. A lock is held by the first lease in its queue, so {@link Leases} renews it. Thread-safe. */
public final class Locks {
    private final Calls calls;
    private final Leases leases;
    private final SharedWatches watches;

    public Locks(Calls calls, Leases leases, SharedWatches watches) {
        this.watches = watches;
        this.calls = calls;
        this.leases = leases;
    }

    /** Queues for the lock. Cancelling the result leaves the queue. */
    public CompletableFuture<Held> acquire(LockSpec lock, Duration wait) {
        return acquire(lock, wait, LeaseLoss.Kind.LOCK, LockAcquisition.Progress.IGNORED)
                .result();
    }

    /** Like {@link #acquire}, for a thread that blocks on the result. Its callbacks must not block. */
    public CompletableFuture<Held> acquireBlocking(LockSpec lock, Duration wait) {
        return acquire(lock, wait, LeaseLoss.Kind.LOCK, LockAcquisition.Progress.BLOCKING)
                .result();
    }

    /** Queues for the lock of an application's election, without a timeout. */
    public LockAcquisition acquireLeadership(LockSpec lock, LockAcquisition.Progress progress) {
        return acquire(lock, TimeLimit.FOREVER, LeaseLoss.Kind.LEADERSHIP, progress);
    }

    private LockAcquisition acquire(
            LockSpec lock, Duration wait, LeaseLoss.Kind kind, LockAcquisition.Progress progress) {
        return new LockAcquisition(lock, calls, leases, watches, wait, kind, progress).start();
    }

    /** Acquires the lock if it is free, and returns empty otherwise. */
    public Optional<Held> tryAcquire(LockSpec lock) {
        // The first response after an outage can precede this client's own release, which it has only just woken.
        boolean mayBeEarly = leases.releases().isDelayed(lock.name());
        Optional<Held> held = tryAcquireOnce(lock);
        return held.isEmpty() && mayBeEarly ? tryAcquireOnce(lock) : held;
    }

    private Optional<Held> tryAcquireOnce(LockSpec lock) {
        String name = lock.name();
        String operation = "lock " + OneLine.of(name);
        calls.await(operation, () -> leases.releases().pending(name));
        Cluster cluster = calls.cluster();
        Call<LockCalls.LockResponse> call =
                lock.request(false, calls.defaults().withIdempotencyKey(), cluster, leases.releases());
        BiFunction<LockCalls.LockResponse, RenewingLease, Held> hold =
                (_, lease) -> new HeldLock(name, leases.observed(LeaseLoss.Kind.LOCK, name, lease.forLock(name)));
        try {
            return Optional.of(calls.<Held>await(
                    operation,
                    () -> new LeaseRequest<>(leases, call, LockCalls.LockResponse::lease, hold, Lease::close)
                            .startFor(name, cluster, lock.ttl(), calls::startBlocking)));
        } catch (NotAppliedException refused) {
            if (refused.code().equals("lock_held")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** Reads the holder, which is empty if the lock is free. */
    public Optional<Holder> holder(String name, CallOptions options) {
        return readIfHeld(LockCalls.holder(name, options));
    }

    public Optional<LockInfo> info(String name, CallOptions options) {
        return readIfHeld(LockCalls.info(name, options));
    }

    private <T> Optional<T> readIfHeld(Call<T> read) {
        try {
            return Optional.of(calls.await(read));
        } catch (NotAppliedException refused) {
            return emptyIfNotHeld(refused);
        }
    }

    /** Converts the failure of a read of a free lock into an empty result. */
    public static CompletableFuture<Optional<Holder>> emptyIfFree(CompletableFuture<Holder> read) {
        return Futures.map(read, Optional::of, Locks::emptyIfNotHeld);
    }

    private static <T> Optional<T> emptyIfNotHeld(RuntimeException failure) {
        if (failure instanceof NotAppliedException refused && refused.code().equals("not_held")) {
            return Optional.empty();
        }
        throw failure;
    }
}
