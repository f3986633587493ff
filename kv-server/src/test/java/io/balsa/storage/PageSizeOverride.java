package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.condition.OS;

/**
 * Runs a program with a preloaded C library that reports a different page size to LMDB. Real systems use 16 KiB
 * (Raspberry Pi 5, Apple silicon) and 64 KiB (some ARM and POWER servers).
 */
final class PageSizeOverride {
    private final Path library;

    /** Compiles the library into {@code directory}, or skips the test if that fails. */
    PageSizeOverride(Path directory) throws IOException, InterruptedException {
        assumeTrue(OS.LINUX.isCurrentOs(), "needs Linux, for LD_PRELOAD");
        library = directory.resolve("page-size.so");
        Path source = directory.resolve("page-size.c");
        try (InputStream lines = PageSizeOverride.class.getResourceAsStream("/storage/page-size.c")) {
            Files.copy(Objects.requireNonNull(lines), source);
        }
        assumeTrue(
                compiles(source),
                "there is no C compiler (cc), or it lacks libc's headers: STORES WITH PAGES OF OTHER SIZES ARE NOT CHECKED");
    }

    private boolean compiles(Path source) throws InterruptedException {
        try {
            return new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library + "", source + "", "-ldl")
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Runs {@code main} to completion, and returns its output lines. */
    List<String> run(int pageBytes, Class<?> main, List<String> args) throws IOException, InterruptedException {
        Process child = ChildJvm.start(List.of("env", "LD_PRELOAD=" + library, "PAGE_BYTES=" + pageBytes), main, args);
        try (BufferedReader lines = ChildJvm.lines(child)) {
            List<String> printed = lines.lines().toList();
            assertThat(child.waitFor()).as("its exit code, after %s", printed).isZero();
            return printed;
        }
    }
}
