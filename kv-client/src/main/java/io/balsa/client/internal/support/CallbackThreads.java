package io.balsa.client.internal.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Runs callbacks that may block, so that none delays another. A few run on platform threads, which work even while the
 * application occupies all carrier threads. A burst beyond those gets virtual threads. Thread-safe.
 */
public final class CallbackThreads implements Executor {
    private static final int PLATFORM_THREADS_MAX = 32;

    private final Executor platformThreads;
    private final DaemonThreads virtualThreads = new DaemonThreads("balsa-client-callback");
    private final Semaphore vacancies = new Semaphore(PLATFORM_THREADS_MAX);
    /** Any thread takes any callback, so none depends on a virtual thread that cannot run. */
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** {@code platformThreads} must start a thread whenever none is idle. */
    public CallbackThreads(Executor platformThreads) {
        this.platformThreads = platformThreads;
    }

    @Override
    public void execute(Runnable callback) {
        queue.add(callback);
        boolean isVacant = vacancies.tryAcquire();
        try {
            if (isVacant) {
                platformThreads.execute(this::runOnPlatformThread);
            } else {
                virtualThreads.startVirtual(this::runQueued);
            }
        } catch (RuntimeException | Error noThread) {
            vacancies.release(isVacant ? 1 : 0);
            if (queue.remove(callback)) {
                throw noThread;
            }
        }
    }

    private void runOnPlatformThread() {
        try {
            runQueued();
        } finally {
            vacancies.release();
        }
    }

    private void runQueued() {
        for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
            next.run();
            var _ = Thread.interrupted(); // The flag must not reach the next callback.
        }
    }
}
