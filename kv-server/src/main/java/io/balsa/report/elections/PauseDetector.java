package io.balsa.report.elections;

import io.balsa.node.Timeouts;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects process pauses caused by signals, the hypervisor, garbage collection or CPU starvation. A dedicated thread
 * wakes up once per tick and measures how late it is. This distinguishes a pause from a stalled disk, which blocks the
 * Raft thread but not this one.
 */
public final class PauseDetector implements AutoCloseable {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(Timeouts.TICK_MILLIS);

    /** Shorter delays are normal scheduling noise, and would push the significant pauses out of the history. */
    private static final long RECORDED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** Is called on the detector's thread each time it wakes up. */
    public interface Listener {
        /** Reports that the process was paused for {@code pauseNanos} of the last {@code intervalNanos}, usually 0. */
        void measured(long nowNanos, long pauseNanos, long intervalNanos);
    }

    private final PauseHistory pauses;
    private final Listener observer;
    private final Thread thread = new Thread(this::run, "pause-watch");
    private volatile boolean closed;

    /**
     * Creates a detector, which does nothing until {@link #start} is called.
     *
     * @param pauses the history in which pauses are recorded
     */
    public PauseDetector(PauseHistory pauses, Listener observer) {
        this.pauses = pauses;
        this.observer = observer;
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        long before = System.nanoTime();
        while (!closed) {
            LockSupport.parkNanos(PERIOD_NANOS);
            long now = System.nanoTime();
            long pause = now - before - PERIOD_NANOS;
            if (pause >= RECORDED_NANOS_MIN) {
                pauses.add(now, pause);
            }
            observer.measured(now, pause >= RECORDED_NANOS_MIN ? pause : 0, now - before);
            before = now;
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
