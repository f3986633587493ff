package io.balsa.client;

import io.balsa.client.internal.recipe.ReadWriteQueue;
import java.time.Duration;

/**
 * A distributed lock that is held by any number of readers or by one writer. This class is immutable and thread-safe.
 *
 * <p>The lock is fair: callers acquire it in the order of their arrival, so a waiting writer also blocks later readers.
 * A waiter that loses its lease rejoins at the end. The lock is not reentrant, is not owned by a thread, and cannot be
 * upgraded or downgraded. Even a reader that acquires it again must wait if a writer has arrived in between.
 *
 * <p>A reader stores a leased key under {@code rwlocks/NAME/}. A writer holds the lock {@code rwlocks/NAME}, and waits
 * until those keys are gone. A reader that finds a writer in that lock's queue joins the queue too.
 */
public final class DistributedReadWriteLock {
    private final ReadWriteQueue queue;

    DistributedReadWriteLock(ReadWriteQueue queue) {
        this.queue = queue;
    }

    /**
     * Sets how long the lock remains held after its last renewal. The default is 15 seconds.
     *
     * @param newTtl the time to live, from 1 second to 365 days
     * @return a copy of this lock with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public DistributedReadWriteLock ttl(Duration newTtl) {
        return new DistributedReadWriteLock(queue.withTtl(newTtl));
    }

    /**
     * Acquires the lock for reading, after all earlier writers. The wait continues during server outages. If the call
     * fails, the caller leaves the queue. A paused reader can lose the lock unnoticed: see {@link Permit#key}.
     *
     * @param wait the maximum time to wait for writers, which may be zero.
     * @return the read lock; close it to release it
     * @throws NotAppliedException with the code {@code lock_held} if the lock did not become free in time,
     *     {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     */
    public Permit acquireRead(Duration wait) {
        return queue.acquireRead(wait);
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
        return queue.acquireWrite(wait);
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return queue.toString();
    }
}
