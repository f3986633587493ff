package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The resource usage of processes, read from {@code /proc}.
 *
 * @param cpuSeconds the total user and kernel time
 * @param anonymousBytes the resident memory that no file backs, such as heaps and stacks
 * @param fileBytes the resident pages of mapped files and shared memory
 * @param writtenBytes the total bytes written to storage; see {@link DiskWrites}
 */
public record Usage(double cpuSeconds, long anonymousBytes, long fileBytes, long writtenBytes) {
    /** The kernel counts in hundredths of a second on every Linux that Java runs on. */
    private static final double TICKS_PER_SECOND = 100;

    private static final int UTIME_INDEX_AFTER_NAME = 11;
    private static final long KIB = 1024;

    public static final Usage NONE = new Usage(0, 0, 0, 0);

    /** Reads the usage of a running process. */
    public static Usage of(long pid) throws IOException {
        Path proc = Path.of("/proc", Long.toString(pid));
        return parse(
                Files.readString(proc.resolve("stat")),
                Files.readString(proc.resolve("status")),
                Files.readString(proc.resolve("io")));
    }

    static Usage parse(String stat, String status, String io) {
        return new Usage(
                cpuSeconds(stat),
                field(status, "RssAnon:") * KIB,
                (field(status, "RssFile:") + field(status, "RssShmem:")) * KIB,
                field(io, "write_bytes:"));
    }

    /** Returns the CPU time of a running process's JIT compiler threads. Threads that have exited are not counted. */
    public static double compilerSeconds(long pid) throws IOException {
        double seconds = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                try {
                    String stat = Files.readString(thread.resolve("stat"));
                    seconds += stat.contains(" CompilerThre)") ? cpuSeconds(stat) : 0;
                } catch (IOException exited) {
                    // The thread has exited since it was listed.
                }
            }
        }
        return seconds;
    }

    /** Reads the usage of this JVM, which runs the load generator. */
    public static Usage ofThisProcess() throws IOException {
        return of(ProcessHandle.current().pid());
    }

    /** Parses the CPU time. The process name may contain spaces and parentheses, so fields are counted after it. */
    static double cpuSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[UTIME_INDEX_AFTER_NAME]) + Long.parseLong(fields[UTIME_INDEX_AFTER_NAME + 1]))
                / TICKS_PER_SECOND;
    }

    static long field(String lines, String name) {
        return lines.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).trim().split(" ", -1)[0])
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
    }

    public long residentBytes() {
        return anonymousBytes + fileBytes;
    }

    /** Returns a copy whose written bytes come from the disk's counter. */
    public Usage countedBy(DiskWrites disk) throws IOException {
        return new Usage(cpuSeconds, anonymousBytes, fileBytes, disk.bytes(this));
    }

    public Usage plus(Usage other) {
        return new Usage(
                cpuSeconds + other.cpuSeconds,
                anonymousBytes + other.anonymousBytes,
                fileBytes + other.fileBytes,
                writtenBytes + other.writtenBytes);
    }

    /** Returns the usage since an earlier sample. Memory is the current value, not a difference. */
    public Usage since(Usage earlier) {
        return new Usage(
                cpuSeconds - earlier.cpuSeconds, anonymousBytes, fileBytes, writtenBytes - earlier.writtenBytes);
    }
}
