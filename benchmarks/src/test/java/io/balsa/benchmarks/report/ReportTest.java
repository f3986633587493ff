package io.balsa.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.load.Latencies;
import io.balsa.benchmarks.load.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportTest {
    private static Run run(String system, int round, int clients, long done) {
        return run(system, round, clients, done, 0, Map.of());
    }

    private static Run run(String system, int round, int clients, long done, double rate, Map<String, Long> failures) {
        LoadResult result = new LoadResult(2, done, 0, failures, new Latencies(1, 2, 3, 4, 0.9, 1.9, 2.9));
        return new Run(
                system,
                round,
                "put",
                clients,
                3,
                10_000,
                256,
                rate,
                result,
                new Usage(1, 1 << 20, 3 << 20, 3_000_000),
                new Usage(0.5, 0, 0, 0),
                0.2);
    }

    @Test
    void aChartUsesTheSystemsColorAndLabelsLogarithmicAxes() {
        Plot plot = Plot.overTime("title", "seconds", "puts/s");
        plot.add("etcd-light", 1, new Spread(1, 1, 1));
        plot.add("etcd-light", 2, new Spread(2, 2, 2));
        assertThat(plot.svg())
                .contains("#d55e00", ">seconds<", ">puts/s (logarithmic)<")
                .doesNotContain("#0072b2");
    }

    @Test
    void failoverBarsAreProportionalToTheMedians() {
        String svg = FailOverChart.svg(List.of(
                new Outage("balsa", "default", "kill", 1, 100, 100, 10, 0),
                new Outage("balsa", "default", "kill", 2, 300, 300, 10, 0),
                new Outage("etcd", "tight", "stop", 1, 800, 800, 10, 0)));
        assertThat(svg)
                .containsSubsequence(
                        "is killed",
                        ">Balsa<",
                        "x2=\"300.0\"",
                        ">200 (100–300)<",
                        "hangs",
                        ">etcd, tight timeouts<",
                        "x2=\"600.0\"");
    }

    @Test
    void aSpreadIsTheMedianWithItsRange() {
        assertThat(Spread.of(List.of(5.0, 1.0, 9.0, Double.NaN))).isEqualTo(new Spread(5, 1, 9));
        assertThat(Spread.of(List.of(4.0, 2.0)).median()).isEqualTo(3);
        assertThat(Spread.of(List.of()).median()).isNaN();
    }

    @Test
    void aRunIsOneLineOfCsvWithAFieldForEachColumn() {
        List<String> lines =
                Csv.runs(List.of(run("balsa", 1, 256, 20_000))).lines().toList();
        assertThat(lines).hasSize(2);
        assertThat(lines.get(1).split(",", -1)).hasSameSizeAs(lines.get(0).split(",", -1));
        assertThat(lines.get(1)).startsWith("balsa,1,put,256,3,10000,256,0.000,2.000,20000,0,0,10000.000,");
        assertThat(lines.get(1)).endsWith(",0.500,0.250,4194304,1048576,3145728,150.000,0.100");
    }

    @Test
    void aRowShowsTheMedianAndRangeOfItsRounds() {
        Results results = new Results();
        for (int round = 1; round <= 3; round++) {
            results.add(run("balsa", round, 256, 60_000L * round));
            results.add(run("etcd", round, 256, 20_000));
            results.add(run("zookeeper", round, 256, 10_000));
        }
        String report = new Report(results, "", List.of(), List.of()).markdown();
        assertThat(report.replaceAll(" +", " "))
                .contains("| balsa | 256 | 3 | 10000 | 256 | 60,000 (30,000–90,000) |")
                .contains("| etcd | 256 | 3 | 10000 | 256 | 10,000 |");
    }

    @Test
    void reportIncludesItsCommandAndChartsOnlySeriesWithTwoPoints(@TempDir Path directory) throws IOException {
        Results results = new Results();
        results.add(run("balsa", 1, 1, 100));
        results.add(run("balsa", 1, 256, 20_000));
        results.add(new Outage("balsa", "default", "kill", 1, 80, 120, 9_000, 2));
        results.note("SKIPPED: etcd");
        new Report(results, "benchmarks/run compare --x", List.of("CPU: fast"), List.of("balsa 1")).write(directory);
        String markdown = Files.readString(directory.resolve("RESULTS.md"));
        assertThat(markdown)
                .contains(
                        "benchmarks/run compare --x",
                        "- CPU: fast",
                        "- balsa 1",
                        "- SKIPPED: etcd",
                        "results/puts.svg");
        assertThat(Files.readString(directory.resolve("results/puts.svg")))
                .startsWith("<svg")
                .endsWith("</svg>\n");
        assertThat(Files.readString(directory.resolve("results/fail-over.csv")))
                .contains("balsa,default,kill,1,80.000,120.000,9000,2");
    }

    @Test
    void failuresOfAMinorityOfRoundsAreSummedInAndAboveEveryTable() {
        Results results = new Results();
        Lifecycle.Medians medians = new Lifecycle.Medians(1, 1, 1);
        for (int round = 1; round <= 5; round++) {
            long failed = round <= 2 ? round : 0;
            results.add(run("balsa", round, 256, 20_000, 0, Map.of("timeout", failed)));
            results.add(run("etcd", round, 256, 20_000));
            results.add(run("balsa", round, 256, 1_000, 500, Map.of("timeout", 2 * failed)));
            Lifecycle.Burst burst = new Lifecycle.Burst(List.of(1L), 10 * failed, 0);
            results.add(new Lifecycle(
                    "balsa", "lifecycle", round, 1, new Lifecycle.Light(1, 1, failed, medians, medians), burst, burst));
        }
        assertThat(new Report(results, "", List.of(), List.of()).markdown().replaceAll(" +", " "))
                .containsSubsequence(
                        "**Operations failed: 3 on balsa.** Failures are summed over all rounds",
                        "| balsa | 256 | 3 | 10000 | 256 | 10,000 | 0.000 | 3 |",
                        "| etcd | 256 | 3 | 10000 | 256 | 10,000 | 0.000 | 0 |",
                        "**Operations failed: 63 on balsa.**",
                        "| Light load: failed | 3 |",
                        "| Burst: failed | 30 |",
                        "**Operations failed: 6 on balsa.**",
                        "| balsa | put | 500 | 500 | 6 |");
    }
}
