package io.balsa.storage.state;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class CheckpointScheduleTest {
    private static final long TABLE_BYTES = 8 << 20;

    private record Checkpoint(long atMillis, long bytes) {}

    /** Returns the checkpoints of a minute of steady writes, of which the memtable holds at most {@code liveBytes}. */
    private static List<Checkpoint> checkpoints(int server, long bytesPerMillisecond, long liveBytes) {
        CheckpointSchedule schedule = new CheckpointSchedule(TABLE_BYTES, new SplittableRandom(server));
        List<Checkpoint> checkpoints = new ArrayList<>();
        long since = 0;
        for (long now = 1; now <= 60_000; now++) {
            long changed = (now - since) * bytesPerMillisecond;
            long held = Math.min(changed, liveBytes);
            if (schedule.isDue(held, changed, MILLISECONDS.toNanos(now - since))) {
                checkpoints.add(new Checkpoint(now, held));
                schedule.checkpointStarted();
                since = now;
            }
        }
        return checkpoints;
    }

    @Test
    void nearlyIdleServersCheckpointAtDifferentTimes() {
        List<Checkpoint> first = checkpoints(1, 1, Long.MAX_VALUE);
        List<Checkpoint> second = checkpoints(2, 1, Long.MAX_VALUE);
        assertThat(first).hasSizeBetween(12, 16);
        // Independent schedules coincide now and then. Without jitter, they always would.
        assertThat(first)
                .filteredOn(one -> second.stream().anyMatch(other -> Math.abs(one.atMillis() - other.atMillis()) < 50))
                .hasSizeLessThan(first.size() / 2);
    }

    @Test
    void lightLoadIsWrittenInSmallSlices() {
        assertThat(checkpoints(1, 350, Long.MAX_VALUE))
                .isNotEmpty()
                .allSatisfy(checkpoint -> assertThat(checkpoint.bytes()).isBetween(192L << 10, 257L << 10));
    }

    @Test
    void heavyLoadKeepsLargeCheckpoints() {
        assertThat(checkpoints(1, 20_000, Long.MAX_VALUE))
                .isNotEmpty()
                .allSatisfy(checkpoint -> assertThat(checkpoint.bytes()).isGreaterThanOrEqualTo(TABLE_BYTES * 3 / 16));
    }

    @Test
    void memtableThatAbsorbsOverwritesIsNotWrittenInSlices() {
        assertThat(checkpoints(1, 5_000, 1 << 20)).hasSizeBetween(12, 16);
    }
}
