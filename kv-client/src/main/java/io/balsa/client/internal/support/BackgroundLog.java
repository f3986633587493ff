package io.balsa.client.internal.support;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs logging calls in order on another thread, for callers that renew leases or stop leaders. The application's log
 * can block, for example on a full pipe. A caller waits briefly while the log keeps up, so that its line precedes an exit.
 * Thread-safe.
 */
public final class BackgroundLog {
    private static final Logger LOG = Logger.getLogger("io.balsa.client.BalsaClient");
    private static final int CAPACITY = 256;
    private static final long WAIT_MILLIS = 100;

    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    /** Its thread exits as soon as it is idle, so nothing needs closing. */
    private final Executor writer = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), BackgroundLog::newThread);

    /** Keeps no factory, because a static log would then retain an application's class loader. */
    private static Thread newThread(Runnable task) {
        return new DaemonThreads("balsa-client-log").newThread(task);
    }

    /** Queues a warning for the client's logger. */
    public void warn(String text, @Nullable Throwable cause) {
        write(() -> LOG.logp(Level.WARNING, LOG.getName(), null, text, cause));
    }

    /** Queues a logging call, or drops and counts it if too many are queued. */
    public void write(Runnable line) {
        int earlier = pending.get();
        if (earlier >= CAPACITY) {
            dropped.incrementAndGet();
            return;
        }
        CountDownLatch written = new CountDownLatch(1);
        pending.incrementAndGet();
        try {
            writer.execute(() -> run(line, written));
        } catch (OutOfMemoryError full) {
            pending.decrementAndGet();
            dropped.incrementAndGet();
            return;
        }
        try {
            boolean unused = written.await(earlier <= 0 ? WAIT_MILLIS : 0, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(Runnable line, CountDownLatch written) {
        try {
            line.run();
            if (pending.get() <= 1 && dropped.get() > 0) {
                LOG.warning(
                        "dropped " + dropped.getAndSet(0) + " log lines, because the log did not accept them in time");
            }
        } catch (RuntimeException | Error failed) {
            dropped.incrementAndGet();
        } finally {
            pending.decrementAndGet();
            written.countDown();
        }
    }
}
