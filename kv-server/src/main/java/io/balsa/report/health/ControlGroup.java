package io.balsa.report.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The limits of a process's cgroup, version 2. The lowest limit among the group and its ancestors applies.
 *
 * @param root the directory that contains {@code proc} and {@code sys}
 * @param process a process ID, or {@code self}
 */
public record ControlGroup(Path root, String process) {
    /** The CPU time that a group may use in each period. */
    public record CpuQuota(long quotaMicros, long periodMicros) {
        public double share() {
            return (double) quotaMicros / periodMicros;
        }
    }

    /**
     * Returns the memory limit, or {@link Long#MAX_VALUE}. Older JDK updates miss it on Linux 6.12 and later
     * (JDK-8346874).
     */
    public long memoryBytes() {
        return limits("memory.max").mapToLong(Long::parseLong).min().orElse(Long.MAX_VALUE);
    }

    public Optional<CpuQuota> cpuQuota() {
        return limits("cpu.max")
                .map(line -> line.split(" ", -1))
                .filter(parts -> parts.length == 2)
                .map(parts -> new CpuQuota(Long.parseLong(parts[0]), Long.parseLong(parts[1])))
                .min(Comparator.comparingDouble(CpuQuota::share));
    }

    /** Returns the limits that are set, up to and including the root, where a container may have its own group mounted. */
    private Stream<String> limits(String name) {
        return lines("proc/" + process + "/cgroup")
                .filter(line -> line.startsWith("0::"))
                .flatMap(line ->
                        Stream.iterate(Path.of(line.substring("0::".length())), Objects::nonNull, Path::getParent))
                .flatMap(group -> lines("sys/fs/cgroup/" + group + "/" + name))
                .filter(limit -> !limit.startsWith("max"));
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
