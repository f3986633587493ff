package io.balsa.spring.internal.job;

import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

/** Executes one run on the application's scheduler, so that its threads, error handler and decorators apply. */
final class Handoff implements SchedulingAwareRunnable {
    private static final long POLL_MILLIS = 100;

    private final Runnable task;
    private final Runnable body;
    private final AtomicBoolean taken = new AtomicBoolean();
    private final CountDownLatch done = new CountDownLatch(1);

    /**
     * Creates a handoff.
     *
     * @param task Spring's task, which provides the name and the scheduler's qualifier
     * @param body the code to execute, at most once
     */
    Handoff(Runnable task, Runnable body) {
        this.task = task;
        this.body = body;
    }

    /**
     * Executes the body and waits for it. A stopping application's scheduler rejects tasks, or is busy with the job
     * that delays the shutdown, so the calling thread then executes the body.
     *
     * @param obsolete whether the body no longer needs to start
     */
    void execute(TaskScheduler scheduler, BooleanSupplier stopping, BooleanSupplier obsolete) {
        try {
            if (!stopping.getAsBoolean() && submit(scheduler)) {
                while (!await() && !stopping.getAsBoolean()) {
                    if (obsolete.getAsBoolean()) {
                        return;
                    }
                }
            }
            run();
        } finally {
            if (!taken.compareAndSet(false, true)) {
                while (!await()) {
                    // The body is still running.
                }
            }
        }
    }

    private boolean submit(TaskScheduler scheduler) {
        try {
            var _ = scheduler.schedule(this, Instant.EPOCH);
            return true;
        } catch (RejectedExecutionException shutDown) {
            return false;
        }
    }

    private boolean await() {
        try {
            return done.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException | OutOfMemoryError ignored) {
            return done.getCount() == 0;
        }
    }

    @Override
    public void run() {
        if (taken.compareAndSet(false, true)) {
            try {
                body.run();
            } finally {
                done.countDown();
            }
        }
    }

    @Override
    public @Nullable String getQualifier() {
        return task instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
    }

    @Override
    public String toString() {
        return task.toString();
    }
}
