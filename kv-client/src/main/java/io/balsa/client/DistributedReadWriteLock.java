package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock that is held by any number of readers or by one writer. This class is immutable and thread-safe.
 *
 * <p>The lock is fair: callers acquire it in the order of their arrival, so a waiting writer also blocks later readers.
 * A waiter that loses its lease rejoins at the end. The lock is not reentrant, is not owned by a thread, and cannot be
 * upgraded or downgraded. Even a reader that acquires it again must wait if a writer has arrived in between.
 *
 * <p>All callers queue for the lock {@code rwlocks/NAME}. A reader holds it only to store a leased key under
 * {@code rwlocks/NAME/}, with a fenced write. A writer keeps it, and waits until those keys are gone.
 */
public final class DistributedReadWriteLock {
    // The values of the queue entries.
    private static final String READER = "reader";
    private static final String WRITER = "writer";

    private final ClientParts parts;
    private final String name;
    private final DistributedLock queueLock;
    /** Counts as complete with one reader, because that is enough to exclude a writer. */
    private final Participants readers;

    private final PermitQueue queue;

    DistributedReadWriteLock(ClientParts parts, String name) {
        this(
                parts,
                Objects.requireNonNull(name, "name is null"),
                new DistributedLock(parts, Key.of("rwlocks/" + name).toString()));
    }

    private DistributedReadWriteLock(ClientParts parts, String name, DistributedLock queueLock) {
        this.parts = parts;
        this.name = name;
        this.queueLock = queueLock;
        this.readers = new Participants(toString(), queueLock.name() + "/", 1, "readers");
        this.queue = new PermitQueue(parts, queueLock, readers);
    }

    /**
     * Sets how long the lock remains held after its last renewal. The default is 15 seconds.
     *
     * @param newTtl the time to live, from 1 second to 365 days
     * @return a copy of this lock with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public DistributedReadWriteLock ttl(Duration newTtl) {
        return new DistributedReadWriteLock(parts, name, queueLock.ttl(newTtl));
    }

    /**
     * Acquires the lock for reading, after all earlier writers. The wait continues during server outages. If the call
     * fails, the caller leaves the queue. A paused reader can lose the lock unnoticed: see {@link Permit#key}.
     *
     * @param wait the maximum time to wait for writers, which may be zero. Earlier readers can add to it: they pass
     *     the queue one at a time, and one that has stalled fails this call after the client's deadline
     * @return the read lock; close it to release it
     * @throws NotAppliedException with the code {@code lock_held} if the lock did not become free in time,
     *     {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     */
    public Permit acquireRead(Duration wait) {
        return queue.acquire(wait, this::queueToRead);
    }

    /**
     * Acquires the lock for writing, after all earlier readers and writers. The wait continues during server outages.
     * If the call fails, the caller leaves the queue.
     *
     * @param wait the maximum time to wait, which may be zero
     * @return the write lock, whose fencing token belongs to the lock {@code rwlocks/NAME}; close it to release it
     * @throws NotAppliedException with the code {@code lock_held} if the lock did not become free in time,
     *     {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     */
    public Held acquireWrite(Duration wait) {
        return queue.acquire(wait, this::queueToWrite);
    }

    private @Nullable Permit queueToRead(Waiter waiter) {
        // Granted in advance, because readers pass the head of the queue one at a time.
        RenewingLease lease = queue.lease(waiter);
        try {
            return queueToRead(waiter, lease);
        } catch (RuntimeException | Error failure) {
            lease.close();
            throw failure;
        }
    }

    private @Nullable Permit queueToRead(Waiter waiter, RenewingLease lease) {
        CompletableFuture<Held> queued = queueLock.value(READER).acquireAsync(TimeLimit.FOREVER);
        try {
            Held first = queue.awaitHead(waiter, queued, head -> {
                if (head.filter(holder -> !holder.value().equals(READER)).isPresent()) {
                    throw timedOut(waiter, "a writer holds it or is waiting for it");
                }
            });
            return queue.take(waiter, first, lease);
        } finally {
            Futures.discard(queued);
        }
    }

    private @Nullable Held queueToWrite(Waiter waiter) {
        Held first =
                waiter.get(queueLock.value(WRITER).acquireAsync(waiter.limit().left()));
        boolean isAcquired = false;
        try {
            waiter.wakeOn(first.lost());
            while (first.isAlive() && readers.areComplete(waiter)) {
                if (!waiter.awaitChange(readers.prefix(), first)) {
                    throw timedOut(waiter, "readers hold it");
                }
            }
            // The client would otherwise notice a revocation during the wait only at its next renewal.
            isAcquired = queue.head(waiter).map(Holder::fence).orElse(0L) == first.fence() && first.isAlive();
            return isAcquired ? first : null;
        } finally {
            if (!isAcquired) {
                first.close();
            }
        }
    }

    private NotAppliedException timedOut(Waiter waiter, String reason) {
        return new NotAppliedException("lock_held", this + ": not acquired within " + waiter.limit() + ": " + reason);
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return "read-write lock " + OneLine.of(name);
    }
}
