package io.balsa.benchmarks.jmh;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of calls in flight: each caller starts its next call in the callback of its previous one. One
 * other thread observes them. The first failure stops all callers, and is thrown to that thread.
 */
final class Callers {
    private final IntFunction<@Nullable CompletableFuture<?>> calls;
    private final CountDownLatch running;
    private final AtomicLong completed = new AtomicLong();
    /** Only the first caller wakes the observer, because a wake-up costs about as much CPU time as a batched call. */
    private final Semaphore completedByFirst = new Semaphore(0);

    private volatile boolean isStopping;
    private volatile @Nullable Throwable failure;
    private long observed;

    private Callers(int count, IntFunction<@Nullable CompletableFuture<?>> calls) {
        this.calls = calls;
        this.running = new CountDownLatch(count);
    }

    /** Starts the callers. The function starts a call for a caller's number, or returns null to stop that caller. */
    static Callers start(int count, IntFunction<@Nullable CompletableFuture<?>> calls) {
        Callers callers = new Callers(count, calls);
        for (int caller = 0; caller < count; caller++) {
            callers.run(caller);
        }
        return callers;
    }

    private void run(int caller) {
        try {
            while (!isStopping) {
                CompletableFuture<?> call = calls.apply(caller);
                if (call == null) {
                    break;
                }
                if (!call.isDone()) {
                    var _ = call.whenComplete((result, thrown) -> {
                        record(caller, thrown);
                        run(caller);
                    });
                    return;
                }
                call.join();
                record(caller, null);
            }
        } catch (RuntimeException thrown) {
            record(caller, thrown);
        }
        running.countDown();
    }

    private void record(int caller, @Nullable Throwable thrown) {
        if (thrown == null) {
            completed.incrementAndGet();
        } else {
            failure = thrown;
            isStopping = true;
        }
        if (caller == 0 || thrown != null) {
            completedByFirst.release();
        }
    }

    /** Returns once for each completed call. */
    void awaitAny() throws InterruptedException, ExecutionException {
        while (observed == completed.get()) {
            awaitFirst();
        }
        observed++;
    }

    /** Returns once for each completed call of the first caller, so the time between two returns is a call's latency. */
    void awaitFirst() throws InterruptedException, ExecutionException {
        completedByFirst.acquire();
        throwIfFailed();
    }

    /** Waits for the calls in flight, and returns the number of all completed calls. */
    long stop() throws InterruptedException, ExecutionException {
        isStopping = true;
        return awaitEnd();
    }

    /** Waits until the function has stopped every caller, and returns the number of all completed calls. */
    long awaitEnd() throws InterruptedException, ExecutionException {
        running.await();
        throwIfFailed();
        return completed.get();
    }

    private void throwIfFailed() throws ExecutionException {
        if (failure != null) {
            throw new ExecutionException("a call failed", failure);
        }
    }
}
