package io.balsa.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskWritesTest {
    private static final Usage PROCESSES = new Usage(0, 0, 0, 262_144);

    @TempDir
    Path devices;

    @Test
    void countsTheSectorsThatTheDeviceWrote() throws IOException {
        Path device = Files.createDirectory(devices.resolve("259:300"));
        Files.writeString(device.resolve("stat"), "       1        2        3        4        5        6        8 9\n");
        DiskWrites disk = DiskWrites.of(0x11032c, devices);
        assertThat(PROCESSES.countedBy(disk).writtenBytes()).isEqualTo(4096);
        assertThat(disk.source()).startsWith("the device's sector count");
    }

    @Test
    void fallsBackToWriteBytesAndReportsIt() throws IOException {
        DiskWrites disk = DiskWrites.of(42, devices);
        assertThat(disk.bytes(PROCESSES)).isEqualTo(262_144);
        assertThat(disk.source()).startsWith("`write_bytes`");
    }
}
