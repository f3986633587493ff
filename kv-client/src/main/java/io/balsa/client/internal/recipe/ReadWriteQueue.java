package io.balsa.client.internal.recipe;

import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.lock.LockAcquisition;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.PrefixWait;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Grants a read-write lock: a reader takes a permit, and a writer stays at the head of the queue. Immutable. */
public final class ReadWriteQueue {
    // The values of the queue entries.
    private static final String READER = "reader";
    private static final String WRITER = "writer";

    private final ClientParts parts;
    private final String name;
    private final LockSpec queueLock;
    /** Counts as complete with one reader, because that is enough to exclude a writer. */
    private final Participants readers;

    private final PermitQueue queue;

    public ReadWriteQueue(ClientParts parts, String name) {
        this(
                parts,
                Objects.requireNonNull(name, "name is null"),
                new LockSpec(Key.of("rwlocks/" + name).toString()));
    }

    private ReadWriteQueue(ClientParts parts, String name, LockSpec queueLock) {
        this.parts = parts;
        this.name = name;
        this.queueLock = queueLock;
        this.readers = new Participants(toString(), queueLock.name() + "/", 1, "readers");
        this.queue = new PermitQueue(parts, queueLock, readers);
    }

    public ReadWriteQueue withTtl(Duration ttl) {
        return new ReadWriteQueue(parts, name, queueLock.withTtl(ttl));
    }

    public Permit acquireRead(Duration wait) {
        return queue.acquire(wait, this::queueToRead);
    }

    public Held acquireWrite(Duration wait) {
        return queue.acquire(wait, this::queueToWrite);
    }

    /** A writer that comes later reaches the head only after the permit exists, and so waits for it. */
    private @Nullable Permit queueToRead(Waiter waiter) {
        PermitAttempt direct = PermitAttempt.shared(queue, null, READER);
        Permit permit = direct.run(waiter);
        if (permit != null) {
            return permit;
        }
        if (!direct.isSupported()) {
            return passHead(waiter);
        }
        try (Held entry = awaitTurn(waiter, queueLock.shared())) {
            PermitAttempt inTurn = PermitAttempt.shared(queue, entry, READER);
            permit = inTurn.run(waiter);
            if (inTurn.isSupported()) {
                return permit;
            }
        }
        return passHead(waiter);
    }

    /** Takes a permit without a {@link PermitAttempt}. Readers then pass the head one at a time, so each gets its lease first. */
    private @Nullable Permit passHead(Waiter waiter) {
        RenewingLease lease = queue.lease(waiter);
        try (Held first = awaitTurn(waiter, queueLock)) {
            return queue.take(waiter, first, lease);
        } catch (RuntimeException | Error failure) {
            lease.close();
            throw failure;
        }
    }

    private Held awaitTurn(Waiter waiter, LockSpec lock) {
        try (LockAcquisition queued = queue.join(waiter, lock.withValue(READER))) {
            return queue.awaitHead(waiter, queued, head -> {
                if (head.filter(holder -> !holder.value().equals(READER)).isPresent()) {
                    throw timedOut(waiter, "a writer holds it or is waiting for it");
                }
            });
        }
    }

    private @Nullable Held queueToWrite(Waiter waiter) {
        queue.awaitOwnReleases(waiter);
        Held first;
        try (LockAcquisition queued = queue.join(waiter, queueLock.withValue(WRITER))) {
            first = queued.acquire();
        }
        boolean isAcquired = false;
        try (PrefixWait changes = parts.locks().prefixWait(readers.prefix(), first, waiter, true)) {
            boolean hasWaited = false;
            long revision = changes.revision();
            while (first.isAlive() && readers.areComplete(waiter)) {
                if (!changes.awaitChange(revision, waiter.limit())) {
                    throw timedOut(waiter, "readers hold it");
                }
                hasWaited = true;
                revision = changes.revision();
            }
            // The client would otherwise notice a revocation during the wait only at its next renewal.
            boolean isHead = !hasWaited || queue.head(waiter).map(Holder::fence).orElse(0L) == first.fence();
            isAcquired = isHead && first.isAlive();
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

    @Override
    public String toString() {
        return "read-write lock " + OneLine.of(name);
    }
}
