package io.balsa.client.internal.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which a semaphore or a read-write lock grants permits in order. A permit is a key with its own lease.
 * A caller whose {@link PermitAttempt} fails queues for {@code lock}, and stays in that queue only until it has its permit.
 */
record PermitQueue(ClientParts parts, LockSpec lock, Participants permits) {
    private static final Duration POLL_MIN = Duration.ofMillis(250);
    private static final Duration POLL_MAX = Duration.ofSeconds(2);

    /** One pass through the queue. It returns null if a lease was lost. */
    interface Pass<T> {
        @Nullable
        T run(Waiter waiter);
    }

    /** Repeats the pass until it succeeds. A caller that loses its queue entry or lease rejoins the queue. */
    <T> T acquire(Duration wait, Pass<T> pass) {
        try (Waiter waiter = Waiter.blocking(parts.leases(), Waiter.Kind.RECIPE, permits.recipe(), wait)) {
            while (true) {
                try {
                    T acquired = pass.run(waiter);
                    if (acquired != null) {
                        return acquired;
                    }
                } catch (BalsaException failure) {
                    if (!FailureCodes.isEntryLost(failure)) {
                        throw failure;
                    }
                }
                waiter.checkMayRejoin();
            }
        }
    }

    /** Waits for this client's earlier releases, which could make the permit or the lock seem taken. */
    void awaitOwnReleases(Waiter waiter) {
        waiter.get(parts.leases().releases().pending(lock.name()));
    }

    /** Creates the acquisition of the queue's lock, which the caller must close. */
    LockAcquisition join(Waiter waiter, LockSpec spec) {
        return parts.locks().acquisition(spec, waiter, LockAcquisition.Progress.IGNORED);
    }

    /**
     * Waits until the caller is at the head of the queue. The caller's timeout is meant only for the case that no
     * permit is available. This method therefore keeps waiting after the timeout while the queue is advancing.
     *
     * @param checkAvailable gets the head repeatedly after the timeout, and throws if no permit is available
     */
    Held awaitHead(Waiter waiter, LockAcquisition queued, Consumer<Optional<Holder>> checkAvailable) {
        Held held = queued.awaitTurn(waiter.limit());
        long head = -1;
        TimeLimit stalled = parts.leases().limit(parts.calls().defaults().deadline());
        Duration pause = POLL_MIN;
        while (held == null) {
            Optional<Holder> first = head(waiter);
            checkAvailable.accept(first);
            long current = first.map(Holder::fence).orElse(0L);
            if (current > head) {
                head = current;
                stalled = parts.leases().limit(parts.calls().defaults().deadline());
            } else if (stalled.isExpired()) {
                throw new NotAppliedException(
                        "lock_held",
                        permits.recipe() + ": no permit within " + waiter.limit()
                                + ": an earlier waiter blocks the queue");
            }
            held = queued.awaitTurn(parts.leases().limit(TimeLimit.min(pause, stalled.left())));
            pause = TimeLimit.min(pause.multipliedBy(2), POLL_MAX);
        }
        return held;
    }

    /** Grants the lease for {@link #take}. The caller must close it unless it calls that method. */
    RenewingLease lease(Waiter waiter) {
        return waiter.lease(lock.ttl()).forLock(lock.name());
    }

    Optional<Holder> head(Waiter waiter) {
        return Locks.holder(lock.name(), waiter);
    }

    /**
     * Takes a permit that is known to be free, where a {@link PermitAttempt} cannot. Returns null if its lease was lost. The
     * write is fenced, so it cannot take effect after the next caller has reached the head. If its outcome is unknown,
     * revoking the lease removes or prevents the key.
     */
    @Nullable
    Permit take(Waiter waiter, Held first, RenewingLease lease) {
        Permit permit = null;
        try {
            Key key = permits.add(
                    waiter, parts.calls().defaults().withLease(lease).withFence(first));
            permit = lease.isAlive() ? new HeldPermit(key, lease) : null;
            return permit;
        } finally {
            if (permit == null) {
                lease.close();
            }
        }
    }
}
