package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Records a program's system calls with {@code strace}, or skips the test if that is unavailable. */
final class Strace {
    private Strace() {}

    /**
     * Runs {@code main} to completion, and returns the system calls of one thread in order.
     *
     * @param traces the directory to create for the trace files
     * @param calls the comma-separated system calls to trace, including {@code write}
     * @param marker the text that the thread of interest prints
     */
    static List<String> of(Path traces, String calls, Class<?> main, List<String> args, String marker)
            throws Exception {
        assumeTrue(canTrace(), "strace is not installed, or may not trace: WHICH WRITES ARE FLUSHED IS NOT CHECKED");
        Files.createDirectories(traces);
        Process child = ChildJvm.start(
                List.of(
                        "strace",
                        "-ff",
                        "-qq",
                        "-s",
                        "32",
                        "-e",
                        "trace=" + calls,
                        "-o",
                        traces.resolve("thread") + ""),
                main,
                args);
        try (BufferedReader lines = ChildJvm.lines(child)) {
            lines.lines().forEach(line -> {});
        }
        assertThat(child.waitFor()).isZero();
        return linesWith(marker, traces);
    }

    private static boolean canTrace() throws InterruptedException {
        try {
            return new ProcessBuilder("strace", "-o", "/dev/null", "true")
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Returns the per-thread trace file that contains the marker. */
    private static List<String> linesWith(String marker, Path traces) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(traces)) {
            for (Path file : files) {
                List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
                if (lines.stream().anyMatch(line -> line.contains('"' + marker + '"'))) {
                    return lines;
                }
            }
        }
        throw new AssertionError("no thread of " + traces + " wrote '" + marker + "'");
    }
}
