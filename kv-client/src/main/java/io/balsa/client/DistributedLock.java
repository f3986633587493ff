package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.recipe.Campaign;
import io.balsa.client.internal.recipe.HolderWatch;
import io.balsa.client.internal.recipe.StepDown;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.support.Utf8;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A distributed lock that is granted in first-come, first-served order. This class is immutable and thread-safe.
 *
 * <pre>{@code
 * try (Held held = client.lock("report").value("my-host").acquire(Duration.ofMinutes(1))) {
 *     client.put("report", text, CallOption.fence(held));     // throws if the lock was lost
 * }
 * }</pre>
 *
 * <p>Each acquisition has its own lease. The lock is not reentrant and is not owned by a thread: two acquisitions in
 * the same process exclude each other. Closing an old acquisition never releases a newer one. See {@link Held} for the
 * behavior during pauses and network partitions.
 */
public final class DistributedLock {
    private final ClientParts parts;
    private final LockSpec lock;

    DistributedLock(ClientParts parts, LockSpec lock) {
        this.parts = parts;
        this.lock = lock;
    }

    /**
     * Sets how long the lock remains held after its last renewal. The default is 15 seconds.
     *
     * @param newTtl the time to live, from 1 second to 365 days
     * @return a copy of this lock with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public DistributedLock ttl(Duration newTtl) {
        return new DistributedLock(parts, lock.withTtl(newTtl));
    }

    /**
     * Sets the value that other clients see while the lock is held, such as the holder's address.
     *
     * @param newValue the value, of up to 1,024 bytes
     * @return a copy of this lock with the new value
     */
    public DistributedLock value(String newValue) {
        var _ = Utf8.encode(Objects.requireNonNull(newValue, "value is null"), "value");
        return new DistributedLock(parts, lock.withValue(newValue));
    }

    /** {@return the lock name} */
    public String name() {
        return lock.name();
    }

    /**
     * Acquires the lock, waiting if necessary. The caller keeps its position in the queue during server outages. A caller
     * that times out or is interrupted leaves the queue, as soon as the servers can be reached.
     *
     * @param wait the maximum time to wait
     * @return the held lock; close it to release the lock
     * @throws NotAppliedException with the code {@code lock_held} if the lock did not become free in time,
     *     {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     * @throws IllegalArgumentException if the wait is negative
     */
    public Held acquire(Duration wait) {
        return parts.locks().acquire(lock, checked(wait));
    }

    /**
     * Acquires the lock asynchronously. Cancelling the future removes the caller from the queue.
     *
     * @param wait the maximum time to wait
     * @return a future that completes with the held lock, or fails as described for {@link #acquire}
     * @throws IllegalArgumentException if the wait is negative
     */
    public CompletableFuture<Held> acquireAsync(Duration wait) {
        return parts.locks().acquireAsync(lock, checked(wait), LockAcquisition.Progress.IGNORED);
    }

    LockSpec spec() {
        return lock;
    }

    static Duration checked(Duration wait) {
        if (Objects.requireNonNull(wait, "wait is null").isNegative()) {
            throw new IllegalArgumentException("wait must not be negative; got " + wait);
        }
        return wait;
    }

    /**
     * Acquires the lock only if it is free.
     *
     * @return the held lock, or empty if the lock is already held
     * @throws NotAppliedException if the request fails
     * @throws UnknownOutcomeException if the lock may have been granted; the client then releases it as soon as the
     *     servers can be reached
     */
    public Optional<Held> tryAcquire() {
        return parts.locks().tryAcquire(lock);
    }

    /**
     * Reads the current holder of the lock.
     *
     * @param options overrides of the client's defaults for this call
     * @return the holder, or empty if the lock is free
     * @throws NotAppliedException if the request fails
     */
    public Optional<Holder> holder(CallOption... options) {
        return parts.locks().holder(lock.name(), resolve(options));
    }

    /**
     * Asynchronous version of {@link #holder(CallOption...)}.
     *
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the holder, or empty if the lock is free
     */
    public CompletableFuture<Optional<Holder>> holderAsync(CallOption... options) {
        return Locks.emptyIfFree(parts.calls().start(LockCalls.holder(lock.name(), resolve(options))));
    }

    /**
     * Reads the current holder of the lock, and up to 1,000 waiters.
     *
     * @param options overrides of the client's defaults for this call
     * @return the holder and the waiters, or empty if the lock is free
     * @throws NotAppliedException if the request fails
     */
    public Optional<LockInfo> info(CallOption... options) {
        return parts.locks().info(lock.name(), resolve(options));
    }

    /**
     * Asks the holder to give way, and waits for its successor. The successor starts only after the holder has released
     * the lock, or its lease has expired. That takes at most the holder's TTL, because its renewals fail from now on.
     *
     * @param fence the holder's fencing token, from {@link #holder}; a later holder is never affected
     * @param wait how long to wait for the end of the hold
     * @return the new holder, or empty if all waiters have left meanwhile
     * @throws FenceLostException if that token does not hold the lock
     * @throws NotAppliedException if the request fails, with the code {@code no_waiter} if the queue is empty
     * @throws UnknownOutcomeException if the request may be in force, but the end of the hold was not observed
     * @throws IllegalArgumentException if the wait is negative
     */
    public Optional<Holder> requestStepDown(long fence, Duration wait) {
        return StepDown.request(parts, lock.name(), fence, wait);
    }

    /**
     * Reports the current holder of the lock, and then each change of holder. Notifications arrive in order, but
     * short-lived holders may be skipped.
     *
     * @param listener receives the holder, or empty if the lock is free; it may block
     * @return the watch, which the caller must close
     * @throws NotAppliedException if the client is closed
     */
    public Watch onChange(Consumer<Optional<Holder>> listener) {
        return HolderWatch.open(parts, lock.name(), listener);
    }

    /**
     * Joins a leader election in which the holder of this lock is the leader.
     *
     * @param work the task to run while this process is the leader
     * @return the election; close it to resign and leave
     * @throws NotAppliedException if the client is closed
     */
    public LeaderElection elect(Leadership work) {
        return new LeaderElection(this, new Campaign(parts, lock, null, work));
    }

    /**
     * Takes part in a leader election for as long as a health check passes.
     *
     * @param check the condition for becoming and remaining the leader
     * @param work the task to run while this process is the leader
     * @return the election; close it to resign and leave
     * @throws NotAppliedException if the client is closed
     */
    public LeaderElection elect(HealthCheck check, Leadership work) {
        return new LeaderElection(
                this,
                new Campaign(
                        parts,
                        lock,
                        Objects.requireNonNull(check, "check is null").settings(),
                        work));
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return lock.toString();
    }

    private CallOptions resolve(CallOption... options) {
        return CallOption.resolve(parts.calls().defaults(), options);
    }
}
