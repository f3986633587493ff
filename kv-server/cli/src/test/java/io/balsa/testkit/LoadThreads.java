package io.balsa.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The threads of a test's load. Each one works until {@link #isStopped}, and the first failure is kept for the test. */
public final class LoadThreads implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean stopped;

    /** Starts {@code count} threads, and passes each its number. */
    public void start(String name, int count, IntConsumer work) {
        for (int i = 0; i < count; i++) {
            int number = i;
            Thread thread = new Thread(() -> work.accept(number), name + "-" + i);
            thread.setUncaughtExceptionHandler((failed, cause) -> failure.compareAndSet(null, cause));
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    public boolean isStopped() {
        return stopped;
    }

    /** Throws if a thread has failed. */
    public void rethrow() {
        Throwable cause = failure.get();
        if (cause != null) {
            throw new AssertionError("the load failed: " + cause, cause);
        }
    }

    /** Stops the threads, waits for their requests in flight, and throws if one has failed. */
    public void stop() {
        close();
        rethrow();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
