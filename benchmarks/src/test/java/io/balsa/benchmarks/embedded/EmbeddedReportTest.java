package io.balsa.benchmarks.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EmbeddedReportTest {
    @Test
    void methodStatesTheWarmUpOfBothMeasurements() throws IOException {
        Hosts.Launch launch = new Hosts.Launch(Path.of("jars"), List.of(), 4);
        assertThat(EmbeddedReport.method(launch, 1, Durations.of(null, null)))
                .contains("One run of 4 s after a warm-up of 120 s", "over 8 s, starting 120 s after the election");
        assertThat(Durations.of(1, null)).isEqualTo(new Durations(1, 3));
        assertThat(Durations.of(10, 90)).isEqualTo(new Durations(10, 90));
    }

    @Test
    void baselineIsSubtractedOnlyWhereItWasMeasured() {
        String table = EmbeddedReport.table(List.of(
                        new Sample(Library.EMPTY, Metric.RESIDENT, 30),
                        new Sample(Library.EMPTY, Metric.RESIDENT, 40),
                        new Sample(Library.EMPTY, Metric.RESIDENT, 90),
                        new Sample(Library.BALSA, Metric.RESIDENT, 100),
                        new Sample(Library.BALSA, Metric.RESIDENT, 120),
                        new Sample(Library.HAZELCAST, Metric.RESIDENT, 90),
                        new Sample(Library.HAZELCAST, Metric.FIRST_LEADER, 3)))
                .replaceAll(" +", " ");

        assertThat(table)
                .contains("| " + Metric.RESIDENT.title + " | 70.0 (60.0–80.0) | 50.0 |")
                .contains("| " + Metric.FIRST_LEADER.title + " | – | 3.00 |");
    }
}
