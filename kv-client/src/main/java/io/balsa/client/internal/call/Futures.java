package io.balsa.client.internal.call;

import io.balsa.client.Lease;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Transforms and discards the futures of calls. Unlike {@code thenApply}, mapping does not wrap exceptions, and it
 * propagates cancellation to the call.
 */
public final class Futures {
    private Futures() {}

    /** Cancels a future. If it has already completed with a lease, closes that lease. */
    public static void discard(CompletableFuture<?> future) {
        future.cancel(false);
        if (!future.isCompletedExceptionally() && future.getNow(null) instanceof Lease lease) {
            lease.close();
        }
    }

    public static <A, B> CompletableFuture<B> map(CompletableFuture<A> call, Function<A, B> result) {
        return map(call, result, failure -> {
            throw failure;
        });
    }

    /**
     * Maps both the result and the failure of a call.
     *
     * @param recover converts a failure into a result, or rethrows it
     */
    public static <A, B> CompletableFuture<B> map(
            CompletableFuture<A> call, Function<A, B> result, Function<RuntimeException, B> recover) {
        CompletableFuture<B> mapped = new CompletableFuture<>();
        var _ = call.whenComplete((value, failure) -> {
            try {
                if (failure == null) {
                    mapped.complete(result.apply(value));
                } else if (failure instanceof RuntimeException known) {
                    mapped.complete(recover.apply(known));
                } else {
                    mapped.completeExceptionally(failure);
                }
            } catch (RuntimeException | Error last) {
                mapped.completeExceptionally(last);
            }
        });
        var unusedToo = mapped.whenComplete((value, failure) -> call.cancel(false));
        return mapped;
    }
}
