package io.balsa.client.internal.recipe;

import io.balsa.client.Held;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Grants the permits of a semaphore: the head of the queue waits until fewer than all are taken. Immutable. */
public final class SemaphoreQueue {
    /** A caller that has queued for this long checks whether the others agree on the number of permits. */
    private static final Duration CHECK_DELAY = Duration.ofMillis(250);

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
        CompletableFuture<Held> queued = parts.locks().acquireBlocking(queueLock, TimeLimit.FOREVER);
        try {
            waiter.wakeOn(queued);
            if (!waiter.await(queued::isDone, CHECK_DELAY)) {
                var _ = permits.areComplete(waiter);
            }
            Held first = queue.awaitHead(waiter, queued, head -> {
                if (permits.areComplete(waiter)) {
                    throw exhausted(waiter);
                }
            });
            waiter.wakeOn(first.lost());
            while (first.isAlive()) {
                Permit permit = PermitAttempt.limited(queue, first).run(waiter);
                if (permit != null) {
                    return permit;
                }
                long revision = waiter.revision();
                if (!permits.areComplete(waiter)) {
                    return first.isAlive() ? queue.take(waiter, first, queue.lease(waiter)) : null;
                }
                if (!waiter.awaitChangeAfter(revision, permits.prefix(), first)) {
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

    @Override
    public String toString() {
        return "semaphore " + OneLine.of(name);
    }
}
