package io.balsa.client.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Transforms the futures of calls. Unlike {@code thenApply}, mapping does not wrap exceptions, and it
 * propagates cancellation to the call.
 */
public final class Futures {
    private Futures() {}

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
