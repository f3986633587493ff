package io.balsa.client;

import io.balsa.client.internal.support.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/** Completes the application's futures on the callback executor. No step of a call runs there. Thread-safe. */
final class Callbacks implements AutoCloseable {
    /** The default executor, and the fallback if the application's rejects a task. It starts threads on demand. */
    private final ExecutorService ownThreads = new DaemonThreads("balsa-client").newPool();

    private final Executor executor;
    /** The completions that the I/O thread is collecting in {@link #inOneTask}, or null. */
    private volatile @Nullable Group group;

    private record Group(Thread collector, List<Runnable> completions) {}

    Callbacks(@Nullable Executor executor) {
        this.executor = executor == null ? ownThreads : executor;
    }

    /** Returns a future that receives a call's result on the executor. Cancelling it cancels the call. */
    <T> CompletableFuture<T> deliver(CompletableFuture<T> call) {
        CompletableFuture<T> delivered = new CompletableFuture<>();
        var unused = call.whenComplete((value, failure) -> execute(() -> {
            if (failure == null) {
                delivered.complete(value);
            } else {
                delivered.completeExceptionally(failure);
            }
        }));
        var unusedToo = delivered.whenComplete((value, failure) -> call.cancel(false));
        return delivered;
    }

    /**
     * Runs {@code endCalls}, delivers the results of those calls with a single thread switch, and runs
     * {@code afterCallbacks}. Only the I/O thread may call this method.
     */
    void inOneTask(Runnable endCalls, Runnable afterCallbacks) {
        List<Runnable> completions = new ArrayList<>();
        group = new Group(Thread.currentThread(), completions);
        try {
            endCalls.run();
        } finally {
            group = null;
            if (completions.isEmpty()) {
                afterCallbacks.run();
            } else {
                completions.add(afterCallbacks);
                execute(() -> completions.forEach(Runnable::run));
            }
        }
    }

    private void execute(Runnable completion) {
        Group open = group;
        if (open != null && open.collector() == Thread.currentThread()) {
            open.completions().add(completion);
        } else if (!accepts(executor, completion) && !accepts(ownThreads, completion)) {
            completion.run();
        }
    }

    private boolean accepts(Executor threads, Runnable completion) {
        if (ownThreads.isShutdown()) {
            return false; // The client is closed, so nothing would notice if the executor dropped the task.
        }
        try {
            threads.execute(completion);
            return true;
        } catch (RuntimeException rejected) {
            return false;
        }
    }

    @Override
    public void close() {
        ownThreads.shutdown();
    }
}
