package io.balsa.client.internal.call;

import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks a client's lease, lock, semaphore, barrier and election operations, so that closing the client cancels them
 * and waits for their cleanup. Thread-safe.
 */
public final class Lifecycle {
    private static final Duration CLEANUP_MIN = Duration.ofSeconds(1);
    private static final Duration CLEANUP_MAX = Duration.ofSeconds(5);

    private record Task(CompletableFuture<?> done, Runnable cancel) {}

    private final Set<Task> tasks = ConcurrentHashMap.newKeySet();
    private final Duration cleanupTime;
    private volatile boolean closed;
    private volatile CompletableFuture<?> overdueRelease = CompletableFuture.completedFuture(true);

    /** Derives the cleanup time from the client's call deadline, because a long deadline suggests a slow network. */
    Lifecycle(Duration deadline) {
        Duration share = Duration.ofNanos(deadline.toNanos() / 5); // dividedBy loads BigDecimal.
        cleanupTime = share.compareTo(CLEANUP_MIN) < 0 ? CLEANUP_MIN : TimeLimit.min(share, CLEANUP_MAX);
    }

    public static NotAppliedException closed(String operation) {
        return new NotAppliedException("closed", operation + ": failed: the client is closed");
    }

    static NotAppliedException interrupted(String operation) {
        return new NotAppliedException("interrupted", operation + ": failed: the calling thread was interrupted");
    }

    /** Returns how long an interrupted or closing caller may wait for the servers to revoke its leases. */
    public Duration cleanupTime() {
        return cleanupTime;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Throws if the client is closed or the current thread is interrupted. Leaves the interrupt flag set. */
    public void check(String operation) {
        if (closed) {
            throw closed(operation);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted(operation);
        }
    }

    /** Makes {@link #awaitCleanup} wait for {@code done}. */
    public void track(CompletableFuture<?> done) {
        track(done, () -> {});
    }

    /**
     * Tracks {@code done}, and runs {@code cancel} when the client closes, or now if it is already closed.
     * {@code cancel} may run twice and must not block.
     */
    public void track(CompletableFuture<?> done, Runnable cancel) {
        Task task = new Task(done, cancel);
        tasks.add(task);
        var _ = done.whenComplete((result, failure) -> tasks.remove(task));
        if (closed) {
            cancel.run();
        }
    }

    /**
     * Waits up to the cleanup time for a release, even on an interrupted thread. Does not wait while an earlier release is
     * overdue, so that closing many registrations in an outage takes no longer than closing one.
     */
    void awaitRelease(CompletableFuture<?> release) {
        if (!closed && overdueRelease.isDone() && !new TimeLimit(cleanupTime).awaitUninterruptibly(release)) {
            overdueRelease = release;
        }
    }

    public void cancelAll() {
        closed = true;
        tasks.forEach(task -> task.cancel.run());
    }

    /**
     * Waits up to the cleanup time for all tracked operations, including any that they start, even on an interrupted
     * thread. Leases that are not revoked by then expire with their TTL.
     */
    public void awaitCleanup() {
        TimeLimit limit = new TimeLimit(cleanupTime);
        while (!tasks.isEmpty() && !limit.isExpired()) {
            tasks.removeIf(task -> limit.awaitUninterruptibly(task.done));
        }
    }
}
