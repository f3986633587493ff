package io.balsa.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The limits of a process's cgroup, version 2.
 *
 * @param root the directory that contains {@code proc} and {@code sys}
 * @param process a process ID, or {@code self}
 */
public record ControlGroup(Path root, String process) {
    /**
     * Returns the memory limit, or {@link Long#MAX_VALUE}. Older JDK updates miss it on Linux 6.12 and later
     * (JDK-8346874).
     */
    public long memoryBytes() {
        return setting("memory.max")
                .filter(bytes -> !bytes.equals("max"))
                .map(Long::parseLong)
                .orElse(Long.MAX_VALUE);
    }

    /** Returns a setting such as {@code cpu.max}. A container may have its own group mounted as the root. */
    public Optional<String> setting(String name) {
        return lines("proc/" + process + "/cgroup")
                .filter(line -> line.startsWith("0::"))
                .flatMap(line -> Stream.of(line.substring("0::".length()), ""))
                .flatMap(group -> lines("sys/fs/cgroup/" + group + "/" + name))
                .findFirst();
    }

    /** Returns the lines of a file below the root, or none if it cannot be read. */
    public Stream<String> lines(String file) {
        try {
            return Files.readAllLines(root.resolve(file)).stream();
        } catch (IOException unreadable) {
            return Stream.empty();
        }
    }
}
