package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.light.Application;
import io.balsa.benchmarks.light.Sample;
import io.balsa.benchmarks.light.Sample.Outcome;
import io.balsa.benchmarks.light.Sample.Series;
import io.balsa.benchmarks.report.Spread;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the reported figures from a trial's samples. */
record Analysis(Trial trial) {
    /** The recovery time if there was no recovery while the fault lasted. */
    static final double NEVER = Double.POSITIVE_INFINITY;

    static final double TOLERATED_FACTOR = 2;

    private static final int WINDOW_SECONDS = 2;
    private static final int STEPS_PER_SECOND = 10;
    private static final double DELAYED_MILLIS = 50;
    private static final double TOLERATED_STALENESS_MILLIS = 500;
    /** Several sampling periods. A cache that is stale this close to the end has not recovered. */
    private static final double END_SECONDS = 0.3;

    double healthyMedian(Series series) {
        return median(samples(series).filter(sample -> sample.seconds() < 0));
    }

    double faultMedian(Series series) {
        return median(duringFault(series));
    }

    /** Returns the median of the calls that started during the fault, and before any handover. */
    double medianBeforeHandover(Series series) {
        return median(duringFault(series).filter(sample -> sample.seconds() < trial.handoverSeconds()));
    }

    /** Returns the share of the calls during the fault that took longer than 50 ms. */
    double delayedPercent(Series series) {
        return duringFault(series)
                .mapToInt(sample -> sample.effectiveMillis() > DELAYED_MILLIS ? 100 : 0)
                .average()
                .orElse(Double.NaN);
    }

    /** Returns the 90th percentile of the last window. Unlike a median, it shows calls that still go to a slow server. */
    double finalP90(Series series) {
        double[] sorted = samples(series)
                .filter(sample -> sample.seconds() >= trial.seconds() - WINDOW_SECONDS)
                .mapToDouble(Sample::effectiveMillis)
                .sorted()
                .toArray();
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length * 9 / 10];
    }

    /** Returns the time from which every client's moving median stays within twice that client's healthy median. */
    double recoverySeconds(Series series) {
        return samples(series).collect(Collectors.groupingBy(Sample::client)).values().stream()
                .mapToDouble(this::clientRecoverySeconds)
                .max()
                .orElse(NEVER);
    }

    private double clientRecoverySeconds(List<Sample> calls) {
        double limit = TOLERATED_FACTOR * median(calls.stream().filter(call -> call.seconds() < 0));
        int lastStep = (trial.seconds() - WINDOW_SECONDS / 2) * STEPS_PER_SECOND;
        for (int step = lastStep; step >= 0; step--) {
            double centre = (double) step / STEPS_PER_SECOND;
            double median =
                    median(calls.stream().filter(call -> Math.abs(call.seconds() - centre) <= WINDOW_SECONDS / 2.0));
            boolean healthy = median <= limit && median < (double) Application.TIMEOUT.toMillis();
            if (!healthy) {
                return step == lastStep ? NEVER : (step + 1.0) / STEPS_PER_SECOND;
            }
        }
        return 0;
    }

    double maxStalenessMillis() {
        return duringFault(Series.CACHE).mapToDouble(Sample::millis).max().orElse(Double.NaN);
    }

    /** Returns the time from which all caches stay current. */
    double cacheRecoverySeconds() {
        double lastStale = duringFault(Series.CACHE)
                .filter(sample -> sample.millis() > TOLERATED_STALENESS_MILLIS)
                .mapToDouble(Sample::seconds)
                .max()
                .orElse(0);
        return lastStale > trial.seconds() - END_SECONDS ? NEVER : lastStale;
    }

    /** Counts the calls with this outcome, including those that started before the fault. */
    long calls(Outcome outcome) {
        return trial.samples().stream()
                .filter(sample -> sample.series() != Series.CACHE && sample.outcome() == outcome)
                .count();
    }

    /** Returns the median of each interval, by the interval's centre. */
    Map<Double, Double> timeline(Series series, double intervalSeconds) {
        return samples(series)
                .collect(Collectors.groupingBy(
                        sample -> (Math.floor(sample.seconds() / intervalSeconds) + 0.5) * intervalSeconds,
                        Collectors.collectingAndThen(Collectors.toList(), interval -> median(interval.stream()))));
    }

    private Stream<Sample> duringFault(Series series) {
        return samples(series).filter(sample -> sample.seconds() >= 0);
    }

    private Stream<Sample> samples(Series series) {
        return trial.samples().stream().filter(sample -> sample.series() == series);
    }

    private static double median(Stream<Sample> samples) {
        return Spread.of(samples.map(Sample::effectiveMillis).toList()).median();
    }
}
