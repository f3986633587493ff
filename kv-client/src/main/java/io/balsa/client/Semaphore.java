package io.balsa.client;

import io.balsa.client.internal.recipe.SemaphoreQueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A distributed semaphore, which limits how many clients hold a permit at the same time. This class is immutable and
 * thread-safe.
 *
 * <p>Each permit is stored as a key with a lease under {@code semaphores/NAME/}. Waiters queue for the lock
 * {@code semaphores/NAME}, and while it is held, only its holder can take a permit. A paused process may continue to use a permit
 * that has expired: see {@link Permit#key}.
 */
public final class Semaphore {
    private final SemaphoreQueue queue;

    Semaphore(SemaphoreQueue queue) {
        this.queue = queue;
    }

    /**
     * Sets how long a permit remains held after its last renewal. The default is 15 seconds.
     *
     * @param newTtl the time to live, from 1 second to 365 days
     * @return a copy of this semaphore with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public Semaphore ttl(Duration newTtl) {
        return new Semaphore(queue.withTtl(newTtl));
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
        return queue.acquire(wait);
    }

    /**
     * Acquires a permit only if one is free and no other caller waits for it.
     *
     * @return the permit, or empty if none is available
     * @throws NotAppliedException with the code {@code count_mismatch} if the current holders specified a different number
     *     of permits, {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     */
    public Optional<Permit> tryAcquire() {
        return queue.tryAcquire();
    }

    /**
     * Reads the permits that are in use, at one revision.
     *
     * @param options overrides of the client's defaults for this call
     * @return the holders, oldest first
     * @throws NotAppliedException if the request fails
     */
    public List<PermitHolder> holders(CallOption... options) {
        return queue.holders(CallOption.resolve(queue.defaults(), options));
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return queue.toString();
    }
}
