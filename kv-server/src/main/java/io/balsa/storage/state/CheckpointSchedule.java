package io.balsa.storage.state;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Decides when the active memtable is due for a checkpoint. A flush of the log waits for whatever else the disk is
 * writing, so the schedule keeps checkpoints small when that costs little, and at different times on different servers.
 *
 * <p>Used only by the state's thread.
 */
final class CheckpointSchedule {
    static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** The minimum pause before a requested checkpoint, so that repeated backups cannot cause continuous ones. */
    static final long REQUESTED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * A checkpoint is due once the bytes written reach this multiple of the memtable size. Overwriting a few keys never
     * fills a memtable, but the Raft log must retain those writes until a checkpoint.
     */
    private static final int CHANGED_TABLES = 8;

    /** Under a light load, changes are written in slices of about this size. One delays a log flush by about 1 ms. */
    private static final long SLICE_BYTES = 256 << 10;

    /** The minimum age of a slice. A heavy load reaches a size limit first, and so keeps its larger checkpoints. */
    private static final long SLICE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The lower bound of a random factor for all thresholds. All servers apply the same entries at the same time, so
     * without this jitter they would checkpoint simultaneously, and no majority would have an idle disk.
     */
    private static final double FACTOR_MIN = 0.75;

    private final long tableBytes;
    private final RandomGenerator random;
    private double factor;

    /** @param tableBytes the capacity of a memtable */
    CheckpointSchedule(long tableBytes, RandomGenerator random) {
        this.tableBytes = tableBytes;
        this.random = random;
        checkpointStarted();
    }

    /**
     * Returns whether a checkpoint should start now.
     *
     * @param heldBytes the size of the active memtable
     * @param changedBytes the size of all changes to it, including those that were overwritten
     * @param ageNanos the age of its oldest change
     */
    boolean isDue(long heldBytes, long changedBytes, long ageNanos) {
        // A large memtable saves disk writes only by absorbing overwrites. If there are few, checkpoint at a quarter of
        // the size, or in slices.
        boolean absorbsOverwrites = changedBytes > heldBytes;
        return heldBytes >= factor * (absorbsOverwrites ? tableBytes : tableBytes / 4.0)
                || changedBytes >= factor * CHANGED_TABLES * tableBytes
                || ageNanos >= factor * AGE_NANOS_MAX
                || (!absorbsOverwrites && heldBytes >= factor * SLICE_BYTES && ageNanos >= factor * SLICE_NANOS_MIN);
    }

    /** Returns the random factor for the thresholds of the next checkpoint. */
    double factor() {
        return factor;
    }

    /** Picks the thresholds for the next checkpoint. */
    void checkpointStarted() {
        factor = random.nextDouble(FACTOR_MIN, 1);
    }
}
