package io.balsa.client.internal.lock;

import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.watch.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a change of a lock or of a prefix, on the client's shared stream. A long poll, which takes a connection,
 * replaces the stream while that fails. It also serves the handoffs of an application's first few waits, for which it is
 * faster than opening a stream.
 */
final class SharedWait implements AutoCloseable {
    /** The longest wait of one long poll. */
    static final Duration POLL_MAX = Duration.ofSeconds(20);

    private final Waiter waiter;
    private final Supplier<Subscription> subscribe;
    /** The budget from which this wait has taken a long poll, or null. */
    private @Nullable Semaphore handoffs;

    private @Nullable Subscription subscription;

    /** {@code handoffs} limits the long polls that are no fallback, and is null if this wait must have none. */
    SharedWait(Waiter waiter, @Nullable Semaphore handoffs, Supplier<Subscription> subscribe) {
        this.waiter = waiter;
        this.subscribe = subscribe;
        this.handoffs = handoffs != null && handoffs.tryAcquire() ? handoffs : null;
    }

    boolean isHandoff() {
        return handoffs != null;
    }

    /** Leaves the rest of this wait to the stream. */
    void endHandoff() {
        if (handoffs != null) {
            handoffs.release();
            handoffs = null;
        }
    }

    /** Returns whether the next step is {@link #poll}, rather than {@link #watch}. */
    boolean mustPoll() {
        if (subscription == null && !isHandoff()) {
            subscription = subscribe.get();
        }
        return subscription == null || subscription.isFailing();
    }

    /** Returns what the stream has last shown, or null if it has shown nothing. */
    Subscription.@Nullable Sighting last() {
        return subscription == null ? null : subscription.last();
    }

    /** Waits until the condition is true, the stream fails, or the time has passed. */
    void watch(BooleanSupplier condition, Duration timeMax) {
        waiter.await(() -> condition.getAsBoolean() || mustPoll(), timeMax);
    }

    /** Returns whether a long poll has ended. Cancels it once it is obsolete, the stream works, or the time has passed. */
    boolean poll(CompletableFuture<?> poll, BooleanSupplier isObsolete, Duration timeMax) {
        try {
            waiter.wakeOn(poll);
            waiter.await(() -> poll.isDone() || isObsolete.getAsBoolean() || !mustPoll(), timeMax);
        } finally {
            poll.cancel(false);
        }
        return !poll.isCancelled();
    }

    @Override
    public void close() {
        endHandoff();
        if (subscription != null) {
            subscription.close();
        }
    }
}
