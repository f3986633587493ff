package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many clients of a cluster hold a permit at a time. Immutable and thread-safe; sends no request until it is acquired.
 *
 * <p>A permit is a key below {@code semaphores/NAME/} that expires with its lease. Waiters queue for the lock {@code semaphores/NAME}, and
 * only its holder may add a permit. A paused process may use its permit after it has expired: see {@link Permit#key}.
 */
public final class Semaphore {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration QUEUE_POLL = Duration.ofMillis(250);

    private final Calls calls;
    private final String name;
    private final DistributedLock turn;
    private final Participants permits;

    Semaphore(Calls calls, String name, int permits) {
        this(calls, name, permits, TTL);
    }

    private Semaphore(Calls calls, String name, int permits, Duration ttl) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore has at least one permit; got " + permits);
        }
        this.calls = calls;
        this.name = Objects.requireNonNull(name, "name is null");
        String path = Key.of("semaphores/" + name).toString();
        this.turn = new DistributedLock(calls, path).ttl(ttl);
        this.permits = new Participants(toString(), path + "/", permits, "permits");
    }

    /** This semaphore, whose permits outlive a program that is killed for so long; 15 s at first. See {@link BalsaClient#lease}. */
    public Semaphore ttl(Duration newTtl) {
        return new Semaphore(calls, name, permits.count(), newTtl);
    }

    /**
     * Waits for a permit, through any outage. A caller that fails leaves the queue.
     *
     * @param wait how long to wait for a permit to become free; zero takes one only if it is free now
     * @throws NotAppliedException with {@code lock_held} if none was free in time, {@code count_mismatch} if the current holders use another
     *     number of permits, {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     */
    public Permit acquire(Duration wait) {
        try (Waiter waiter = new Waiter(calls, toString(), wait)) {
            waiter.get(calls.leases().releases().pending(turn.name()));
            while (true) {
                Permit permit = queueOnce(waiter);
                if (permit != null) {
                    return permit;
                }
                waiter.checkMayRejoin();
            }
        }
    }

    /** Returns null if a lease was lost on the way. */
    private @Nullable Permit queueOnce(Waiter waiter) {
        if (permits.areComplete(waiter) && waiter.limit().isOver()) {
            throw exhausted(waiter);
        }
        CompletableFuture<Held> queued = turn.acquireAsync(TimeLimit.FOREVER);
        try {
            Held first = awaitTurn(waiter, queued);
            waiter.wakeOn(first.lost());
            while (first.isAlive()) {
                if (!permits.areComplete(waiter)) {
                    return take(waiter, first);
                }
                if (!waiter.awaitChange(permits.prefix(), first)) {
                    throw exhausted(waiter);
                }
            }
        } catch (BalsaException failure) {
            if (!RecipeFailures.isEntryLost(failure)) {
                throw failure;
            }
        } finally {
            Futures.discard(queued);
        }
        return null;
    }

    /** The time limit is for permits, not for the queue: past it, the caller stays while permits are free and the queue moves. */
    private Held awaitTurn(Waiter waiter, CompletableFuture<Held> queued) {
        waiter.wakeOn(queued);
        waiter.await(queued::isDone, waiter.limit().left());
        long head = -1;
        TimeLimit stalled = new TimeLimit(calls.options().deadline());
        while (!queued.isDone()) {
            if (permits.areComplete(waiter)) {
                throw exhausted(waiter);
            }
            if (waiter.await(queued::isDone, QUEUE_POLL)) {
                break;
            }
            long current = waiter.retry(turn::holderAsync).map(Holder::fence).orElse(0L);
            if (current > head) {
                head = current;
                stalled = new TimeLimit(calls.options().deadline());
            } else if (stalled.isOver()) {
                throw new NotAppliedException(
                        "lock_held",
                        this + ": no permit within " + waiter.limit() + ": an earlier waiter blocks the queue");
            }
        }
        return waiter.get(queued);
    }

    private @Nullable Permit take(Waiter waiter, Held first) {
        RenewingLease lease = waiter.lease(turn.ttl()).forLock(turn.name());
        Permit permit = null;
        try {
            Key key = permits.add(waiter, calls.options(CallOption.lease(lease), CallOption.fence(first)));
            permit = lease.isAlive() ? new HeldPermit(key, lease) : null;
            return permit;
        } finally {
            if (permit == null) {
                lease.close();
            }
        }
    }

    private NotAppliedException exhausted(Waiter waiter) {
        return new NotAppliedException(
                "lock_held", this + ": all " + permits.count() + " permits were in use for " + waiter.limit());
    }

    private record HeldPermit(Key key, Lease lease) implements Permit, LeaseView {}

    /** For people, not for programs. */
    @Override
    public String toString() {
        return "semaphore " + OneLine.of(name);
    }
}
