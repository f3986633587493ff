package io.balsa.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FailOverTableTest {
    private static Outage outage(String system, int attempt, double gapMillis, int lost) {
        return new Outage(system, "default", "stop", attempt, gapMillis, gapMillis + 5, 1_000, lost);
    }

    @Test
    void aRowHasTheMedianGapAndAllLostWrites() {
        List<Outage> outages = List.of(outage("etcd", 1, 31_000, 7), outage("etcd", 2, 33_000, 1));
        assertThat(FailOverTable.of(outages).toString().replaceAll(" +", " "))
                .contains("| etcd | default | stop | 2 | 32,000 | 31,000 | 33,000 | 32,005 | 2,000 | 8 |");
    }
}
