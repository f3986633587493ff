package io.balsa.report.health;

import java.util.ArrayDeque;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/** Measures a server's {@link Speed} over its last few periods with samples. It reads no clock. Thread-safe. */
public final class SpeedMeter {
    public static final long PERIOD_MILLIS = 400;

    private static final int PERIODS = 4;
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS);

    /** An idle server flushes nothing, and must not be called slow forever. */
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Series flushes = new Series();
    private final Series pauses = new Series();

    public void flushed(long nowNanos, long nanos) {
        flushes.add(nowNanos, nanos, 1);
    }

    /** Records that the process was paused for {@code pauseNanos}, possibly 0, of the last {@code intervalNanos}. */
    public void paused(long nowNanos, long pauseNanos, long intervalNanos) {
        pauses.add(nowNanos, pauseNanos, intervalNanos);
    }

    public Speed speed(long nowNanos) {
        LongSummaryStatistics flush = flushes.millis(nowNanos);
        LongSummaryStatistics pause = pauses.millis(nowNanos);
        return new Speed(
                Math.round(flush.getAverage()),
                Math.round(pause.getAverage()),
                Math.max(sustained(flush), sustained(pause)));
    }

    private static long sustained(LongSummaryStatistics periods) {
        return periods.getCount() < PERIODS ? 0 : periods.getMin();
    }

    private record Period(long startNanos, long meanMillis) {}

    private static final class Series {
        private final ArrayDeque<Period> completed = new ArrayDeque<>();
        private long startNanos;
        private double sum;
        private long weights;

        synchronized void add(long nowNanos, long nanos, long weight) {
            completePeriod(nowNanos);
            if (weights == 0) {
                startNanos = nowNanos;
            }
            sum += (double) nanos * (double) weight;
            weights += weight;
        }

        synchronized LongSummaryStatistics millis(long nowNanos) {
            completePeriod(nowNanos);
            LongSummaryStatistics means = new LongSummaryStatistics();
            for (Period period : completed) {
                if (nowNanos - period.startNanos() < AGE_NANOS_MAX) {
                    means.accept(period.meanMillis());
                }
            }
            return means;
        }

        private void completePeriod(long nowNanos) {
            if (weights > 0 && nowNanos - startNanos >= PERIOD_NANOS) {
                completed.add(new Period(startNanos, Math.round(sum / (double) weights / 1e6)));
                if (completed.size() > PERIODS) {
                    completed.remove();
                }
                sum = 0;
                weights = 0;
            }
        }
    }
}
