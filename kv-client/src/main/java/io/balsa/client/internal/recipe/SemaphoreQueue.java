package io.balsa.client.internal.recipe;

import io.balsa.client.Held;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.PermitHolder;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.PrefixWait;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Grants the permits of a semaphore: the head of the queue waits until fewer than all are taken. Immutable. */
public final class SemaphoreQueue {
    /**
     * A caller that has queued for this long checks whether the others agree on the number of permits. That interrupts its
     * wait, and so could delay a handoff.
     */
    private static final Duration CHECK_DELAY = Duration.ofSeconds(1);
    /** The same for a caller whose time is up. */
    private static final Duration CHECK_DELAY_MIN = Duration.ofMillis(250);

    private final ClientParts parts;
    private final String name;
    private final LockSpec queueLock;
    private final Participants permits;
    private final PermitQueue queue;

    public SemaphoreQueue(ClientParts parts, String name, int permits, Duration ttl) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore must have at least one permit; got " + permits);
        }
        this.parts = parts;
        this.name = Objects.requireNonNull(name, "name is null");
        String path = Key.of("semaphores/" + name).toString();
        this.queueLock = new LockSpec(path).withTtl(ttl);
        this.permits = new Participants(toString(), path + "/", permits, "permits");
        this.queue = new PermitQueue(parts, queueLock, this.permits);
    }

    public SemaphoreQueue withTtl(Duration ttl) {
        return new SemaphoreQueue(parts, name, permits.count(), ttl);
    }

    public Permit acquire(Duration wait) {
        return queue.acquire(wait, this::queueOnce);
    }

    /** Does not queue, because an entry would make the attempts of all other callers fail while it exists. */
    public Optional<Permit> tryAcquire() {
        try {
            return queue.acquire(Duration.ZERO, this::tryOnce);
        } catch (NotAppliedException failure) {
            if (failure.code().equals("lock_held")) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private Optional<Permit> tryOnce(Waiter waiter) {
        queue.awaitOwnReleases(waiter);
        PermitAttempt attempt = PermitAttempt.limited(queue, null);
        Permit free = attempt.run(waiter);
        if (free != null || (attempt.isSupported() && permits.areCountedExactly(waiter))) {
            return Optional.ofNullable(free);
        }
        return Optional.ofNullable(queueOnce(waiter));
    }

    public List<PermitHolder> holders(CallOptions options) {
        return permits.snapshot(parts.calls(), options)
                .map(permit -> new PermitHolder(permit.key(), permit.lease()))
                .toList();
    }

    public CallOptions defaults() {
        return parts.calls().defaults();
    }

    /**
     * Returns a permit once one is free, and joins the queue unless that is so at once. Returns null if a lease was lost; the caller must rejoin.
     */
    private @Nullable Permit queueOnce(Waiter waiter) {
        queue.awaitOwnReleases(waiter);
        Permit free = PermitAttempt.limited(queue, null).run(waiter);
        if (free != null) {
            return free;
        }
        if (waiter.limit().isExpired() && permits.areComplete(waiter)) {
            throw exhausted(waiter);
        }
        Held first = awaitHead(waiter);
        try (first;
                PrefixWait changes = parts.locks().prefixWait(permits.prefix(), first, waiter, true)) {
            while (first.isAlive()) {
                Permit permit = PermitAttempt.limited(queue, first).run(waiter);
                if (permit != null) {
                    return permit;
                }
                long revision = changes.revision();
                if (!permits.areComplete(waiter)) {
                    return first.isAlive() ? queue.take(waiter, first, queue.lease(waiter)) : null;
                }
                if (!changes.awaitChange(revision, waiter.limit())) {
                    throw exhausted(waiter);
                }
            }
            return null;
        }
    }

    private Held awaitHead(Waiter waiter) {
        try (LockAcquisition queued = queue.join(waiter, queueLock)) {
            long nanos = Math.clamp(waiter.limit().left().toNanos(), CHECK_DELAY_MIN.toNanos(), CHECK_DELAY.toNanos());
            Held first = queued.awaitTurn(parts.leases().limit(Duration.ofNanos(nanos)));
            if (first != null) {
                return first;
            }
            var _ = permits.areComplete(waiter);
            return queue.awaitHead(waiter, queued, _ -> {
                if (permits.areComplete(waiter)) {
                    throw exhausted(waiter);
                }
            });
        }
    }

    private NotAppliedException exhausted(Waiter waiter) {
        return new NotAppliedException(
                "lock_held", this + ": all " + permits.count() + " permits were in use for " + waiter.limit());
    }

    @Override
    public String toString() {
        return "semaphore " + OneLine.of(name);
    }
}
