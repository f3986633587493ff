package io.balsa.storage;

import io.balsa.node.DiskUsage;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.SpaceStatus;
import io.balsa.node.StorageException;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.SnapshotSpace;
import io.balsa.storage.state.StoredState;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/**
 * Checks a server's disk usage against the quota, the minimum free space and the state's map. The state reuses its freed pages or
 * returns them to the file system, so they count as free space. Deletes alone can therefore clear both alarms, provided that the store itself
 * filled the disk. Each alarm clears with a margin, to avoid flapping. One thread calls {@link #measure}, and any
 * thread may read the results.
 */
public final class DiskSpace implements SpaceStatus {
    /**
     * The quota alarm clears when the state shrinks to 90% of the quota. The disk alarm clears at 110% of the minimum
     * free space.
     */
    private static final int QUOTA_CLEARS_TENTHS = 9;

    private static final int FREE_CLEARS_TENTHS = 11;

    /**
     * Free pages inside the data files count toward the minimum free space, but a quarter of that minimum must be free
     * on the file system itself. The reason is that the log cannot use free pages of the state file.
     *
     * <p>This requirement is waived while both files have spare pages. Deletes never shrink the files, so deleting keys
     * could otherwise never clear the alarm.
     */
    private static final int FILE_SYSTEM_FREE_DIVISOR = 4;

    /**
     * The free space beyond the minimum, in multiples of the write buffer, that allows deferring checkpoints. It covers
     * the longer log and the larger checkpoints, for which both files grow permanently.
     */
    private static final int AMPLE_BUFFERS = 8;

    /** The log that is retained for a lagging follower even on a full disk. The log's file is preallocated by as much. */
    private static final long RETAINABLE_LOG_BYTES_MIN = 16 << 20;

    /** The live data may fill 1/2 of the state's map. The rest is for garbage, and for the writes that precede an alarm. */
    private static final int MAP_FREE_DIVISOR = 2;

    private static final long LOG_SPARE_BYTES_MIN = 8 << 20;
    private static final long STATE_SPARE_BYTES_MIN = 2 * BufferedState.TABLE_BYTES_DEFAULT;

    /**
     * One measurement of disk usage, in bytes.
     *
     * @param stateBytes the size of the state's live data, excluding history and the stored results of retries
     * @param reusableBytes the reusable space inside the state and log files
     * @param freeBytes the free space on the file system
     * @param hasSparePages whether both the log and the state can accept more writes without growing
     */
    record Measurement(long stateBytes, long reusableBytes, long freeBytes, boolean hasSparePages) {}

    /** The configured maximum size of the state, and the minimum free disk space. */
    public record Limits(long quotaBytes, long minFreeBytes) {}

    private final DataDirectory directory;
    private final SnapshotSpace snapshotSpace;
    private final LmdbLog log;
    private final BufferedState state;
    private final Limits limits;
    private final ReserveFile reserve;
    private final long mapBytes;

    /** Cached, because the JDK reads the entire mount table to find it. */
    private @Nullable FileStore fileStore;

    private volatile @Nullable SpaceAlarm spaceAlarm;
    private volatile boolean isMapFull;
    private volatile long freeSpaceBytes = Long.MAX_VALUE;
    private volatile DiskUsage usage = DiskUsage.UNKNOWN;

    public DiskSpace(DataDirectory directory, LmdbLog log, BufferedState state, Limits limits) {
        this.directory = directory;
        this.log = log;
        this.state = state;
        this.limits = limits;
        this.mapBytes = state.mapBytes();
        // A snapshot must leave enough free space on the file system not to raise the alarm.
        long marginBytes = limits.minFreeBytes() / 10 * FREE_CLEARS_TENTHS / FILE_SYSTEM_FREE_DIVISOR;
        this.snapshotSpace = new SnapshotSpace(state, directory.incomingState(), marginBytes);
        this.reserve = new ReserveFile(directory.path().resolve("reserve"));
    }

    @Override
    public @Nullable SpaceAlarm spaceAlarm() {
        return spaceAlarm;
    }

    /** Returns whether the state's map, and not the disk, has caused the {@link #spaceAlarm}. */
    public boolean isMapFull() {
        return isMapFull;
    }

    /** Returns the highest size limit of history that leaves as much of the state's map to the keys. */
    public long historyBytesMax() {
        return mapBytes / MAP_FREE_DIVISOR / 2;
    }

    public SnapshotSpace snapshotSpace() {
        return snapshotSpace;
    }

    /** Returns the result of the last {@link #measure}. */
    public DiskUsage usage() {
        return usage;
    }

    /** Returns the writable space, including reusable LMDB pages, as of the last {@link #measure}. */
    public long freeSpaceBytes() {
        return freeSpaceBytes;
    }

    /** Returns the size of the state as it counts against the quota. */
    public long quotaUsedBytes() {
        return state.quotaBytes();
    }

    /** Measures disk usage and updates the alarm. Must not be called concurrently. */
    public void measure() {
        long receivedBytes = snapshotSpace.receivedBytes();
        long free;
        try {
            FileStore store = fileStore == null ? Files.getFileStore(directory.path()) : fileStore;
            fileStore = store;
            free = store.getUsableSpace();
        } catch (IOException failure) {
            throw new StorageException(
                    "cannot determine the free space in " + directory.path() + ": " + failure, failure);
        }
        reserve.update(free, limits.minFreeBytes());
        state.setAmpleSpace(free - limits.minFreeBytes() >= AMPLE_BUFFERS * state.bufferBytes());
        // The log's file does not shrink while the server runs, so it may take only half of the available space.
        log.setRetainableBytes(
                Math.max(RETAINABLE_LOG_BYTES_MIN, log.usedBytes() / 2 + (free - limits.minFreeBytes()) / 2));
        long stateFileBytes = state.fileBytes();
        long logFileBytes = directory.log().resolve(StoredState.FILE).toFile().length();
        // An incoming snapshot either replaces the state or is deleted, so it must not stop the cluster's writes. It is
        // measured twice, because it may have grown or disappeared in between.
        long stateReusable = Math.max(0, stateFileBytes - state.liveBytes())
                + Math.max(receivedBytes, snapshotSpace.receivedBytes());
        long logReusable = Math.max(0, log.usedBytes() - log.liveBytes());
        // Free pages in the log's file cannot hold state data. They therefore count as free space only up to a quarter
        // of the configured minimum.
        long reusable = stateReusable + Math.min(logReusable, limits.minFreeBytes() / FILE_SYSTEM_FREE_DIVISOR);
        freeSpaceBytes = free + reusable;
        long logSpare = logFileBytes - log.liveBytes();
        long stateSpare = state.freePageBytes() - Math.max(0, state.usedBytes() - stateFileBytes);
        boolean hasSparePages = logSpare >= LOG_SPARE_BYTES_MIN && stateSpare >= STATE_SPARE_BYTES_MIN;
        SpaceAlarm mapAlarm = evaluateMap(state.liveBytes(), mapBytes, isMapFull);
        isMapFull = mapAlarm != null;
        spaceAlarm = mapAlarm != null
                ? mapAlarm
                : evaluate(new Measurement(quotaUsedBytes(), reusable, free, hasSparePages), limits, spaceAlarm);
        usage = new DiskUsage(
                stateFileBytes + logFileBytes,
                state.liveBytes(),
                free,
                state.snapshotBytes(),
                snapshotSpace.missingBytes());
        SpaceAlarm alarm = spaceAlarm;
        if (alarm != null && alarm.kind() == SpaceAlarm.Kind.DISK && stateFileBytes < state.usedBytes() / 10 * 9) {
            // On a compressing file system, the size of the free pages is unknown until they are released.
            state.releaseFreePages();
        }
    }

    /** Treats the map like a disk, because it also holds what the quota exempts, and deletes must not move values into history. */
    private static @Nullable SpaceAlarm evaluateMap(long liveBytes, long mapBytes, boolean wasFull) {
        long required = mapBytes / MAP_FREE_DIVISOR;
        long free = Math.max(0, mapBytes - liveBytes);
        return free < (wasFull ? required / 10 * FREE_CLEARS_TENTHS : required)
                ? new SpaceAlarm(SpaceAlarm.Kind.DISK, required, free)
                : null;
    }

    static @Nullable SpaceAlarm evaluate(Measurement measure, Limits limits, @Nullable SpaceAlarm before) {
        // The disk alarm takes precedence over the quota alarm, because only the disk alarm also stops history from
        // growing.
        boolean wasFull = before != null && before.kind() == SpaceAlarm.Kind.DISK;
        long minimum = wasFull ? limits.minFreeBytes() / 10 * FREE_CLEARS_TENTHS : limits.minFreeBytes();
        long freeSpace = measure.freeBytes() + measure.reusableBytes();
        if (freeSpace < minimum) {
            return new SpaceAlarm(SpaceAlarm.Kind.DISK, limits.minFreeBytes(), freeSpace);
        }
        if (measure.freeBytes() < minimum / FILE_SYSTEM_FREE_DIVISOR && !measure.hasSparePages()) {
            return new SpaceAlarm(
                    SpaceAlarm.Kind.DISK, limits.minFreeBytes() / FILE_SYSTEM_FREE_DIVISOR, measure.freeBytes());
        }
        boolean wasOverQuota = before != null && before.kind() == SpaceAlarm.Kind.QUOTA;
        long quota = wasOverQuota ? limits.quotaBytes() / 10 * QUOTA_CLEARS_TENTHS : limits.quotaBytes();
        if (measure.stateBytes() > quota) {
            return new SpaceAlarm(SpaceAlarm.Kind.QUOTA, limits.quotaBytes(), measure.stateBytes());
        }
        return null;
    }
}
