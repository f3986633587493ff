package io.balsa.storage.state;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeId;
import io.balsa.storage.DiskSpace;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When large overwritten values defer a checkpoint, and what limits the delay and the memory. */
final class WriteBufferTest {
    private static final int TABLE_BYTES = 256 << 10;
    private static final int BUFFER_BYTES = 8 << 20;
    private static final int VALUE_BYTES = 16 << 10;

    /** Together, the keys are larger than the buffer. A quarter of them fits. */
    private static final int KEYS = 640;

    private static final int FEW_KEYS = KEYS / 4;

    @TempDir
    Path directory;

    private final AtomicLong nanos = new AtomicLong();
    private final Random random = new Random(1);
    private final Semaphore commits = new Semaphore(1);

    /** The index of the checkpoint before each one that was committed. */
    private final List<Long> previousIndexes = new CopyOnWriteArrayList<>();

    private BufferedState state;
    private long start;

    @BeforeEach
    void storeAllKeys() {
        CheckpointObserver observer = taken -> {
            commits.acquireUninterruptibly();
            commits.release();
            previousIndexes.add(state.durableIndex());
        };
        state = BufferedState.open(
                directory,
                nanos::get,
                new StoredState.Options(1 << 30, TABLE_BYTES, BUFFER_BYTES, KeyIndex.FULL_HASH_MASK, observer));
        state.setAmpleSpace(true);
        for (int key = 0; key < KEYS; key++) {
            put(key, VALUE_BYTES);
        }
        state.checkpoint();
        start = state.lastApplied();
        previousIndexes.clear();
    }

    @AfterEach
    void close() {
        commits.release();
        state.close();
    }

    private void put(int key, int valueBytes) {
        state.put(("key " + key).getBytes(StandardCharsets.UTF_8), new byte[valueBytes]);
        state.applied(state.lastApplied() + 1);
    }

    /** Starts with a repeated key, so that the first estimate of the working set does not depend on chance. */
    private void overwrite(int keys, int puts) {
        for (int i = 0; i < puts; i++) {
            put(i < 2 ? 0 : random.nextInt(keys), VALUE_BYTES);
        }
    }

    /** Returns how many puts the first checkpoint included. It includes all of them if none was due before. */
    private long putsInFirstCheckpoint() {
        state.checkpoint();
        return previousIndexes.stream()
                        .filter(index -> index > start)
                        .findFirst()
                        .orElse(state.durableIndex())
                - start;
    }

    @Test
    void overwritesAreCheckpointedOnceTheLogIsSeveralTimesTheirSize() {
        overwrite(FEW_KEYS, 6 * FEW_KEYS);
        assertThat(putsInFirstCheckpoint()).isBetween(3L * FEW_KEYS, 5L * FEW_KEYS);
    }

    @Test
    void memoryOfOverwrittenValuesIsReusedForOtherSizes() {
        put(0, VALUE_BYTES);
        for (int i = 0; i < 40; i++) {
            put(0, 1 + random.nextInt(2 * VALUE_BYTES));
        }
        assertThat(state.allocatedBufferBytes()).isEqualTo(WriteBuffer.SLAB_BYTES);
    }

    @Test
    void newKeysAndSmallValuesAllocateNothing() {
        put(KEYS, VALUE_BYTES);
        put(KEYS, VALUE_BYTES);
        put(0, WriteBuffer.VALUE_BYTES_MIN - 1);
        assertThat(state.allocatedBufferBytes()).isZero();
    }

    @Test
    void memoryIsFreedWhenTheLoadEnds() {
        overwrite(FEW_KEYS, 2 * FEW_KEYS);
        assertThat(state.allocatedBufferBytes()).isGreaterThan(4 * TABLE_BYTES);
        state.checkpoint();
        assertThat(state.allocatedBufferBytes()).isLessThan(2 * TABLE_BYTES);
        put(0, 1);
        state.checkpoint();
        assertThat(state.allocatedBufferBytes()).isZero();
    }

    @Test
    void valuesThatAreWrittenOnlyOnceAreNotDeferred() {
        for (int key = 0; key < FEW_KEYS; key++) {
            put(key, VALUE_BYTES);
        }
        assertThat(putsInFirstCheckpoint()).isLessThanOrEqualTo(TABLE_BYTES / 4 / VALUE_BYTES);
    }

    @Test
    void lightLoadIsNotDeferred() {
        for (int i = 0; i < FEW_KEYS; i++) {
            nanos.addAndGet(MILLISECONDS.toNanos(10));
            put(i / 2, VALUE_BYTES);
        }
        assertThat(putsInFirstCheckpoint()).isLessThanOrEqualTo(2 * TABLE_BYTES / VALUE_BYTES);
    }

    /** The quota counts only checkpointed data. */
    @Test
    void growingValuesAreCheckpointedAsEarlyAsNewOnes() {
        overwrite(FEW_KEYS, FEW_KEYS);
        for (int key = 0; key < FEW_KEYS; key++) {
            put(key, 2 * VALUE_BYTES);
        }
        assertThat(putsInFirstCheckpoint() - FEW_KEYS).isBetween(1L, (long) TABLE_BYTES / VALUE_BYTES);
    }

    @Test
    void requestEndsTheDeferralOnce() {
        overwrite(FEW_KEYS, FEW_KEYS);
        state.requestCheckpoint();
        awaitCheckpoint();
        start = state.lastApplied();
        overwrite(FEW_KEYS, FEW_KEYS);
        assertThat(putsInFirstCheckpoint()).isEqualTo(FEW_KEYS);
    }

    @Test
    void requestStartsACheckpointAfterTheMinimumPause() {
        put(0, 1);
        state.requestCheckpoint();
        nanos.addAndGet(CheckpointSchedule.REQUESTED_PAUSE_NANOS - 1);
        put(1, 1);
        nanos.incrementAndGet();
        put(2, 1);
        put(3, 1);
        assertThat(putsInFirstCheckpoint()).isEqualTo(3);
    }

    @Test
    void requestForCheckpointedDataDoesNotAffectLaterWrites() {
        state.requestCheckpoint();
        nanos.addAndGet(CheckpointSchedule.REQUESTED_PAUSE_NANOS);
        put(0, 1);
        put(1, 1);
        assertThat(putsInFirstCheckpoint()).isEqualTo(2);
    }

    @Test
    void lackOfDiskSpaceEndsTheDeferral(@TempDir Path other) {
        try (DataDirectory data = DataDirectory.open(other, "space", new NodeId(1));
                LmdbLog log = LmdbLog.open(data, 1 << 30, CommitObserver.NONE)) {
            new DiskSpace(data, log, state, new DiskSpace.Limits(1 << 30, 0)).measure();
            overwrite(FEW_KEYS, FEW_KEYS);
            assertThat(state.durableIndex()).isEqualTo(start);
            new DiskSpace(data, log, state, new DiskSpace.Limits(1 << 30, Long.MAX_VALUE / 2)).measure();
        }
        awaitCheckpoint();
        overwrite(FEW_KEYS, FEW_KEYS);
        assertThat(state.allocatedBufferBytes()).isLessThan(2 * TABLE_BYTES);
    }

    private void awaitCheckpoint() {
        await().until(() -> state.hasCapacity() && state.memoryBytes() == 0);
        assertThat(state.durableIndex()).isEqualTo(state.lastApplied());
    }

    @Test
    void applyingContinuesDuringACheckpointUntilTheBufferIsExhausted() {
        commits.acquireUninterruptibly();
        overwrite(FEW_KEYS, 2);
        int puts = 2;
        for (; state.hasCapacity() && puts < 10 * KEYS; puts++) {
            put(random.nextInt(KEYS), VALUE_BYTES);
        }
        assertThat(state.hasCapacity()).isFalse();
        assertThat(state.allocatedBufferBytes()).isEqualTo(BUFFER_BYTES);
        assertThat(state.memoryBytes()).isBetween(BUFFER_BYTES * 7L / 8, (long) BUFFER_BYTES);
        commits.release();
        assertThat(putsInFirstCheckpoint()).isBetween(BUFFER_BYTES / 2L / VALUE_BYTES, puts - 1L);
    }

    @Test
    void deferralIsLimitedByAgeAndByTheTimeSinceTheLastOverwrite() {
        MemTable table = new MemTable(new WriteBuffer(BUFFER_BYTES));
        byte[] key = {1};
        byte[] value = new byte[1 << 20];
        table.putBuffered(key, value, true, value.length);
        for (int i = 0; i < 150; i++) { // A heavy load even when spread over 30 seconds.
            table.put(key, value, false);
        }
        CheckpointDeferral deferral = new CheckpointDeferral(TABLE_BYTES, BUFFER_BYTES);
        assertThat(deferral.allows(table, 0, SECONDS.toNanos(29), SECONDS.toNanos(4), 1))
                .isTrue();
        assertThat(deferral.allows(table, 0, SECONDS.toNanos(30), SECONDS.toNanos(4), 1))
                .isFalse();
        assertThat(deferral.allows(table, 0, SECONDS.toNanos(29), SECONDS.toNanos(5), 1))
                .isFalse();
        table.clear(0);
    }
}
