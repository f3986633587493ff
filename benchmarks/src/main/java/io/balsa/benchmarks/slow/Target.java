package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.light.Sample.Series;
import io.balsa.benchmarks.report.Spread;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** One of Balsa's goals under a fault, and whether a trial met it. */
record Target(String name, Verdict verdict) {
    private static final double RECOVERY_SECONDS = 5;
    /** With a higher healthy latency, the smallest fault might not double it, so a recovery would prove nothing. */
    private static final double HEALTHY_MILLIS_MAX = 25;

    enum Verdict {
        MET,
        MISSED,
        NOT_MEASURED
    }

    /** Checks a trial. The reference values are the medians of etcd's trials with the same fault in {@code all}. */
    static List<Target> check(Trial trial, List<Trial> all) {
        Analysis analysis = new Analysis(trial);
        Target puts = recovery("puts recover in 5 s", Series.PUT, analysis);
        Target gets = recovery("gets recover in 5 s", Series.GET, analysis);
        Target noTransfer = of("no transfer", trial.counts().transfers() == 0);
        return switch (trial.fault().scope) {
            case LEADER -> {
                Target locks = of("no 5 s lock lost", trial.counts().shortLocksLost() == 0);
                Target early = of(
                        "puts fast before the handover",
                        analysis.medianBeforeHandover(Series.PUT)
                                <= Analysis.TOLERATED_FACTOR * analysis.healthyMedian(Series.PUT));
                yield trial.fault() == Fault.LEADER_THROTTLED
                        ? List.of(puts, gets, locks)
                        : List.of(early, puts, gets, locks);
            }
            case FOLLOWER ->
                List.of(puts, gets, of("caches current in 5 s", analysis.cacheRecoverySeconds() <= RECOVERY_SECONDS));
            case ALL ->
                List.of(
                        compareWithEtcd(
                                "puts no slower than etcd's", run -> run.faultMedian(Series.PUT), 1, trial, all),
                        compareWithEtcd(
                                "gets no slower than etcd's", run -> run.faultMedian(Series.GET), 1, trial, all),
                        of("no 15 s lock lost", trial.counts().longLocksLost() == 0),
                        noTransfer);
            case RANDOM ->
                List.of(
                        compareWithEtcd(
                                "a third of etcd's delayed puts",
                                run -> run.delayedPercent(Series.PUT),
                                1.0 / 3,
                                trial,
                                all),
                        noTransfer);
            case NONE -> List.of(noTransfer);
        };
    }

    private static Target recovery(String name, Series series, Analysis analysis) {
        boolean met = analysis.recoverySeconds(series) <= RECOVERY_SECONDS;
        return met && analysis.healthyMedian(series) > HEALTHY_MILLIS_MAX
                ? new Target(name, Verdict.NOT_MEASURED)
                : of(name, met);
    }

    private static Target compareWithEtcd(
            String name, ToDoubleFunction<Analysis> figure, double ratioMax, Trial trial, List<Trial> all) {
        List<Double> etcd = all.stream()
                .filter(other -> other.system().equals("etcd") && other.fault() == trial.fault())
                .map(other -> figure.applyAsDouble(new Analysis(other)))
                .toList();
        if (etcd.isEmpty()) {
            return new Target(name, Verdict.NOT_MEASURED);
        }
        return of(
                name,
                trial.system().equals("etcd")
                        ? ratioMax >= 1
                        : figure.applyAsDouble(new Analysis(trial))
                                <= ratioMax * Spread.of(etcd).median());
    }

    private static Target of(String name, boolean met) {
        return new Target(name, met ? Verdict.MET : Verdict.MISSED);
    }
}
