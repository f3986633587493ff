package io.balsa.client.internal.support;

import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Checks all deadlines of a client on a dedicated thread, once per tick of 100 ms. Timers and callbacks normally
 * enforce them, but an {@link Error} can silently drop a timer or callback. The supervisor inspects the state of each
 * task directly, so it still works then.
 *
 * <p>It survives any {@link Throwable} and never runs application code. Thread-safe.
 */
public final class Supervisor implements AutoCloseable {
    public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Logger LOG = Logger.getLogger(LoggerNames.CLIENT);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * How many ticks the supervisor skips repairing tasks after it has run out of memory. Retrying at once would be
     * costly, because each failed allocation causes a full garbage collection.
     */
    private static final int TICKS_AFTER_OUT_OF_MEMORY = 3;

    /** Supervised work with a deadline. Both methods run on the supervisor's thread, and must not block. */
    public abstract static class Task {
        /** The position in {@link #tasks}, or -1. Guarded by the supervisor. */
        private int index = -1;

        /** Performs urgent work on every tick, even when the heap is full. Must not allocate. */
        protected void enforce(long nowNanos) {}

        /** Restarts overdue work. If it throws, it is called again later. */
        protected abstract void repair(long nowNanos);
    }

    private final Scheduler clock;
    private final Executor threads;
    private final Thread thread;
    private volatile boolean closed;
    private volatile @Nullable Throwable unlogged;

    // Guarded by this. An array, because iterating over a collection allocates.
    private @Nullable Task[] tasks = new Task[16];
    private int size;

    // Confined to the supervisor's thread.
    private int ticksToSkip;
    private int resumeAt = Integer.MAX_VALUE;
    private long logAtNanos;

    /** Starts the supervisor, which hands work that may block to {@code threads}. */
    public Supervisor(Scheduler clock, Executor threads) {
        this.clock = clock;
        this.threads = threads;
        this.logAtNanos = clock.nanoTimeWithSuspends();
        this.thread = new DaemonThreads("balsa-client-supervisor").newThread(this::run);
        thread.start();
    }

    /** Returns the current time on the clock that is passed to tasks. */
    public long nowNanos() {
        return clock.nanoTimeWithSuspends();
    }

    public Scheduler clock() {
        return clock;
    }

    /** Runs work that may block on another thread. */
    public void execute(Runnable work) {
        threads.execute(work);
    }

    public synchronized void add(Task task) {
        if (size == tasks.length) {
            tasks = Arrays.copyOf(tasks, 2 * size);
        }
        task.index = size;
        tasks[size++] = task;
    }

    /** Removes a task if it is present. Does not allocate. */
    public synchronized void remove(Task task) {
        Task last = task.index < 0 ? null : tasks[size - 1];
        if (last != null) {
            tasks[task.index] = last;
            last.index = task.index;
            tasks[--size] = null;
            task.index = -1;
        }
    }

    /** Records an internal failure without allocating. The supervisor logs at most one failure per minute. */
    public void report(Throwable failure) {
        unlogged = failure;
    }

    private void run() {
        while (!closed) {
            try {
                LockSupport.parkNanos(TICK_NANOS);
                var _ = Thread.interrupted(); // A set flag would make every park return immediately.
                long nowNanos = clock.nanoTimeWithSuspends();
                enforceAll(nowNanos);
                if (ticksToSkip > 0) {
                    ticksToSkip--;
                } else {
                    repairAll(nowNanos);
                    log(nowNanos);
                }
            } catch (Throwable failure) {
                ticksToSkip = TICKS_AFTER_OUT_OF_MEMORY;
                report(failure);
            }
        }
    }

    /** Calls {@link Task#enforce} on all tasks. It iterates backward, so that a concurrent removal cannot skip one. */
    private void enforceAll(long nowNanos) {
        for (int i = size() - 1; i >= 0; i--) {
            Task task = taskAt(i);
            try {
                if (task != null) {
                    task.enforce(nowNanos);
                }
            } catch (Throwable failure) {
                report(failure);
            }
        }
    }

    /**
     * Calls {@link Task#repair} on all tasks. If memory runs out, the next pass resumes after the failing task, so that
     * it cannot starve the others.
     */
    private void repairAll(long nowNanos) {
        for (int i = Math.min(resumeAt, size()) - 1; i >= 0; i--) {
            Task task = taskAt(i);
            try {
                if (task != null) {
                    task.repair(nowNanos);
                }
            } catch (OutOfMemoryError full) {
                resumeAt = i;
                throw full;
            } catch (Throwable failure) {
                report(failure);
            }
        }
        resumeAt = Integer.MAX_VALUE;
    }

    private void log(long nowNanos) {
        Throwable failure = unlogged;
        if (failure != null && nowNanos - logAtNanos >= 0 && !closed) {
            threads.execute(() -> LOG.log(Level.WARNING, "the client is recovering from an internal error", failure));
            unlogged = null;
            logAtNanos = nowNanos + LOG_INTERVAL_NANOS;
        }
    }

    private synchronized int size() {
        return size;
    }

    private synchronized @Nullable Task taskAt(int index) {
        return tasks[index];
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
