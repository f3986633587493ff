package io.balsa.client.internal.lock;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.Key;
import io.balsa.client.Lease;
import io.balsa.client.LeaseLoss;
import io.balsa.client.LockInfo;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.SharedWatches;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Acquires and reads locks. A lock is held by the first lease in its queue, so {@link Leases} renews it. Thread-safe. */
public final class Locks {
    /** How many of an application's waits for locks, and how many for keys, may use a long poll while the stream works. */
    private static final int HANDOFFS_MAX = 4;

    final Calls calls;
    final Leases leases;
    final SharedWatches watches;
    private final Semaphore lockHandoffs = new Semaphore(HANDOFFS_MAX);
    private final Semaphore prefixHandoffs = new Semaphore(HANDOFFS_MAX);

    public Locks(Calls calls, Leases leases, SharedWatches watches) {
        this.watches = watches;
        this.calls = calls;
        this.leases = leases;
    }

    /** Acquires the lock on the current thread. */
    public Held acquire(LockSpec lock, Duration wait) {
        try (Waiter waiter = Waiter.blocking(leases, Waiter.Kind.CALL, describe(lock), wait);
                LockAcquisition acquisition = acquisition(lock, waiter, LockAcquisition.Progress.IGNORED)) {
            return acquisition.acquire();
        }
    }

    /** Acquires the lock on a virtual thread. Cancelling the result leaves the queue. */
    public CompletableFuture<Held> acquireAsync(LockSpec lock, Duration wait, LockAcquisition.Progress progress) {
        CompletableFuture<Held> result = new CompletableFuture<>();
        Waiter waiter = new Waiter(leases, Waiter.Kind.CALL, describe(lock), wait);
        LockAcquisition acquisition = acquisition(lock, waiter, progress);
        try {
            var _ = result.whenComplete((_, failure) -> {
                if (failure != null) {
                    acquisition.cancel();
                }
            });
            boolean mustAwaitRelease =
                    wait.isZero() && !leases.releases().ofLock(lock.name()).isDone();
            if (!waiter.isStopped() && !mustAwaitRelease) {
                acquisition.send(); // Here, so that one thread's requests are sent in order, and in its context.
            }
            leases.namedThreads("lock", lock.name()).startVirtual(() -> complete(result, waiter, acquisition));
        } catch (RuntimeException | Error notStarted) {
            acquisition.close();
            waiter.close();
            throw notStarted;
        }
        return result;
    }

    private void complete(CompletableFuture<Held> result, Waiter waiter, LockAcquisition acquisition) {
        try {
            try (waiter;
                    acquisition) {
                Held held = acquisition.acquire();
                leases.runCallback(() -> {
                    if (!result.complete(held)) {
                        held.close(); // The caller cancelled, and so cannot release the lock.
                    }
                });
            } catch (BalsaException failure) {
                leases.runCallback(() -> result.completeExceptionally(failure));
            }
        } catch (RuntimeException | Error cancelledOrInternal) {
            result.completeExceptionally(cancelledOrInternal);
        }
    }

    /** Creates an acquisition, which the thread of {@code waiter} must run and close. */
    public LockAcquisition acquisition(LockSpec lock, Waiter waiter, LockAcquisition.Progress progress) {
        return new LockAcquisition(this, lock, waiter, progress);
    }

    /** Creates the wait of a queue entry. A candidate waits for long, so a handoff would only cost it a connection. */
    SharedWait newWait(LockSpec lock, long entry, Waiter waiter) {
        Semaphore handoffs = waiter.kind() == Waiter.Kind.BACKGROUND ? null : lockHandoffs;
        long fence = lock.isShared() ? 0 : entry;
        return new SharedWait(
                waiter, handoffs, () -> watches.ofLock(lock.name(), lock.watchedPrefix(), fence, waiter::wake));
    }

    /**
     * Creates a wait for the keys with a prefix, which also ends if {@code entry} is lost.
     *
     * @param isHandoff whether the caller acquires what another releases, so that a long poll may be worth its connection
     */
    public PrefixWait prefixWait(String prefix, Lease entry, Waiter waiter, boolean isHandoff) {
        Supplier<SharedWait> wait = () -> new SharedWait(
                waiter,
                isHandoff ? prefixHandoffs : null,
                () -> watches.ofPrefix(Key.of(prefix), waiter::wake).start());
        return new PrefixWait(calls, waiter, prefix, entry, wait);
    }

    private static String describe(LockSpec lock) {
        return "lock " + OneLine.of(lock.name());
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
        try (Waiter waiter = Waiter.blocking(leases, Waiter.Kind.CALL, describe(lock), TimeLimit.FOREVER)) {
            waiter.get(leases.releases().pending(name));
            try (var request = lock.request(false, calls.defaults().withIdempotencyKey(), leases)) {
                waiter.join(request.send(calls::startBlocking));
                RenewingLease lease = leases.observed(LeaseLoss.Kind.LOCK, name, request.claim());
                return Optional.of(new HeldLock(name, leases.startRenewing(lease)));
            }
        } catch (NotAppliedException refused) {
            if (refused.code().equals("lock_held")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** Reads the holder, which is empty if the lock is free. */
    public Optional<Holder> holder(String name, CallOptions options) {
        return readIfHeld(() -> calls.await(LockCalls.holder(name, options)));
    }

    /** Reads the holder for a recipe, retrying during outages. */
    public static Optional<Holder> holder(String name, Waiter waiter) {
        return readIfHeld(() -> waiter.call(LockCalls.holder(name, waiter.linearizable())));
    }

    public Optional<LockInfo> info(String name, CallOptions options) {
        return readIfHeld(() -> calls.await(LockCalls.info(name, true, options)));
    }

    private static <T> Optional<T> readIfHeld(Supplier<T> read) {
        try {
            return Optional.of(read.get());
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
