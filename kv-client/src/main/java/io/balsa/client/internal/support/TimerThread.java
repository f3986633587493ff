package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs tasks in real time on one thread, which starts with the first task. Thread-safe. */
public final class TimerThread implements Scheduler, AutoCloseable {
    private static final String NAME = "balsa-client-timer";
    private static final long PLACEHOLDER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, new DaemonThreads(NAME));

    private final SuspendAwareClock withSuspends;
    private volatile long placeholderDueNanos = System.nanoTime();

    public TimerThread() {
        this(SuspendAwareClock.SYSTEM);
    }

    public TimerThread(SuspendAwareClock withSuspends) {
        this.withSuspends = withSuspends;
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Returns whether {@code thread} is the timer thread of any client. */
    public static boolean isTimer(Thread thread) {
        return thread.getName().startsWith(NAME);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long nanoTimeWithSuspends() {
        return withSuspends.nanos();
    }

    @Override
    public Runnable arm(Duration delay, Runnable task) {
        try {
            keepAsleep(delay.toNanos());
            ScheduledFuture<?> armed = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> armed.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    /**
     * The executor wakes its thread for each task that becomes the first in its queue, as the timeout of each call would. So
     * an empty task stays ahead of those.
     */
    private void keepAsleep(long delayNanos) {
        long nowNanos = System.nanoTime();
        if (delayNanos > PLACEHOLDER_NANOS && nowNanos - placeholderDueNanos >= 0) {
            placeholderDueNanos = nowNanos + PLACEHOLDER_NANOS;
            var _ = executor.schedule(() -> {}, PLACEHOLDER_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** Replaces the thread if it died while the heap was full. */
    public void restartIfDead() {
        if (!executor.getQueue().isEmpty()) {
            executor.prestartCoreThread();
        }
    }

    /** Drops all future tasks. Does not interrupt the thread, which may be the one that is closing the client. */
    @Override
    public void close() {
        executor.shutdown();
    }
}
