package io.balsa.client.internal.cache;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs the deliveries to one cache's listeners on few threads. A thread takes one delivery after another. Any of them
 * may block, so one more thread is always starting while others are queued. Thread-safe.
 */
final class ListenerThreads implements Executor {
    /** The time that running threads get to empty the queue, before another one joins them. */
    private static final long HEAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Executor pool;
    private final Runnable awaitReadable;

    // Guarded by this.
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private boolean isStarting;

    /** {@code awaitReadable} blocks while the cache is being updated, as every listener that reads it would. */
    ListenerThreads(Executor pool, Runnable awaitReadable) {
        this.pool = pool;
        this.awaitReadable = awaitReadable;
    }

    @Override
    public synchronized void execute(Runnable delivery) {
        startThread(false);
        queued.add(delivery);
    }

    private void startThread(boolean isAdditional) {
        if (!isStarting) {
            pool.execute(() -> work(isAdditional));
            isStarting = true;
        }
    }

    private void work(boolean isAdditional) {
        try {
            awaitReadable.run();
            if (isAdditional) {
                LockSupport.parkNanos(HEAD_START_NANOS);
            }
        } finally {
            synchronized (this) {
                isStarting = false;
            }
        }
        for (Runnable delivery = next(); delivery != null; delivery = next()) {
            var _ = Thread.interrupted(); // One listener's interrupt must not reach the next.
            delivery.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        if (queued.size() > 1) {
            try {
                startThread(true);
            } catch (OutOfMemoryError noThread) {
                // This thread continues alone, and tries again before its next delivery.
            }
        }
        return queued.poll();
    }
}
