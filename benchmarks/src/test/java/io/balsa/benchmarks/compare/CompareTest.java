package io.balsa.benchmarks.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
final class CompareTest {
    @ParameterizedTest
    @CsvSource({"corrupt.jar, --rounds=1", "corrupt.jar, --together", "missing.jar, --rounds=1"})
    void failsIfBalsaCannotStart(String jar, String mode, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("corrupt.jar"), "not a jar");
        ByteArrayOutputStream output = new ByteArrayOutputStream();

        int code = Compare.execute(
                new PrintStream(output, true, UTF_8),
                mode,
                "--systems=balsa",
                "--workloads=put",
                "--clients=1",
                "--balsa-jar=" + directory.resolve(jar),
                "--out=" + directory.resolve("report"),
                "--work-dir=" + directory.resolve("work"));

        assertThat(output.toString(UTF_8)).contains("FAILED: ");
        assertThat(code).isEqualTo(1);
    }

    @Test
    void usesAnAotCacheOnlyForItsOwnJar() {
        String flags = "-Xmx1g -XX:AOTCache=new/kv-server-1-server-2.aot";
        assertThat(Compare.flagsFor(Path.of("new/kv-server.jar"), flags)).hasSize(2);
        assertThat(Compare.flagsFor(Path.of("old/kv-server.jar"), flags)).containsExactly("-Xmx1g");
    }

    @Test
    void rejectsJarsWhoseResultsWouldBeMixed() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        assertThat(Compare.execute(new PrintStream(output, true, UTF_8), "--systems=old/a.jar,new/a.jar"))
                .isEqualTo(1);
        assertThat(output.toString(UTF_8)).contains("Jars need different file names");
    }

    @ParameterizedTest
    @CsvSource({"--flush-delay-ms=-1, must not be negative", "--rates-only, requires --rates"})
    void rejectsIncompleteOrInvalidOptions(String option, String message) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        assertThat(Compare.execute(new PrintStream(output, true, UTF_8), option))
                .isEqualTo(1);
        assertThat(output.toString(UTF_8)).contains(message);
    }
}
