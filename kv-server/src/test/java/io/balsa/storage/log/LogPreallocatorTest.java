package io.balsa.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.storage.state.FullDiskChannel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LogPreallocatorTest {
    private static final long AHEAD_BYTES = 2 << 20;
    private static final long USED_BYTES = 100 << 10;

    @TempDir
    Path directory;

    @Test
    void logFileIsPreallocatedOnlyTheConfiguredNumberOfBytesBeyondItsUsedSize() throws IOException {
        Path path = directory.resolve("log");
        try (LogPreallocator fill = new LogPreallocator(path, file(path), AHEAD_BYTES, () -> 0)) {
            fill.preallocateInitial(USED_BYTES);
            long filled = path.toFile().length();
            assertThat(filled).isBetween(USED_BYTES + AHEAD_BYTES, USED_BYTES + AHEAD_BYTES + (1 << 20));
            fill.preallocateStep(USED_BYTES);
            assertThat(path.toFile()).hasSize(filled);
        }
    }

    @Test
    void startupPreallocatesOnlyPartOfTheConfiguredSize() throws IOException {
        Path path = directory.resolve("log");
        try (LogPreallocator fill = new LogPreallocator(path, file(path), 16 << 20, () -> 0)) {
            fill.preallocateInitial(USED_BYTES);
            assertThat(path.toFile().length()).isBetween(USED_BYTES + (4L << 20), 5L << 20);
            for (int commit = 0; commit < 30; commit++) {
                fill.preallocateStep(USED_BYTES);
            }
            assertThat(path.toFile().length()).isBetween(USED_BYTES + (16L << 20), 17L << 20);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void reservingExtendsTheFileWithoutWritingOrChangingIt() throws IOException {
        byte[] used = new byte[(int) USED_BYTES];
        Arrays.fill(used, (byte) 1);
        Path path = Files.write(directory.resolve("log"), used);
        FullDiskChannel file = new FullDiskChannel(file(path));
        try (LogPreallocator fill = new LogPreallocator(path, file, AHEAD_BYTES, () -> 0)) {
            fill.reserveStep(USED_BYTES);
            assertThat(file.writes).isZero();
            assertThat(path.toFile().length())
                    .isBetween(USED_BYTES + AHEAD_BYTES, USED_BYTES + AHEAD_BYTES + (1 << 20));
            assertThat(Arrays.copyOf(Files.readAllBytes(path), used.length)).isEqualTo(used);
        }
    }

    @Test
    void zerosAreWrittenIfSpaceCannotBeReserved() throws IOException {
        Path path = directory.resolve("log");
        try (LogPreallocator fill =
                new LogPreallocator(directory.resolve("missing"), file(path), AHEAD_BYTES, () -> 0)) {
            fill.reserveStep(USED_BYTES);
            assertThat(path.toFile().length()).isGreaterThan(USED_BYTES);
        }
    }

    /** A disk that was full is not full for ever, and the next time the deletes need what was filled again. */
    @Test
    void preallocationResumesAfterAFullDisk() throws IOException {
        AtomicLong nanos = new AtomicLong();
        Path path = directory.resolve("log");
        FullDiskChannel file = new FullDiskChannel(file(path));
        try (LogPreallocator fill = new LogPreallocator(path, file, AHEAD_BYTES, nanos::get)) {
            file.full = true;
            fill.preallocateInitial(USED_BYTES);
            fill.preallocateStep(USED_BYTES);
            assertThat(path.toFile()).hasSize(0);
            file.full = false;
            int asked = file.writes;
            fill.preallocateStep(USED_BYTES);
            assertThat(file.writes)
                    .as("a full disk is not asked at each commit")
                    .isEqualTo(asked);
            nanos.addAndGet(1_000_000_000);
            for (int commit = 0; commit < 10; commit++) {
                fill.preallocateStep(USED_BYTES);
            }
            assertThat(path.toFile().length()).isGreaterThanOrEqualTo(USED_BYTES + AHEAD_BYTES);
        }
    }

    private static FileChannel file(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
}
