package io.balsa.storage.state;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a checkpoint that is due may wait, because the {@link WriteBuffer} absorbs a heavy load of
 * overwrites. Such a load is limited by disk bandwidth, and only the last value of each key has to be written. Any other
 * load gains nothing from a larger checkpoint, and keeps its {@link CheckpointSchedule}.
 */
final class CheckpointDeferral {
    /** Limits the age of the state on disk, and thus of a snapshot for a follower. */
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** After the last overwrite, a checkpoint waits no longer than it does for any other change. */
    private static final long IDLE_NANOS_MAX = CheckpointSchedule.AGE_NANOS_MAX;

    private static final double BYTES_PER_NANO_MIN = (4 << 20) / 1e9;

    /**
     * Limits the changes since the last checkpoint, which a restart replays, to this multiple of the buffered values.
     * Waiting longer would save little.
     */
    private static final int CHANGED_TIMES_MAX = 5;

    /** The share of the buffer at which waiting ends. The rest receives changes while the checkpoint is written. */
    private static final double BUFFER_SHARE_MAX = 0.75;

    /** How far the estimated size of the overwritten keys may exceed the buffer. Small samples vary widely. */
    private static final double WORKING_SET_TIMES_MAX = 1.5;

    private final long tableBytes;
    private final long bufferBytes;

    /**
     * @param tableBytes the capacity of a memtable
     * @param bufferBytes the capacity of the write buffer
     */
    CheckpointDeferral(long tableBytes, long bufferBytes) {
        this.tableBytes = tableBytes;
        this.bufferBytes = bufferBytes;
    }

    /**
     * Returns whether the checkpoint of the active memtable may wait.
     *
     * @param changedBytes the size of all changes to it, including those that were overwritten
     * @param ageNanos the age of its oldest change
     * @param idleNanos the age of its newest buffered value
     * @param factor the schedule's random factor for thresholds
     */
    boolean allows(MemTable table, long changedBytes, long ageNanos, long idleNanos, double factor) {
        BufferedValues values = table.bufferedValues();
        return absorbsOverwrites(table)
                && values.heldBytes() + values.absorbedBytes() >= BYTES_PER_NANO_MIN * ageNanos
                && idleNanos < factor * IDLE_NANOS_MAX
                && ageNanos < factor * AGE_NANOS_MAX
                && changedBytes < factor * CHANGED_TIMES_MAX * values.heldBytes()
                // New data waits no longer than usual, because the quota counts it only after its checkpoint.
                && table.addedBytes() < factor * tableBytes
                // Only a little jitter here, because a working set that fits should always fit.
                && values.memoryBytes() < (BUFFER_SHARE_MAX - (1 - factor) / 4) * bufferBytes;
    }

    /**
     * Returns whether the keys that are being overwritten roughly fit in the buffer. As in the birthday problem, random
     * writes to a working set of size W overwrite about H²/2W bytes of a table by the time that it holds H.
     */
    boolean absorbsOverwrites(MemTable table) {
        BufferedValues values = table.bufferedValues();
        double held = (double) values.heldBytes();
        return held * held < 2 * WORKING_SET_TIMES_MAX * bufferBytes * values.absorbedBytes();
    }
}
