package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs tasks in real time on one thread, which starts with the first task. Thread-safe. */
public final class TimerThread implements Scheduler, AutoCloseable {
    private static final String NAME = "balsa-client-timer";

    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, new DaemonThreads(NAME));

    private final SuspendAwareClock withSuspends;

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
            ScheduledFuture<?> armed = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> armed.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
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
