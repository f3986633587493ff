package io.balsa.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LifecycleReportTest {
    @Test
    void reportsTheMedianOfEachTenSecondWindow() {
        assertThat(table(List.of(run(1_000, 30), run(9_000, 30), run(2_000, 30))))
                .contains("| Burst: ops/s from 0 s | 2,000 (1,000–9,000) |")
                .contains("| Burst: ops/s from 20 s | 6,000 (3,000–27,000) |")
                .contains("| Burst after failover: ops/s from 0 s | 4,000 (2,000–18,000) |");
    }

    @Test
    void omitsWindowsThatTheBurstDidNotReach() {
        assertThat(table(List.of(run(1_000, 10)))).contains("from 0 s").doesNotContain("from 20 s", "NaN");
    }

    @Test
    void reportsTheLightLoadAfterTheFirstMinuteSeparately() {
        assertThat(table(List.of(run(1_000, 80))))
                .contains("first 20 s: get, median ms | 5.00 |", "after 60 s: get, median ms | 2.00 |");
        assertThat(table(List.of(run(1_000, 10)))).contains("first 10 s").doesNotContain("after 60 s");
    }

    private static String table(List<Lifecycle> runs) {
        return new LifecycleReport(runs).table().toString().replaceAll(" +", " ");
    }

    private static Lifecycle run(long rate, int seconds) {
        Lifecycle.Light light =
                new Lifecycle.Light(seconds, 70, 0, new Lifecycle.Medians(4, 5, 6), new Lifecycle.Medians(1, 2, 3));
        return new Lifecycle("balsa", "lifecycle", 1, 5, light, burst(rate, seconds), burst(2 * rate, seconds));
    }

    /** Returns a burst whose rate rises by {@code rate} every ten seconds. */
    private static Lifecycle.Burst burst(long rate, int seconds) {
        List<Long> completed = LongStream.range(0, seconds)
                .mapToObj(second -> rate * (1 + second / 10))
                .toList();
        return new Lifecycle.Burst(completed, 0, 0.5);
    }
}
