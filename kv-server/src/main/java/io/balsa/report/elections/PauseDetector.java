package io.balsa.report.elections;

import io.balsa.node.Timeouts;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects process pauses caused by signals, the hypervisor, garbage collection or CPU starvation. A dedicated thread
 * wakes up once per tick and measures how late it is. This distinguishes a pause from a stalled disk, which blocks the
 * Raft thread but not this one.
 *
 * <p>While the server is idle and has had no recent pause, the thread wakes up less often. It may then measure a pause too short by up
 * to that longer period.
 */
public final class PauseDetector implements AutoCloseable {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(Timeouts.TICK_MILLIS);

    /** Half of the period in which Linux enforces a CPU limit, so that throttling cannot hide between two wake-ups. */
    private static final long IDLE_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Shorter delays are normal scheduling noise, and would push the significant pauses out of the history. */
    private static final long RECORDED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** Is called on the detector's thread each time it wakes up. */
    public interface Listener {
        /** Reports that the process was paused for {@code pauseNanos} of the last {@code intervalNanos}, usually 0. */
        void measured(long nowNanos, long pauseNanos, long intervalNanos);
    }

    private final PauseHistory pauses;
    private final Listener observer;
    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    /**
     * Creates a detector, which does nothing until {@link #start} is called.
     *
     * @param pauses the history in which pauses are recorded
     */
    public PauseDetector(PauseHistory pauses, Listener observer) {
        this.pauses = pauses;
        this.observer = observer;
    }

    public void start(BooleanSupplier isIdle) {
        thread = Thread.ofPlatform()
                .name("pause-watch")
                .daemon()
                .start(() -> run(isIdle, System::nanoTime, LockSupport::parkNanos));
    }

    /** Measures pauses on the calling thread until {@link #close}. */
    void run(BooleanSupplier isIdle, LongSupplier nanoClock, LongConsumer sleep) {
        long before = nanoClock.getAsLong();
        while (!closed) {
            boolean isCalm = isIdle.getAsBoolean() && pauses.longestSince(before - RECENT_NANOS) == 0;
            long period = isCalm ? IDLE_PERIOD_NANOS : PERIOD_NANOS;
            sleep.accept(period);
            long now = nanoClock.getAsLong();
            long pause = now - before - period;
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
