package io.balsa.benchmarks.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryDirectoryTest {
    /** A benchmark whose JVM exits before its teardown. */
    static final class Interrupted {
        private Interrupted() {}

        public static void main(String[] arguments) throws IOException {
            Files.writeString(TemporaryDirectory.create().resolve("data"), "data");
        }
    }

    @Test
    void nothingIsLeftWithoutATeardown(@TempDir Path parent) throws Exception {
        Process benchmark = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dbalsa.benchmarks.dir=" + parent,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Interrupted.class.getName())
                .start();

        assertThat(benchmark.waitFor()).isZero();
        assertThat(parent).isEmptyDirectory();
    }
}
