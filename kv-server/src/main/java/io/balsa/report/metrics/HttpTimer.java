package io.balsa.report.metrics;

import io.micrometer.core.instrument.Timer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntFunction;

/** Records the latency of one HTTP route, by response status. Thread-safe; recording does not allocate. */
public final class HttpTimer {
    private static final int STATUS_MIN = 100;
    private static final int STATUS_MAX = 599;

    private final IntFunction<Timer> timers;
    private final AtomicReferenceArray<Timer> byStatus = new AtomicReferenceArray<>(STATUS_MAX - STATUS_MIN + 1);

    HttpTimer(IntFunction<Timer> timers) {
        this.timers = timers;
    }

    public void record(int status, long nanos) {
        int at = Math.clamp(status, STATUS_MIN, STATUS_MAX) - STATUS_MIN;
        Timer timer = byStatus.get(at);
        if (timer == null) {
            timer = timers.apply(at + STATUS_MIN); // A race is harmless: the registry returns the same timer.
            byStatus.set(at, timer);
        }
        timer.record(nanos, java.util.concurrent.TimeUnit.NANOSECONDS);
    }
}
