package io.balsa.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.report.Figure.Unit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FigureTableTest {
    private static final List<String> SYSTEMS = List.of("balsa", "balsa-other", "etcd", "zookeeper");

    @ParameterizedTest
    @CsvSource({
        "PER_SECOND,   400, 200, 0.500 | 2.00",
        "MILLISECONDS, 400, 200, 1.00 | 0.500",
        "PER_SECOND,   NaN, 200, – | 2.00"
    })
    void theRatioIsToTheBestPeerAndUnknownIfOneHasFailed(Unit unit, double etcd, double zooKeeper, String ratios) {
        double[] values = {200, 100, etcd, zooKeeper};
        List<Figure> figures = IntStream.range(0, values.length)
                .mapToObj(i -> new Figure("row", "Title", unit, SYSTEMS.get(i), 1, values[i]))
                .toList();
        assertThat(FigureTable.of(figures).toString().replaceAll(" +", " ")).endsWith("| " + ratios + " |\n");
    }

    @Test
    void aPeerWithoutTheOperationDoesNotCount() {
        List<Figure> figures = List.of(
                new Figure("lock:1", "Lock", Unit.PER_SECOND, "etcd", 1, 100),
                new Figure("semaphore:1", "Semaphore", Unit.PER_SECOND, "balsa", 1, 300),
                new Figure("semaphore:1", "Semaphore", Unit.PER_SECOND, "zookeeper", 1, 100));
        assertThat(FigureTable.of(figures).toString().replaceAll(" +", " ")).endsWith("| 300 | – | 100 | 3.00 |\n");
    }
}
