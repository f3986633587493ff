package io.balsa.benchmarks.load;

import org.HdrHistogram.Histogram;

/**
 * Latency percentiles in milliseconds, or NaN if nothing was recorded. The raw ones are as recorded; the others are
 * corrected for coordinated omission.
 */
public record Latencies(double p50, double p99, double p999, double max, double rawP50, double rawP99, double rawP999) {
    private static final double NANOS_PER_MILLI = 1e6;

    /**
     * Computes the percentiles of a closed loop.
     *
     * @param paceNanos the average interval between one client's operations, used for the correction
     */
    static Latencies ofClosedLoop(Histogram recorded, long paceNanos) {
        return of(recorded, paceNanos > 0 ? recorded.copyCorrectedForCoordinatedOmission(paceNanos) : recorded);
    }

    /** Computes the percentiles of an open loop. They need no correction, being measured from the scheduled times. */
    static Latencies ofOpenLoop(Histogram recorded) {
        return of(recorded, recorded);
    }

    private static Latencies of(Histogram recorded, Histogram corrected) {
        return new Latencies(
                millis(corrected, 50),
                millis(corrected, 99),
                millis(corrected, 99.9),
                millis(corrected, 100),
                millis(recorded, 50),
                millis(recorded, 99),
                millis(recorded, 99.9));
    }

    private static double millis(Histogram histogram, double percentile) {
        return histogram.getTotalCount() == 0
                ? Double.NaN
                : histogram.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
    }
}
