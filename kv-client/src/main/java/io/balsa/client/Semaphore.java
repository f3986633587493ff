package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A distributed semaphore, which limits how many clients hold a permit at the same time. This class is immutable and
 * thread-safe.
 *
 * <p>Each permit is stored as a key with a lease under {@code semaphores/NAME/}. Waiters queue for the lock
 * {@code semaphores/NAME}, and only the lock holder can take a permit. A paused process may continue to use a permit
 * that has expired: see {@link Permit#key}.
 */
public final class Semaphore {

    private final ClientParts parts;
    private final String name;
    private final DistributedLock queueLock;
    private final Participants permits;
    private final PermitQueue queue;

    Semaphore(ClientParts parts, String name, int permits) {
        this(parts, name, permits, DistributedLock.TTL);
    }

    private Semaphore(ClientParts parts, String name, int permits, Duration ttl) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore must have at least one permit; got " + permits);
        }
        this.parts = parts;
        this.name = Objects.requireNonNull(name, "name is null");
        String path = Key.of("semaphores/" + name).toString();
        this.queueLock = new DistributedLock(parts, path).ttl(ttl);
        this.permits = new Participants(toString(), path + "/", permits, "permits");
        this.queue = new PermitQueue(parts, queueLock, this.permits);
    }

    /**
     * Sets how long a permit remains held after its last renewal. The default is 15 seconds.
     *
     * @param newTtl the time to live, from 1 second to 365 days
     * @return a copy of this semaphore with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public Semaphore ttl(Duration newTtl) {
        return new Semaphore(parts, name, permits.count(), newTtl);
    }

    /**
     * Acquires a permit, waiting if necessary. The wait continues during server outages. If the call fails, the caller
     * leaves the queue.
     *
     * @param wait the maximum time to wait; zero acquires a permit only if one is free now
     * @return the permit; close it to release it
     * @throws NotAppliedException with the code {@code lock_held} if no permit became free in time,
     *     {@code count_mismatch} if the current holders specified a different number of permits, {@code deadline} if
     *     the servers were unavailable, {@code interrupted} or {@code closed}
     */
    public Permit acquire(Duration wait) {
        return queue.acquire(wait, this::queueOnce);
    }

    /**
     * Joins the queue and returns a permit once one is free. Returns null if a lease was lost; the caller must rejoin.
     */
    private @Nullable Permit queueOnce(Waiter waiter) {
        if (permits.areComplete(waiter) && waiter.limit().isExpired()) {
            throw exhausted(waiter);
        }
        CompletableFuture<Held> queued = queueLock.acquireAsync(TimeLimit.FOREVER);
        try {
            Held first = queue.awaitHead(waiter, queued, head -> {
                if (permits.areComplete(waiter)) {
                    throw exhausted(waiter);
                }
            });
            waiter.wakeOn(first.lost());
            while (first.isAlive()) {
                if (!permits.areComplete(waiter)) {
                    return queue.take(waiter, first, queue.lease(waiter));
                }
                if (!waiter.awaitChange(permits.prefix(), first)) {
                    throw exhausted(waiter);
                }
            }
            return null;
        } finally {
            Futures.discard(queued);
        }
    }

    private NotAppliedException exhausted(Waiter waiter) {
        return new NotAppliedException(
                "lock_held", this + ": all " + permits.count() + " permits were in use for " + waiter.limit());
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return "semaphore " + OneLine.of(name);
    }
}
