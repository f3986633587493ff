package io.balsa.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Stores the inputs that made a fuzz test fail, in one directory per test. */
final class Findings {
    private static final Path REGRESSIONS = Path.of("src/test/resources/fuzz");
    /** The directory for new failing inputs, outside the source tree. */
    private static final Path NEW = Path.of("target/fuzz");

    private Findings() {}

    /** Returns the test's regression inputs, sorted by name. */
    static List<Path> of(Class<?> test) throws IOException {
        Path directory = REGRESSIONS.resolve(test.getSimpleName());
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    static Path save(Class<?> test, byte[] input) throws IOException {
        Path directory = Files.createDirectories(NEW.resolve(test.getSimpleName()));
        return Files.write(directory.resolve("found-" + Integer.toHexString(Arrays.hashCode(input))), input);
    }
}
