package io.balsa.benchmarks.jmh;

import java.io.IOException;
import java.io.UncheckedIOException;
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
        Path directory = Files.createTempDirectory(parent, "jmh-");
        // JMH does not tear down a benchmark that is interrupted or fails.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteInUse(directory), "delete " + directory));
        return directory;
    }

    /** Moves the directory first, so that a benchmark that is still running cannot create further files in it. */
    private static void deleteInUse(Path directory) {
        try {
            if (Files.exists(directory)) {
                delete(Files.move(directory, directory.resolveSibling(directory.getFileName() + "-deleted")));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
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
