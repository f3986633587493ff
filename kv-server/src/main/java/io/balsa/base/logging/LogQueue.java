package io.balsa.base.logging;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order on a background thread, so that a hung reader or disk blocks no caller. It drops and counts
 * the lines that do not fit. It needs only Logback's core, which an embedded node has too. Thread-safe.
 */
public final class LogQueue {
    static final int CAPACITY = 8_192;
    /** The part of the capacity that only errors may use, so that the cause of a halt still fits. */
    static final int RESERVED = 256;

    /** A log that accepts no line for this long counts as unread. */
    private static final long STALL_MILLIS = 2_000;

    private static final long FLUSH_MILLIS_MAX = 5_000;
    /** After this much of the last flush, the lines ahead of an error are skipped. */
    private static final long SKIP_AFTER_MILLIS = 2_000;

    /** The queue of the server log, which all servers of a process share. */
    public static final LogQueue SERVER = new LogQueue(
            count -> ServerLog.LOG.warn("dropped {} log lines, because the log did not accept them in time", count));

    private final LongConsumer reportDrops;

    // Guarded by this.
    private @Nullable AsyncAppenderBase<Runnable> appender;
    private long accepted;
    private long finished;
    private long dropped;
    private long unreported;
    private boolean isExiting;
    private long skipFromNanos;
    /** The value of {@link #accepted} after the latest error. */
    private long latestError;

    private volatile @Nullable Thread writer;
    private volatile boolean isWriting;

    /**
     * Creates a queue, whose thread starts with the first line.
     *
     * @param reportDrops receives the number of dropped lines when the log has caught up, on the background thread
     */
    public LogQueue(LongConsumer reportDrops) {
        this.reportDrops = reportDrops;
    }

    /** Queues the action that writes a line, or drops it. Never waits for the log. */
    public synchronized void add(Runnable line, boolean isError) {
        Thread last = writer;
        if (last != null && !last.isAlive()) { // An OutOfMemoryError can end it.
            drop(accepted - finished);
            finished = accepted;
            stop();
        }
        if (accepted - finished >= (isError ? CAPACITY : CAPACITY - RESERVED)) {
            drop(1);
            return;
        }
        if (appender == null) {
            appender = start();
        }
        appender.doAppend(isError ? line : () -> writeUnlessLate(line));
        accepted++;
        latestError = isError ? accepted : latestError;
    }

    /** Queues a line, and waits up to {@code millis} for it to be written, unless the log is already behind. */
    public synchronized void addAndWait(Runnable line, long millis) {
        boolean wasIdle = finished == accepted;
        add(line, false);
        if (wasIdle) {
            await(millis);
        }
    }

    private void writeUnlessLate(Runnable line) {
        synchronized (this) {
            if (isExiting && finished < latestError && System.nanoTime() - skipFromNanos >= 0) {
                unreported++; // Not counted in dropped(), which tells a halting caller whether its error was lost.
                return;
            }
        }
        line.run();
    }

    private void drop(long lines) {
        dropped += lines;
        unreported += lines;
    }

    private AsyncAppenderBase<Runnable> start() {
        AsyncAppenderBase<Runnable> started = new AsyncAppenderBase<>();
        started.setContext(new ContextBase());
        started.setName("balsa-log");
        started.setQueueSize(CAPACITY);
        started.setNeverBlock(true);
        started.addAppender(new Output());
        started.start();
        return started;
    }

    /** Waits for the queued lines while the log keeps accepting them, but at most 5 s. Returns whether all are written. */
    @CanIgnoreReturnValue
    public synchronized boolean flush() {
        await(FLUSH_MILLIS_MAX);
        return finished == accepted;
    }

    /** Like {@link #flush}, but skips a long backlog ahead of an error, so that a slow log gets the cause of a halt. */
    @CanIgnoreReturnValue
    public synchronized boolean flushBeforeExit() {
        if (!isExiting) { // The first caller ends the process, so later ones must not postpone the skipping.
            isExiting = true;
            skipFromNanos = System.nanoTime() + SKIP_AFTER_MILLIS * 1_000_000;
        }
        return flush();
    }

    private synchronized void await(long millisMax) {
        boolean isInterrupted = false;
        long start = System.nanoTime();
        long limitMillis = Math.min(STALL_MILLIS, millisMax);
        for (long elapsedMillis = 0; finished < accepted && elapsedMillis < limitMillis; ) {
            long before = finished;
            try {
                wait(limitMillis - elapsedMillis);
            } catch (InterruptedException later) {
                isInterrupted = true;
            }
            elapsedMillis = (System.nanoTime() - start) / 1_000_000;
            if (finished > before) {
                limitMillis = Math.min(elapsedMillis + STALL_MILLIS, millisMax);
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Flushes, and ends the background thread unless the log hangs. The next line starts another thread. */
    public synchronized void release() {
        if (flush()) {
            stop();
        }
    }

    private void stop() {
        if (appender != null) {
            appender.stop();
        }
        appender = null;
        writer = null;
    }

    /** Returns the number of lines that were dropped, or whose action failed. */
    public synchronized long dropped() {
        return dropped;
    }

    /** Returns whether a line is being written. Right after a flush, this means that the log hangs. */
    public boolean isWriting() {
        return isWriting;
    }

    private synchronized long takeUnreportedIfLast() {
        long count = finished + 1 == accepted ? unreported : 0;
        unreported -= count;
        return count;
    }

    private synchronized void finish(boolean isWritten) {
        finished++;
        dropped += isWritten ? 0 : 1;
        notifyAll();
    }

    private final class Output extends UnsynchronizedAppenderBase<Runnable> {
        Output() {
            start();
        }

        @Override
        protected void append(Runnable line) {
            writer = Thread.currentThread();
            isWriting = true;
            boolean isWritten = false;
            try {
                line.run();
                isWritten = true;
                long count = takeUnreportedIfLast();
                if (count > 0) {
                    reportDrops.accept(count);
                }
            } catch (RuntimeException | Error failed) {
                // There is no other log to report it to.
            }
            isWriting = false;
            finish(isWritten);
        }
    }
}
