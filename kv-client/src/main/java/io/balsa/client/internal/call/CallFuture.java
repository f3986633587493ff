package io.balsa.client.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The result of a call. Before it completes, it removes the call from the client's count of calls in flight, so that a
 * caller who sees the result can start another call. A dependent stage could run too late for that.
 */
public final class CallFuture<T> extends CompletableFuture<T> {

    private final AtomicReference<Runnable> release = new AtomicReference<>();

    /** Runs {@code action} once, just before this future completes, or now if completion has already begun. */
    public void beforeCompletion(Runnable action) {
        if (!release.compareAndSet(null, action)) {
            action.run();
        }
    }

    public void release() {
        Runnable action = release.getAndSet(() -> {});
        if (action != null) {
            action.run();
        }
    }

    @Override
    public boolean complete(T value) {
        release();
        return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        release();
        return super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        release();
        return super.cancel(mayInterruptIfRunning);
    }
}
