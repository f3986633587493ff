package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes written to the disk that holds a directory. It reads the block device's sector count if there is
 * one. Otherwise it uses the processes' {@code write_bytes}, which counts an entire page cache folio even if only one
 * of its blocks is written.
 */
public final class DiskWrites {
    /** The unit of the kernel's statistics, whatever the device's own sector size is. */
    private static final long SECTOR_BYTES = 512;

    private static final int SECTORS_WRITTEN_INDEX = 6;

    private final @Nullable Path statistics;

    private DiskWrites(@Nullable Path statistics) {
        this.statistics = statistics;
    }

    public static DiskWrites of(Path directory) throws IOException {
        return of((Long) Files.getAttribute(directory, "unix:dev"), Path.of("/sys/dev/block"));
    }

    /** Looks up a {@code dev_t} in a directory whose entries are named {@code MAJOR:MINOR}. */
    static DiskWrites of(long device, Path devices) {
        long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xffff_f000L);
        long minor = (device & 0xff) | ((device >>> 12) & 0xffff_ff00L);
        Path statistics = devices.resolve(major + ":" + minor).resolve("stat");
        return new DiskWrites(Files.isReadable(statistics) ? statistics : null);
    }

    /**
     * Returns the current count. Only differences are meaningful.
     *
     * @param processes the current usage of the measured processes, for the fallback
     */
    public long bytes(Usage processes) throws IOException {
        if (statistics == null) {
            return processes.writtenBytes();
        }
        String[] fields = Files.readString(statistics).strip().split("\\s+", -1);
        return Long.parseLong(fields[SECTORS_WRITTEN_INDEX]) * SECTOR_BYTES;
    }

    /** Describes the source of the count, for reports. */
    public String source() {
        return statistics == null
                ? "`write_bytes` of the processes, because the device has no sector count; this can overstate them"
                : "the device's sector count, which includes the file system's journal and other processes";
    }
}
