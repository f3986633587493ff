package io.balsa.client.internal.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Replaces the methods of {@link CompletableFuture} that wait. In a {@link ForkJoinPool}, those first run the worker's
 * queued tasks on the caller's stack. Such a task would reenter the caller's locks, delay it beyond its deadline, or
 * wait for a lock that is granted to the caller.
 *
 * <p>The {@code get} methods let the pool replace the blocked worker if it can.
 */
public final class FutureWaits {
    private static final long NO_TIMEOUT = Long.MAX_VALUE;

    private FutureWaits() {}

    public static <T> T get(CompletableFuture<T> future) throws ExecutionException, InterruptedException {
        await(future, NO_TIMEOUT);
        return future.get();
    }

    public static <T> T get(CompletableFuture<T> future, long timeoutNanos)
            throws ExecutionException, InterruptedException, TimeoutException {
        await(future, timeoutNanos);
        if (!future.isDone()) {
            throw new TimeoutException();
        }
        return future.get();
    }

    /** Returns the result of a future that is done or about to be. Works despite interrupts, and in a full pool. */
    public static <T> T join(CompletableFuture<T> future) {
        if (!future.isDone()) {
            new TimeLimit(TimeLimit.FOREVER).awaitUninterruptibly(future);
        }
        return future.join();
    }

    /** Blocks once, also in a pool that cannot replace the worker. The client's own threads end its waits. */
    public static void block(ForkJoinPool.ManagedBlocker blocker) throws InterruptedException {
        try {
            ForkJoinPool.managedBlock(blocker);
        } catch (RejectedExecutionException poolIsFull) {
            blocker.block();
        }
    }

    private static void await(CompletableFuture<?> future, long timeoutNanos) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        var _ = future.whenComplete((result, failure) -> done.countDown());
        block(new ForkJoinPool.ManagedBlocker() {
            @Override
            public boolean isReleasable() {
                return future.isDone() || timeoutNanos <= 0;
            }

            @Override
            public boolean block() throws InterruptedException {
                if (timeoutNanos == NO_TIMEOUT) {
                    done.await();
                } else {
                    boolean unusedToo = done.await(timeoutNanos, TimeUnit.NANOSECONDS);
                }
                return true;
            }
        });
    }
}
