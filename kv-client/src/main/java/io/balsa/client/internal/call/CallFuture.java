package io.balsa.client.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A call's result. It frees the call's slot before a caller can see the result and start another call, which a dependent stage cannot. */
public final class CallFuture<T> extends CompletableFuture<T> {

    private final AtomicReference<Runnable> release = new AtomicReference<>();

    /** Runs {@code action} once, before completion, or now if that has begun. */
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
}
