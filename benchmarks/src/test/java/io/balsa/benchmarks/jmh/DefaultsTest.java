package io.balsa.benchmarks.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Defaults;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.VerboseMode;

final class DefaultsTest {
    /** The limit leaves four of the suite's 25 minutes for starting JVMs and loading keys. */
    @Test
    void configuredIterationsAddUpToAtMost21Minutes() {
        var silent = OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT);
        long millis = BenchmarkList.defaultList().getAll(silent, List.of()).stream()
                .mapToLong(DefaultsTest::millis)
                .sum();

        assertThat(Duration.ofMillis(millis)).isPositive().isLessThanOrEqualTo(Duration.ofMinutes(21));
    }

    private static long millis(BenchmarkListEntry benchmark) {
        long forks = benchmark.getForks().orElse(Defaults.MEASUREMENT_FORKS);
        for (String[] values : benchmark.getParams().orElse(Map.of()).values()) {
            forks *= values.length;
        }
        long warmUp = benchmark.getWarmupIterations().orElse(Defaults.WARMUP_ITERATIONS)
                * benchmark.getWarmupTime().orElse(Defaults.WARMUP_TIME).convertTo(TimeUnit.MILLISECONDS);
        long measurement = benchmark.getMeasurementIterations().orElse(Defaults.MEASUREMENT_ITERATIONS)
                * benchmark
                        .getMeasurementTime()
                        .orElse(Defaults.MEASUREMENT_TIME)
                        .convertTo(TimeUnit.MILLISECONDS);
        return forks * (warmUp + measurement);
    }
}
