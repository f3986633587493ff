package io.balsa.client.internal.lock;

import io.balsa.client.Consistency;
import io.balsa.client.Holder;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.watch.SharedWatches;
import io.balsa.client.internal.watch.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Waits for the turn of a queue entry like a long poll, but on a watch that it shares with other waits. Thread-safe. */
final class SharedWait implements AutoCloseable {
    private final Calls calls;
    private final String lock;
    private final RenewingLease entry;
    private final Subscription subscription;
    private volatile @Nullable CompletableFuture<Boolean> current;

    SharedWait(SharedWatches watches, Calls calls, String lock, RenewingLease entry) {
        this.calls = calls;
        this.lock = lock;
        this.entry = entry;
        this.subscription = watches.ofLock(lock, entry.id(), this::check);
    }

    /** Returns false while the watch fails, so that only a long poll can tell. */
    boolean isAvailable() {
        return !subscription.isFailing();
    }

    /**
     * Returns a future that completes when the entry holds the lock. After {@code wait}, it ends as a long poll would.
     * It is cancelled if the watch fails.
     */
    CompletableFuture<Boolean> await(Duration wait) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        current = turn;
        Runnable disarm = calls.clock().arm(wait, () -> timeOut(turn));
        var _ = turn.whenComplete((holds, failure) -> disarm.run());
        check();
        return turn;
    }

    private void check() {
        CompletableFuture<Boolean> turn = current;
        if (turn == null) {
            return;
        }
        if (holder() == entry.id()) {
            turn.complete(true);
        } else if (!isAvailable()) {
            turn.cancel(false);
        }
    }

    /** Asks the servers, because the watch may be behind, or may not have noticed an outage yet. */
    private void timeOut(CompletableFuture<Boolean> turn) {
        CallOptions linearizable = calls.defaults().withConsistency(Consistency.LINEARIZABLE);
        CompletableFuture<Optional<Holder>> read = Locks.emptyIfFree(
                calls.startInternal(LockCalls.holder(lock, linearizable).onlyIn(entry.grantor())));
        var _ = read.whenComplete((holder, failure) -> {
            if (failure != null) {
                turn.completeExceptionally(failure);
            } else if (holder.isEmpty()) {
                turn.completeExceptionally(new NotAppliedException("lease_not_found", "its queue entry was lost"));
            } else if (holder.get().fence() == entry.id()) {
                turn.complete(true);
            } else {
                String message =
                        "the lock is held with fencing token " + holder.get().fence();
                turn.completeExceptionally(new NotAppliedException("lock_held", message));
            }
        });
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
