package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs logging calls in order on another thread, for callers that renew leases or stop leaders. The application's log
 * can block, for example on a full pipe. A caller waits briefly while the log keeps up, so that its line precedes an exit.
 * Thread-safe.
 */
public final class BackgroundLog {
    private static final Logger LOG = Logger.getLogger(LoggerNames.CLIENT);
    private static final int CAPACITY = 256;
    private static final Duration WRITE_WAIT = Duration.ofMillis(100);
    private static final Duration FLUSH_WAIT = Duration.ofSeconds(2);

    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    /** Its thread exits as soon as it is idle, so nothing needs closing. */
    private final Executor writer = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), BackgroundLog::newThread);

    private volatile CompletableFuture<?> lastLine = CompletableFuture.completedFuture(null);

    /** Keeps no factory, because a static log would then retain an application's class loader. */
    private static Thread newThread(Runnable task) {
        return new DaemonThreads("balsa-client-log").newThread(task);
    }

    /** Queues a warning for the client's logger. */
    public void warn(String text, @Nullable Throwable cause) {
        write(LOG, Level.WARNING, text, cause);
    }

    /** Queues a line that has the time of this call. */
    public void write(Logger logger, Level level, String text, @Nullable Throwable cause) {
        LogRecord line = new LogRecord(level, text);
        line.setLoggerName(logger.getName());
        line.setSourceClassName(logger.getName());
        line.setThrown(cause);
        write(() -> logger.log(line));
    }

    /** Queues a logging call, which runs under the caller's thread name. Drops and counts it if too many are queued. */
    public void write(Runnable line) {
        int earlier = pending.get();
        if (earlier >= CAPACITY) {
            dropped.incrementAndGet();
            return;
        }
        String caller = Thread.currentThread().getName();
        pending.incrementAndGet();
        try {
            lastLine = CompletableFuture.runAsync(() -> run(line, caller), writer);
        } catch (OutOfMemoryError full) {
            pending.decrementAndGet();
            dropped.incrementAndGet();
            return;
        }
        if (earlier <= 0) {
            var _ = new TimeLimit(WRITE_WAIT).awaitUninterruptibly(lastLine);
        }
    }

    /** Waits up to two seconds for the queued lines, which an exit would lose. */
    public void flush() {
        var _ = new TimeLimit(FLUSH_WAIT).awaitUninterruptibly(lastLine);
    }

    private void run(Runnable line, String caller) {
        try {
            Thread.currentThread().setName(caller);
            line.run();
            if (pending.get() <= 1 && dropped.get() > 0) {
                LOG.warning(
                        "dropped " + dropped.getAndSet(0) + " log lines, because the log did not accept them in time");
            }
        } catch (RuntimeException | Error failed) {
            dropped.incrementAndGet();
        } finally {
            pending.decrementAndGet();
        }
    }
}
