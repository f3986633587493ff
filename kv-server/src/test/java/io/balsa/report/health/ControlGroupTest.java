package io.balsa.report.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ControlGroupTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "a", "a/b", "a/b/c"})
    void theLowestLimitOfAnyLevelApplies(String lowest, @TempDir Path root) throws IOException {
        write(root, "proc/self/cgroup", "0::/a/b/c");
        ControlGroup group = new ControlGroup(root, "self");
        limit(root, "a/b/c", "max", "max 100000");
        assertThat(group.memoryBytes()).isEqualTo(Long.MAX_VALUE);
        assertThat(group.cpuQuota()).isEmpty();

        limit(root, "a/b", "900", "20000 10000");
        limit(root, lowest, "500", "50000 100000");
        assertThat(group.memoryBytes()).isEqualTo(500);
        assertThat(group.cpuQuota()).contains(new ControlGroup.CpuQuota(50_000, 100_000));
    }

    private static void limit(Path root, String group, String memory, String cpu) throws IOException {
        write(root, "sys/fs/cgroup/" + group + "/memory.max", memory);
        write(root, "sys/fs/cgroup/" + group + "/cpu.max", cpu);
    }

    private static void write(Path root, String file, String line) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.write(root.resolve(file), List.of(line));
    }
}
