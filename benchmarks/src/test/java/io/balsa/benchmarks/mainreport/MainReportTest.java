package io.balsa.benchmarks.mainreport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.load.Latencies;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.report.Comparison;
import io.balsa.benchmarks.report.Outage;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

final class MainReportTest {
    private final Results results = new Results();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final MainReport report = new MainReport(new PrintStream(output, true, UTF_8));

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

    @ParameterizedTest
    @EnumSource
    @EnabledOnOs(OS.LINUX)
    void aMissingSystemFailsBeforeAnythingIsMeasured(Section section, @TempDir Path directory) {
        int code = new CommandLine(report)
                .execute(
                        "--sections=" + section,
                        "--balsa-jar=missing.jar",
                        "--out=" + directory,
                        "--work-dir=" + directory);
        assertThat(code).isEqualTo(1);
        assertThat(output.toString(UTF_8)).contains("FAILED: ").containsAnyOf("missing.jar", "wrk is not");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFleetThatLosesLeadersIsPublishedAsItIs(@TempDir Path directory) throws Exception {
        assertThat(publishFleet(directory))
                .contains("## Fleet", "| leaders lost | 7 |", "[All runs](results/data/fleet.csv)", "- balsa 1.0")
                .doesNotContain("Failed");
        assertThat(directory.resolve("results/data/fleet.csv")).hasContent("samples");
        assertThat(output.toString(UTF_8)).doesNotContain("WARNING");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anAbortedFleetIsPublishedWithItsFailure(@TempDir Path directory) throws Exception {
        results.fail("no recovery");
        assertThat(publishFleet(directory)).contains("**Failed: no recovery.**", "| leaders lost | 7 |");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void someSectionsReplaceTheCompleteReportAfterAWarning(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("RESULTS.md"), "## Failover");
        assertThat(publishFleet(directory)).doesNotContain("## Failover");
        assertThat(output.toString(UTF_8)).startsWith("WARNING: ").contains("only the sections [fleet]");
    }

    private String publishFleet(Path directory) throws IOException, InterruptedException {
        new CommandLine(report).parseArgs("--out=" + directory, "--work-dir=" + directory);
        report.measure(Map.of(Section.FLEET, new LosingFleet(directory.resolve("fleet/results"), results)));
        return Files.readString(directory.resolve("RESULTS.md"));
    }

    private record LosingFleet(Path files, Results results) implements Comparison {
        @Override
        public Integer call() throws IOException {
            Files.writeString(Files.createDirectories(files).resolve("fleet.csv"), "samples");
            return 1;
        }

        @Override
        public List<String> missing() {
            return List.of();
        }

        @Override
        public List<String> versions() {
            return List.of("balsa 1.0");
        }

        @Override
        public String summary() {
            return "| leaders lost | 7 |";
        }
    }
}
