package io.balsa.client.internal.lock;

import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.watch.SharedWatches;
import io.balsa.client.internal.watch.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Waits for the turn of a queue entry like a long poll, but on a watch that it shares with other waits. Thread-safe. */
final class SharedWait implements AutoCloseable {
    private final Leases leases;
    private final long entry;
    private final Subscription subscription;
    private volatile @Nullable CompletableFuture<Boolean> current;

    SharedWait(SharedWatches watches, Leases leases, String lock, long entry) {
        this.leases = leases;
        this.entry = entry;
        this.subscription = watches.ofLock(lock, entry, this::check);
    }

    /** Returns false while the watch fails, so that only a long poll can tell. */
    boolean isAvailable() {
        return !subscription.isFailing();
    }

    /**
     * Returns a future that completes when the entry holds the lock. After {@code wait}, it fails with {@code lock_held}.
     * It is cancelled if the watch cannot tell.
     */
    CompletableFuture<Boolean> await(Duration wait) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        current = turn;
        Runnable disarm = leases.schedule(wait, () -> timeOut(turn));
        var unused = turn.whenComplete((holds, failure) -> disarm.run());
        check();
        return turn;
    }

    private void check() {
        CompletableFuture<Boolean> turn = current;
        if (turn == null) {
            return;
        }
        if (holder() == entry) {
            turn.complete(true);
        } else if (!isAvailable()) {
            turn.cancel(false);
        }
    }

    private void timeOut(CompletableFuture<Boolean> turn) {
        check();
        if (subscription.isLive()) {
            turn.completeExceptionally(
                    new NotAppliedException("lock_held", "the lock is held with fencing token " + holder()));
        } else {
            turn.cancel(false);
        }
    }

    private long holder() {
        Subscription.Sighting last = subscription.last();
        KeyValue holder = last == null ? null : last.entry();
        return holder == null ? 0 : holder.lease();
    }

    @Override
    public void close() {
        subscription.close();
    }
}
