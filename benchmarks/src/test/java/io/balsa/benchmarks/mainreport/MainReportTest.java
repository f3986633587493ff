package io.balsa.benchmarks.mainreport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.load.Latencies;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.report.Outage;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Run;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class MainReportTest {
    private final Results results = new Results();

    @ParameterizedTest
    @CsvSource({"balsa, 0, 0", "balsa, 1, 1", "balsa-wrk, 1, 1", "balsa-etcd-light, 1, 1", "etcd, 1, 0"})
    void oneFailedOperationOfBalsaFailsTheReport(String system, long failed, int problems) {
        LoadResult result = new LoadResult(2, 1_000, 0, Map.of("timeout", failed), new Latencies(1, 2, 3, 4, 1, 2, 3));
        Usage usage = new Usage(1, 0, 0, 0);
        results.add(new Run(system, 1, "put", 1, 3, 10, 256, 0, result, usage, usage, 0));
        assertThat(MainReport.problemsOf(results)).hasSize(problems);
    }

    @Test
    void aLostWriteAndAnAbortedMeasurementFailTheReport() {
        results.add(new Outage("balsa", "default", "kill", 1, 80, 90, 1_000, 2));
        results.fail("etcd did not start");
        assertThat(MainReport.problemsOf(results))
                .containsExactly("etcd did not start", "2 of Balsa's operations failed or were lost");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aMissingSystemFailsBeforeAnythingIsMeasured(@TempDir Path directory) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int code = new CommandLine(new MainReport(new PrintStream(output, true, UTF_8)))
                .execute("--balsa-jar=missing.jar", "--out=" + directory, "--work-dir=" + directory);
        assertThat(code).isEqualTo(1);
        assertThat(output.toString(UTF_8)).contains("FAILED: ", "missing.jar");
        assertThat(directory).isEmptyDirectory();
    }
}
