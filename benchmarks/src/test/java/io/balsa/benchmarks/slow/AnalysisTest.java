package io.balsa.benchmarks.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.light.Sample;
import io.balsa.benchmarks.light.Sample.Outcome;
import io.balsa.benchmarks.light.Sample.Series;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnalysisTest {
    private static final Counts NOTHING = new Counts(0, 0, 0, 0);

    @Test
    void recoveryIsTheEndOfTheSlowPeriod() {
        Analysis analysis = analysis(samples(Series.PUT, 0, slowBetween(0, 6)));
        assertThat(analysis.healthyMedian(Series.PUT)).isEqualTo(2);
        assertThat(analysis.faultMedian(Series.PUT)).isEqualTo(800);
        assertThat(analysis.finalP90(Series.PUT)).isEqualTo(2);
        assertThat(analysis.recoverySeconds(Series.PUT)).isBetween(6.0, 6.1);
    }

    @Test
    void twiceTheHealthyLatencyIsTheLimit() {
        assertThat(recovery(time -> time < 0 ? 2 : 4)).isZero();
        assertThat(recovery(time -> time < 0 ? 2 : 4.1)).isInfinite();
    }

    @Test
    void relapseDelaysRecoveryButOutliersDoNot() {
        assertThat(recovery(slowBetween(6, 8))).isBetween(8.0, 8.1);
        assertThat(recovery(slowBetween(6, 6.3))).isZero();
    }

    @Test
    void healthyClientsDoNotHideOneThatIsSlow() {
        Analysis analysis = analysis(Stream.of(0, 1, 2)
                .flatMap(client -> samples(Series.PUT, client, slowBetween(0, client == 1 ? 10 : 0))));
        assertThat(analysis.faultMedian(Series.PUT)).isEqualTo(2);
        assertThat(analysis.finalP90(Series.PUT)).isEqualTo(800);
        assertThat(analysis.recoverySeconds(Series.PUT)).isInfinite();
    }

    @Test
    void fastFailuresAndMissingCallsAreNoRecovery() {
        Analysis failing = analysis(samples(Series.PUT, 0, time -> 2)
                .map(call -> new Sample(Series.PUT, 0, call.seconds(), 1, Outcome.UNKNOWN)));
        assertThat(failing.recoverySeconds(Series.PUT)).isInfinite();
        assertThat(failing.calls(Outcome.UNKNOWN)).isEqualTo(130);
        assertThat(failing.calls(Outcome.FAILED)).isZero();
        assertThat(failing.recoverySeconds(Series.GET)).isInfinite();
    }

    @Test
    void cachesAreCurrentAfterTheLastStaleSample() {
        Analysis analysis = analysis(samples(Series.CACHE, 0, slowBetween(1, 3)));
        assertThat(analysis.maxStalenessMillis()).isEqualTo(800);
        assertThat(analysis.cacheRecoverySeconds()).isBetween(2.9, 3.0);
        assertThat(analysis(samples(Series.CACHE, 0, slowBetween(1, 10))).cacheRecoverySeconds())
                .isInfinite();
    }

    @Test
    void eachFaultHasItsOwnTargets() {
        SlowReport report = new SlowReport(List.of());
        Counts counts = new Counts(1, 0, 1, 1);
        assertThat(report.verdict(trial("balsa", Fault.LEADER_50, counts, slowBetween(0, 4))))
                .isEqualTo("missed: no 5 s lock lost");
        assertThat(report.verdict(trial("balsa", Fault.FOLLOWER_HUNG, counts, slowBetween(0, 4))))
                .isEqualTo("met");
        assertThat(report.verdict(trial("balsa", Fault.FOLLOWER_HUNG, counts, slowBetween(0, 6))))
                .contains("missed: puts", "missed: gets", "missed: caches");
        assertThat(report.verdict(trial("balsa", Fault.FULL_LOAD, counts, slowBetween(0, 10))))
                .isEqualTo("missed: no transfer");
    }

    @Test
    void slowBaselineCannotMeetTheRecoveryTarget() {
        Trial trial = trial("balsa", Fault.LEADER_50, NOTHING, time -> time < 0 ? 60 : 110);
        assertThat(new SlowReport(List.of()).verdict(trial)).startsWith("not measured");
    }

    @Test
    void slowDisksAreComparedWithEtcdUnderTheSameFault() {
        SlowReport report = new SlowReport(List.of(trial("etcd", Fault.ALL_150, NOTHING, time -> 300)));
        assertThat(report.verdict(trial("balsa", Fault.ALL_150, NOTHING, time -> 300)))
                .isEqualTo("met");
        assertThat(report.verdict(trial("balsa", Fault.ALL_150, new Counts(0, 1, 0, 0), time -> 301)))
                .contains("missed: puts", "missed: gets", "missed: no 15 s lock lost");
        assertThat(report.verdict(trial("balsa", Fault.ALL_400, NOTHING, time -> 1)))
                .startsWith("not measured");
    }

    @Test
    void latencyBeforeTheHandoverIsSeparateFromTheRecovery() {
        Analysis analysis = analysis(samples(Series.PUT, 0, slowBetween(2, 9)));
        assertThat(analysis.medianBeforeHandover(Series.PUT)).isEqualTo(2);
        assertThat(analysis.faultMedian(Series.PUT)).isEqualTo(800);
        assertThat(new SlowReport(List.of())
                        .verdict(analysis(samples(Series.PUT, 0, slowBetween(0, 2)))
                                .trial()))
                .contains("missed: puts fast before the handover")
                .doesNotContain("puts recover");
    }

    @Test
    void randomStallsMayDelayAThirdAsManyPutsAsInEtcd() {
        Trial etcd = trial("etcd", Fault.RANDOM_STALLS, NOTHING, slowBetween(-1, 1));
        assertThat(new Analysis(etcd).delayedPercent(Series.PUT)).isEqualTo(10);
        SlowReport report = new SlowReport(List.of(etcd));
        assertThat(report.verdict(trial("balsa", Fault.RANDOM_STALLS, NOTHING, slowBetween(0, 0.3))))
                .isEqualTo("met");
        assertThat(report.verdict(trial("balsa", Fault.RANDOM_STALLS, NOTHING, slowBetween(0, 0.4))))
                .startsWith("missed: a third");
    }

    @Test
    void storedTrialsMergeIntoOneReport(@TempDir Path directory) throws IOException {
        Trial balsa = trial("balsa", Fault.LEADER_400, new Counts(0, 1, 3, 2), slowBetween(0, 3));
        Trial etcd = trial("etcd", Fault.LEADER_400, NOTHING, slowBetween(0, 10));
        TrialFiles.add(directory, etcd);
        TrialFiles.add(directory, balsa);
        List<Trial> stored = TrialFiles.readAll(directory);
        assertThat(stored).containsExactly(balsa, etcd);

        new SlowReport(stored).write(directory.resolve("RESULTS.md"));
        assertThat(directory.resolve("RESULTS.md")).content().contains("balsa  | 1 of 1", "etcd   | 0 of 1");
        assertThat(directory.resolve("leader-400.svg"))
                .content()
                .contains(">Balsa<", ">etcd<", ">-2<", ">0<")
                .doesNotContain("NaN");
    }

    private static DoubleUnaryOperator slowBetween(double from, double to) {
        return time -> time >= from && time < to ? 800 : 2;
    }

    private static Stream<Sample> samples(Series series, int client, DoubleUnaryOperator millis) {
        return IntStream.range(-30, 100)
                .mapToDouble(step -> (step + 0.5) / 10)
                .mapToObj(time -> new Sample(series, client, time, millis.applyAsDouble(time), Outcome.OK));
    }

    private static double recovery(DoubleUnaryOperator millis) {
        return analysis(samples(Series.PUT, 0, millis)).recoverySeconds(Series.PUT);
    }

    private static Analysis analysis(Stream<Sample> samples) {
        return new Analysis(new Trial("balsa", "", Fault.LEADER_400, 10, NOTHING, 2, 0, samples.toList()));
    }

    private static Trial trial(String system, Fault fault, Counts counts, DoubleUnaryOperator millis) {
        List<Sample> samples = Stream.of(Series.values())
                .flatMap(series -> samples(series, 0, millis))
                .toList();
        return new Trial(system, "1.0 -Dflag=a,b", fault, 10, counts, Analysis.NEVER, 0, samples);
    }
}
