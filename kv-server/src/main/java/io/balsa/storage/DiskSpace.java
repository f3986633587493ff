package io.balsa.storage;

import io.balsa.node.SpaceShortage;
import io.balsa.node.SpaceStatus;
import io.balsa.node.StorageException;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.LmdbState;
import io.balsa.storage.state.StoredState;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/**
 * Periodically checks a server's disk usage against the quota and the minimum free space. Pages that LMDB has freed
 * count as room, since it never shrinks a file and writes to them again: so a quota is cleared by deletes alone, and so
 * is a disk that the store itself has filled. Both clear a little later than they strike, lest every other write be
 * refused. Measured by one thread; asked by any.
 */
public final class DiskSpace implements SpaceStatus {
    /** In tenths: what the state must fall to of its quota, and what must be free of the least, before it clears. */
    private static final int QUOTA_CLEARS_TENTHS = 9;

    private static final int FREE_CLEARS_TENTHS = 11;

    /**
     * A quarter of min-free must be free on the file system itself, because the log cannot use the state's pages. The files never
     * shrink, so this is waived while each of them has spare pages.
     */
    private static final int FILE_SYSTEM_FREE_DIVISOR = 4;

    private static final long LOG_SPARE_BYTES_MIN = 8 << 20;
    private static final long STATE_SPARE_BYTES_MIN = 2 * LmdbState.TABLE_BYTES_DEFAULT;

    /**
     * What is measured, in bytes.
     *
     * @param stateBytes pages of the state that are in use, without history
     * @param reusableBytes pages of state and log that are free in their files
     * @param freeBytes on the file system
     * @param hasSparePages whether both the log and the state can take more writes without growing
     */
    record Measure(long stateBytes, long reusableBytes, long freeBytes, boolean hasSparePages) {}

    /**
     * What is wanted, in bytes.
     *
     * @param quotaBytes the most that the state's pages may take
     * @param minFreeBytes the least that must be free
     */
    public record Limits(long quotaBytes, long minFreeBytes) {}

    private final DataDirectory directory;
    private final LmdbLog log;
    private final LmdbState state;
    private final Limits limits;
    private final ReserveFile reserve;

    /** Found once: the JDK reads all mounts for it. */
    private @Nullable FileStore fileStore;

    private volatile @Nullable SpaceShortage shortage;
    private volatile long roomBytes = Long.MAX_VALUE;

    public DiskSpace(DataDirectory directory, LmdbLog log, LmdbState state, Limits limits) {
        this.directory = directory;
        this.log = log;
        this.state = state;
        this.limits = limits;
        this.reserve = new ReserveFile(directory.path().resolve("reserve"));
    }

    @Override
    public @Nullable SpaceShortage shortage() {
        return shortage;
    }

    public Limits limits() {
        return limits;
    }

    /** What can still be written, freed pages included; as of the last {@link #measure}. */
    public long roomBytes() {
        return roomBytes;
    }

    /** Returns the size of the state as it counts against the quota. */
    public long quotaUsedBytes() {
        return state.quotaBytes();
    }

    /** Looks at the disk. On one thread. */
    public void measure() {
        long free;
        try {
            FileStore store = fileStore == null ? Files.getFileStore(directory.path()) : fileStore;
            fileStore = store;
            free = store.getUsableSpace();
        } catch (IOException failure) {
            throw new StorageException(
                    "cannot determine the free space in " + directory.path() + ": " + failure, failure);
        }
        reserve.keep(free, limits.minFreeBytes());
        long ofState = Math.max(0, state.usedBytes() - state.liveBytes());
        long ofLog = Math.max(0, log.usedBytes() - log.liveBytes());
        // The state cannot use the log's pages, so they count only for the log's share of the minimum.
        long reusable = ofState + Math.min(ofLog, limits.minFreeBytes() / FILE_SYSTEM_FREE_DIVISOR);
        roomBytes = free + reusable;
        long logSpare = directory.log().resolve(StoredState.FILE).toFile().length() - log.liveBytes();
        boolean hasSparePages = logSpare >= LOG_SPARE_BYTES_MIN && state.freePageBytes() >= STATE_SPARE_BYTES_MIN;
        shortage = judge(new Measure(quotaUsedBytes(), reusable, free, hasSparePages), limits, shortage);
    }

    static @Nullable SpaceShortage judge(Measure measure, Limits limits, @Nullable SpaceShortage before) {
        // A full disk takes precedence over the quota, because it also limits history.
        boolean wasFull = before != null && before.kind() == SpaceShortage.Kind.DISK;
        long least = wasFull ? limits.minFreeBytes() / 10 * FREE_CLEARS_TENTHS : limits.minFreeBytes();
        long room = measure.freeBytes() + measure.reusableBytes();
        if (room < least) {
            return new SpaceShortage(SpaceShortage.Kind.DISK, limits.minFreeBytes(), room);
        }
        if (measure.freeBytes() < least / FILE_SYSTEM_FREE_DIVISOR && !measure.hasSparePages()) {
            return new SpaceShortage(
                    SpaceShortage.Kind.DISK, limits.minFreeBytes() / FILE_SYSTEM_FREE_DIVISOR, measure.freeBytes());
        }
        boolean wasOverQuota = before != null && before.kind() == SpaceShortage.Kind.QUOTA;
        long quota = wasOverQuota ? limits.quotaBytes() / 10 * QUOTA_CLEARS_TENTHS : limits.quotaBytes();
        if (measure.stateBytes() > quota) {
            return new SpaceShortage(SpaceShortage.Kind.QUOTA, limits.quotaBytes(), measure.stateBytes());
        }
        return null;
    }
}
