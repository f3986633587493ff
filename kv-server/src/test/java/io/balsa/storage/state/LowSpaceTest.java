package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.Scrub;
import io.balsa.testkit.SmallDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints continue on a nearly full disk. In these tests, one that does not fit throws instead of waiting. */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
final class LowSpaceTest {
    private static final int KEYS = 60_000;

    @TempDir
    Path directory;

    private BufferedState open() {
        return BufferedState.open(directory, 1 << 30, 4 << 20, System::nanoTime, CheckpointObserver.NONE);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(400).putInt(number).array();
    }

    private static void checkpoint(BufferedState state) {
        state.applied(state.lastApplied() + 1);
        state.checkpoint();
    }

    private static void load(BufferedState state) {
        for (int i = 0; i < KEYS; i++) {
            state.put(key(i), new byte[1]);
        }
        checkpoint(state);
    }

    @Test
    void largeValuesUseScatteredFreePages() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 200)) {
            try (BufferedState state = open()) {
                load(state);
                disk.leaveFree(40);
                checkpoint(state);
                state.releaseFreePages(); // Only the preallocated space is free so far.
                for (int i = 0; i < KEYS; i += 16) {
                    state.remove(key(i));
                }
                checkpoint(state);
                checkpoint(state);
                disk.leaveFree(0);
                long values = ((state.fileBytes() - state.liveBytes()) >> 20) - 5;
                assertThat(values).isGreaterThan(8);
                for (int i = 0; i < values; i++) {
                    state.put(key(i), new byte[1 << 20]);
                    checkpoint(state);
                }
            }
            Scrub.state(directory);
            try (BufferedState state = open()) {
                assertThat(state.get(key(0))).hasSize(1 << 20);
                assertThat(state.get(key(KEYS - 1))).hasSize(1);
            }
        }
    }

    @Test
    void scatteredDeletesAreSplitIntoCheckpointsThatFit() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 200);
                BufferedState state = open()) {
            load(state);
            disk.leaveFree(20);
            checkpoint(state);
            for (int i = 0; i < KEYS; i += 8) {
                if (!state.hasCapacity()) {
                    state.checkpoint();
                }
                state.remove(key(i));
                state.applied(state.lastApplied() + 1);
            }
            state.checkpoint();
            assertThat(state.durableIndex()).isEqualTo(2 + KEYS / 8);
        }
    }

    @Test
    void aTransferIsAbortedOnlyWhenItsPagesAreNeeded() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 80);
                BufferedState state = open();
                SnapshotReader reader = state.openSnapshot(new SnapshotTransferId(1, 1), 0)) {
            for (int i = 0; i < 200; i++) {
                assertThat(i > 50 || !reader.isClosed())
                        .as("open after %d writes", i)
                        .isTrue();
                state.put(key(0), new byte[500_000]);
                checkpoint(state);
                state.remove(key(0));
                checkpoint(state);
                assertThat(disk.freeBytes()).as("space for the log").isGreaterThan(8 << 20);
            }
            assertThat(reader.abortReason()).startsWith("lack of disk space");
            assertThat(reader.next(0)).isNull();
        }
    }
}
