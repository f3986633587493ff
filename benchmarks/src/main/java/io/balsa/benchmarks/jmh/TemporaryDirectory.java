package io.balsa.benchmarks.jmh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Creates temporary directories under {@code balsa.benchmarks.dir}, because {@code /tmp} may be in memory. */
final class TemporaryDirectory {
    private TemporaryDirectory() {}

    static Path create() throws IOException {
        Path parent = Path.of(System.getProperty("balsa.benchmarks.dir", ".")).toAbsolutePath();
        return Files.createTempDirectory(parent, "jmh-");
    }

    static void delete(Path directory) throws IOException {
        List<Path> paths;
        try (Stream<Path> walk = Files.walk(directory)) {
            paths = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : paths) {
            Files.delete(path);
        }
    }
}
