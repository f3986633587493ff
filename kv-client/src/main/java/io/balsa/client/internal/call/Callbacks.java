package io.balsa.client.internal.call;

import io.balsa.client.internal.support.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Completes the application's futures on the callback executor. No step of a call runs there. Thread-safe. */
public final class Callbacks implements AutoCloseable {
    /** The default executor, and the fallback if the application's rejects a task. It starts threads on demand. */
    private final ExecutorService ownThreads = new DaemonThreads("balsa-client").newPool();

    /** The only thread that calls the application's executor, which may block or run the task itself. */
    private final ThreadPoolExecutor submitter = new ThreadPoolExecutor(
            0, 1, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("balsa-client-callbacks"));

    private final @Nullable Executor executor;

    /** The completions that the I/O thread is collecting in {@link #inOneTask}, or null. */
    private volatile @Nullable Group group;

    private record Group(Thread collector, List<Completion> completions) {}

    public Callbacks(@Nullable Executor executor) {
        this.executor = executor;
    }

    /** Passes a call's result to {@code delivered} on the executor. Cancelling that future cancels the call. */
    <T> void deliver(CompletableFuture<T> call, CompletableFuture<T> delivered) {
        Completion completion = new Completion(() -> {
            var _ = call.handle((value, failure) ->
                    failure == null ? delivered.complete(value) : delivered.completeExceptionally(failure));
        });
        var _ = call.whenComplete((value, failure) -> schedule(completion));
        var unusedToo = delivered.whenComplete((value, failure) -> {
            completion.action = null;
            call.cancel(false);
        });
    }

    /**
     * Runs {@code endCalls}, delivers the results of those calls in a single task, and runs {@code afterCallbacks}
     * unless that task is dropped. Only the main I/O thread may call this method.
     */
    void inOneTask(Runnable endCalls, Runnable afterCallbacks) {
        List<Completion> completions = new ArrayList<>();
        group = new Group(Thread.currentThread(), completions);
        try {
            endCalls.run();
        } finally {
            group = null;
            if (completions.isEmpty()) {
                afterCallbacks.run();
            } else {
                new Delivery(completions, afterCallbacks).start();
            }
        }
    }

    private void schedule(Completion completion) {
        Group open = group;
        if (open != null && open.collector() == Thread.currentThread()) {
            open.completions().add(completion);
        } else if (!completion.isObsolete()) {
            new Delivery(List.of(completion), () -> {}).start();
        }
    }

    /** Drops the queued tasks whose futures are already complete. They accumulate while the executor blocks. */
    void dropObsolete() {
        submitter.getQueue().removeIf(task -> task instanceof Delivery delivery && delivery.isObsolete());
    }

    private boolean accepts(Executor threads, Runnable task) {
        if (ownThreads.isShutdown()) {
            return false; // The client is closed, so nothing would notice if the executor dropped the task.
        }
        try {
            threads.execute(task);
            return true;
        } catch (RuntimeException rejected) {
            return false;
        }
    }

    /** Does not interrupt the threads: one may be running the callback that is closing the client. */
    @Override
    public void close() {
        ownThreads.shutdown();
        submitter.shutdown();
    }

    /** Completes one future. */
    private static final class Completion {
        /** Null once the future is complete, so that a task in the queue of a stuck executor retains no result. */
        private volatile @Nullable Runnable action;

        Completion(Runnable action) {
            this.action = action;
        }

        boolean isObsolete() {
            return action == null;
        }

        void run() {
            Runnable pending = action;
            if (pending != null) {
                pending.run();
            }
        }
    }

    /** The completions of one task. Running it submits that task. */
    private final class Delivery implements Runnable {
        private final List<Completion> completions;
        private final Runnable afterCallbacks;

        Delivery(List<Completion> completions, Runnable afterCallbacks) {
            this.completions = completions;
            this.afterCallbacks = afterCallbacks;
        }

        void start() {
            if (executor == null || !accepts(submitter, this)) {
                useOwnThreads();
            }
        }

        @Override
        public void run() {
            if (executor == null || !accepts(executor, this::complete)) {
                useOwnThreads();
            }
        }

        private void useOwnThreads() {
            if (!accepts(ownThreads, this::complete)) {
                complete();
            }
        }

        private void complete() {
            completions.forEach(Completion::run);
            afterCallbacks.run();
        }

        boolean isObsolete() {
            return completions.stream().allMatch(Completion::isObsolete);
        }
    }
}
