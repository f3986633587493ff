package io.balsa.cli.supervisor;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Distinguishes the file descriptors that this process inherited from those that it opened itself. The JVM does not
 * mark its own descriptors close-on-exec, so they must be closed explicitly in a child process.
 */
final class Descriptors {
    private static final String DIRECTORY = new File("/proc/self/fd").exists() ? "/proc/self/fd/" : "/dev/fd/";

    /** The file behind each inherited descriptor, since a descriptor number may be closed and reused. */
    private final Map<Integer, Object> inherited = new HashMap<>();

    /**
     * Records the file descriptors that this process inherited. Must be called before the process opens any file other
     * than those that contain its classes, because such a file would be mistaken for an inherited one.
     */
    Descriptors() {
        Set<Object> classes = Stream.concat(
                        Stream.of(System.getProperty("java.home") + "/lib/modules"),
                        Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1)))
                .flatMap(file -> identity(file).stream())
                .collect(Collectors.toSet());
        for (int descriptor : open()) {
            identity(DIRECTORY + descriptor)
                    .filter(file -> !classes.contains(file))
                    .ifPresent(file -> inherited.put(descriptor, file));
        }
    }

    /** Returns the open descriptors other than the standard streams. */
    static List<Integer> open() {
        String[] names = new File(DIRECTORY).list();
        return names == null
                ? List.of()
                : Stream.of(names)
                        .map(Integer::valueOf)
                        .filter(number -> number > 2)
                        .toList();
    }

    /** Returns the descriptors that this process opened. */
    List<Integer> own() {
        return open().stream()
                .filter(number -> identity(DIRECTORY + number)
                        .filter(file -> file.equals(inherited.get(number)))
                        .isEmpty())
                .toList();
    }

    private static Optional<Object> identity(String file) {
        try {
            return Optional.ofNullable(Files.readAttributes(Path.of(file), BasicFileAttributes.class)
                    .fileKey());
        } catch (IOException | InvalidPathException closedOrMissing) {
            return Optional.empty();
        }
    }
}
