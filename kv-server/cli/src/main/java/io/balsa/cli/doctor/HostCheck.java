package io.balsa.cli.doctor;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.report.health.ControlGroup;
import io.balsa.report.health.OpenFileLimit;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Locale;

/** Checks the memory, processors, open file limit and JDK available to a server. */
final class HostCheck {
    private static final long MEMORY_MIN = 768L << 20;

    private final ControlGroup group;
    private final String process;

    /**
     * Creates the check.
     *
     * @param root the directory that contains {@code proc} and {@code sys}
     * @param process the running server's process ID, or {@code self}
     */
    HostCheck(Path root, String process) {
        this.group = new ControlGroup(root, process);
        this.process = process;
    }

    void run(Diagnosis diagnosis) {
        long total =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        memory(Math.min(total, group.memoryBytes()), diagnosis);
        processors(diagnosis);
        files(diagnosis);
        java(Runtime.version(), diagnosis);
    }

    static void memory(long bytes, Diagnosis diagnosis) {
        diagnosis.fact("memory", String.format(Locale.ROOT, "%,d MiB", bytes >> 20));
        if (bytes < MEMORY_MIN) {
            diagnosis.finding(
                    "little-memory",
                    "this machine",
                    "only " + (bytes >> 20) + " MiB of memory is available for the server's heap and the page cache",
                    "Provide at least 768 MiB of memory. In a container, raise the memory limit (memory.max), also of any parent cgroup.");
        }
    }

    /** Checks the cgroup's CPU quota. A throttled leader pauses until the next period, which can cause an election. */
    private void processors(Diagnosis diagnosis) {
        group.cpuQuota().ifPresent(quota -> {
            double share = quota.share();
            diagnosis.fact("processors", String.format(Locale.ROOT, "%.2f (cgroup limit)", share));
            if (share < 1) {
                diagnosis.finding(
                        "little-cpu",
                        "this machine",
                        String.format(
                                Locale.ROOT,
                                "the server's cgroup or a parent limits it to %.2f of a CPU, so it"
                                        + " can be throttled for part of every %s ms period",
                                share,
                                quota.periodMicros() / 1_000),
                        "Allow at least one CPU (cpu.max, CPUQuota= or limits.cpu).");
            }
        });
    }

    private void files(Diagnosis diagnosis) {
        OpenFileLimit.of(group).ifPresent(limit -> {
            diagnosis.fact("open files", "at most " + limit.files());
            limit.finding(process.equals("self") ? "this shell" : "process " + process)
                    .ifPresent(diagnosis::finding);
        });
    }

    static void java(Runtime.Version version, Diagnosis diagnosis) {
        diagnosis.fact("java", version.toString());
        if (version.pre().isPresent()) {
            diagnosis.finding(
                    "bad-java",
                    "Java " + version,
                    "this is a pre-release build",
                    "Install the latest update of Java 25.");
        }
    }
}
