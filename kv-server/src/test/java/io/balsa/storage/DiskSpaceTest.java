package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.SpaceAlarm;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.BufferedState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSpaceTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final DiskSpace.Limits LIMITS = new DiskSpace.Limits(1_000, 400);

    private static @Nullable SpaceAlarm judge(long state, long reusable, long free, @Nullable SpaceAlarm before) {
        return DiskSpace.evaluate(new DiskSpace.Measurement(state, reusable, free, false), LIMITS, before);
    }

    @Test
    void quotaAlarmClearsOnlyWellBelowTheLimit() {
        assertThat(judge(1_000, 0, 5_000, null)).isNull();
        SpaceAlarm over = judge(1_001, 0, 5_000, null);
        assertThat(over).isEqualTo(new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_001));
        assertThat(judge(950, 51, 5_000, over)).isNotNull();
        assertThat(judge(950, 51, 5_000, null)).isNull();
        assertThat(judge(900, 101, 5_000, over)).isNull();
    }

    @Test
    void lowDiskAlarmClearsOnceEnoughDiskSpaceOrLmdbPagesAreFree() {
        assertThat(judge(500, 0, 400, null)).isNull();
        SpaceAlarm full = judge(500, 0, 399, null);
        assertThat(full).isEqualTo(new SpaceAlarm(SpaceAlarm.Kind.DISK, 400, 399));
        assertThat(judge(500, 0, 439, full)).isNotNull();
        assertThat(judge(500, 0, 440, full)).isNull();
        assertThat(judge(400, 100, 399, full)).isNull();
    }

    @Test
    void diskAlarmIsRaisedDespiteFreePagesIfTheLogLacksDiskSpace() {
        assertThat(judge(500, 5_000, 100, null)).isNull();
        SpaceAlarm bare = judge(500, 5_000, 99, null);
        assertThat(bare).isEqualTo(new SpaceAlarm(SpaceAlarm.Kind.DISK, 100, 99));
        assertThat(judge(500, 5_000, 105, bare)).isNotNull();
        assertThat(judge(500, 5_000, 110, bare)).isNull();
    }

    @Test
    void reserveFileIsCreatedWithAmpleSpaceAndReleasedWhenSpaceIsLow(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("reserve");
        ReserveFile reserve = new ReserveFile(file);
        reserve.update(ReserveFile.BYTES, 0);
        assertThat(file).doesNotExist();
        reserve.update(100 << 20, 64 << 20);
        assertThat(Files.size(file)).isEqualTo(ReserveFile.BYTES);
        reserve.update(ReserveFile.BYTES, 64 << 20);
        assertThat(file).exists();
        reserve.update(ReserveFile.BYTES - 1, 64 << 20);
        assertThat(file).doesNotExist();
    }

    @Test
    void freedPagesCountAsAvailableSpace(@TempDir Path parent) {
        try (DataDirectory directory = DataDirectory.open(parent, "space", new NodeId(1));
                LmdbLog log = LmdbLog.open(directory, MAP_BYTES, CommitObserver.NONE)) {
            changeAll(directory, 1, new byte[10_000]);
            long full;
            try (BufferedState state = openState(directory)) {
                full = state.liveBytes();
                assertThat(full).isGreaterThan(2_000_000);
                DiskSpace space = new DiskSpace(directory, log, state, new DiskSpace.Limits(full - 1, 1));
                space.measure();
                assertThat(space.spaceAlarm()).isEqualTo(new SpaceAlarm(SpaceAlarm.Kind.QUOTA, full - 1, full));
            }
            changeAll(directory, 2, null);
            try (BufferedState state = openState(directory)) {
                DiskSpace space = new DiskSpace(directory, log, state, new DiskSpace.Limits(full - 1, 1));
                space.measure();
                assertThat(space.spaceAlarm()).isNull();
                assertThat(state.liveBytes()).isLessThan(full / 2);
                assertThat(state.usedBytes()).isGreaterThanOrEqualTo(full);
            }
        }
    }

    private static BufferedState openState(DataDirectory directory) {
        return BufferedState.open(directory, MAP_BYTES, 1 << 20, nanos -> {});
    }

    /** @param value null: all are removed */
    private static void changeAll(DataDirectory directory, long index, byte @Nullable [] value) {
        try (BufferedState state = openState(directory)) {
            for (int i = 0; i < 200; i++) {
                byte[] key = ("key" + i).getBytes(StandardCharsets.UTF_8);
                if (value == null) {
                    state.remove(key);
                } else {
                    state.put(key, value);
                }
            }
            state.applied(index);
        }
    }

    @Test
    void fullFileSystemRaisesNoAlarmWhileLogAndStateFilesHaveFreePages() {
        assertThat(DiskSpace.evaluate(new DiskSpace.Measurement(500, 5_000, 0, true), LIMITS, null))
                .isNull();
        assertThat(DiskSpace.evaluate(new DiskSpace.Measurement(500, 399, 0, true), LIMITS, null))
                .isNotNull();
    }

    @Test
    void diskAlarmTakesPrecedenceOverTheQuotaAlarm() {
        assertThat(judge(1_001, 0, 399, null)).isEqualTo(new SpaceAlarm(SpaceAlarm.Kind.DISK, 400, 399));
    }
}
