package io.balsa.spring.lock;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;

/**
 * A {@link DistributedLock} that is reentrant and owned by a thread. Waiters get it in order, and the client renews it
 * while it is held. This class is thread-safe.
 *
 * <p>A paused or partitioned holder can lose the lock, and is not interrupted. Use {@link #held} to check the lock and
 * to fence writes. If the servers reject an acquisition, it throws a {@link CannotAcquireLockException}.
 */
public final class BalsaLock implements Lock {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    /** An acquisition, and how often its thread has locked it. */
    record Hold(Held held, long count) {}

    private final BalsaClient client;
    private final DistributedLock lock;
    private final Map<Owner, Hold> holds;

    BalsaLock(BalsaClient client, DistributedLock lock, Map<Owner, Hold> holds) {
        this.client = client;
        this.lock = lock;
        this.holds = holds;
    }

    /**
     * Returns the current thread's acquisition, which provides the fencing token. Do not close it.
     *
     * @return the acquisition, which stays the same until the last {@link #unlock}
     * @throws IllegalMonitorStateException if the current thread has not locked this lock
     */
    public Held held() {
        return hold().held();
    }

    private Hold hold() {
        Hold hold = holds.get(Owner.current(lock.name()));
        if (hold == null) {
            throw new IllegalMonitorStateException("The current thread does not hold the " + lock);
        }
        return hold;
    }

    @Override
    public void lock() {
        var _ = enter(() -> Optional.of(Calls.awaitLock(lock.acquireAsync(FOREVER))));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        var _ = enterInterruptibly(() -> Optional.of(lock.acquire(FOREVER)));
    }

    @Override
    public boolean tryLock() {
        return Calls.withInterruptCleared(() -> enter(lock::tryAcquire));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return enterInterruptibly(() -> time <= 0 ? lock.tryAcquire() : acquire(Duration.ofNanos(unit.toNanos(time))));
    }

    private Optional<Held> acquire(Duration wait) {
        try {
            return Optional.of(lock.acquire(wait));
        } catch (BalsaException failure) {
            if (failure.code().equals("lock_held") || failure.code().equals("deadline")) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private boolean enterInterruptibly(Supplier<Optional<Held>> acquisition) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return enter(acquisition);
        } catch (CannotAcquireLockException failure) {
            if (Thread.interrupted()) {
                throw (InterruptedException) new InterruptedException().initCause(failure);
            }
            throw failure;
        }
    }

    private boolean enter(Supplier<Optional<Held>> acquisition) {
        Owner owner = Owner.current(lock.name());
        Hold hold = holds.get(owner);
        if (hold != null) {
            if (!hold.held().isAlive()) {
                throw new CannotAcquireLockException("The current thread has lost the " + lock);
            }
            holds.put(owner, new Hold(hold.held(), hold.count() + 1));
            return true;
        }
        try {
            Optional<Held> held = acquisition.get();
            held.ifPresent(acquired -> holds.put(owner, new Hold(acquired, 1)));
            return held.isPresent();
        } catch (BalsaException failure) {
            throw new CannotAcquireLockException("Cannot acquire the " + lock, failure);
        }
    }

    /**
     * Undoes one acquisition. The last one releases the lock, and waits for the servers to confirm that. If they are
     * unreachable, the release continues in the background.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked this lock
     * @throws ConcurrentModificationException if the lock was lost, so that another holder may have overlapped
     */
    @Override
    public void unlock() {
        Hold hold = hold();
        Owner owner = Owner.current(lock.name());
        if (hold.count() > 1) {
            holds.put(owner, new Hold(hold.held(), hold.count() - 1));
            return;
        }
        holds.remove(owner);
        try (Held held = hold.held()) {
            if (!held.isAlive() || !revoke(held)) {
                throw new ConcurrentModificationException("The " + lock + " was lost before it was unlocked");
            }
        }
    }

    /** Returns false if the lease no longer existed. */
    private boolean revoke(Held held) {
        try {
            var _ = Calls.withInterruptCleared(() -> client.endLease(held.id()));
            return true;
        } catch (BalsaException failure) {
            // After a retry, the lease may be missing because the first attempt revoked it.
            return !failure.code().equals("lease_not_found")
                    || failure.attempts().size() > 1;
        }
    }

    /**
     * Is not supported.
     *
     * @throws UnsupportedOperationException always
     */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A distributed lock has no conditions");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BalsaLock that
                && holds == that.holds
                && lock.name().equals(that.lock.name());
    }

    @Override
    public int hashCode() {
        return lock.name().hashCode();
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
