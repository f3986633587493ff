package io.balsa.server;

import io.balsa.base.platform.Daemons;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.SpaceStatus;
import io.balsa.node.StorageException;
import io.balsa.raft.NodeId;
import io.balsa.storage.DiskSpace;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the free disk space of all voters several times per second on a dedicated thread, and logs changes. Writes use
 * the cached result.
 */
final class DiskSpaceMonitor implements SpaceStatus, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.server.DiskSpaceMonitor");
    private static final long CHECK_INTERVAL_MILLIS = 250;
    private static final long STOP_SECONDS_MAX = 5;

    private final NodeId self;
    private final DiskSpace space;
    private final SpaceStatus otherVoters;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("balsa-space"));
    private boolean measurementFailed;
    private volatile @Nullable SpaceAlarm latestAlarm;

    /** Creates a monitor for the local {@code space} and for the status that the other voters report. */
    DiskSpaceMonitor(NodeId self, DiskSpace space, SpaceStatus otherVoters) {
        this.self = self;
        this.space = space;
        this.otherVoters = otherVoters;
    }

    /** Starts the checks. {@code fileChecks} share the thread, because they too may block on the disk. */
    void start(Runnable... fileChecks) {
        for (Runnable check : fileChecks) {
            var _ = thread.scheduleWithFixedDelay(check, 0, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
        var _ = thread.scheduleWithFixedDelay(this::checkAndLogErrors, 0, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public @Nullable SpaceAlarm spaceAlarm() {
        return latestAlarm;
    }

    /** Runs one check and logs any exception, which would otherwise cancel the periodic task. */
    private void checkAndLogErrors() {
        try {
            check();
        } catch (RuntimeException bug) {
            LOG.error("{}: cannot determine free disk space", self, bug);
        }
    }

    private void check() {
        try {
            space.measure();
            measurementFailed = false;
        } catch (StorageException failure) { // Not fatal here: the next write detects a failed disk.
            if (!measurementFailed) {
                LOG.warn("{}: {}", self, failure.getMessage());
            }
            measurementFailed = true;
        }
        SpaceAlarm before = latestAlarm;
        SpaceAlarm own = space.spaceAlarm();
        SpaceAlarm now = own == null ? otherVoters.spaceAlarm() : own;
        latestAlarm = now;
        if (before == null && now != null) {
            LOG.error(
                    "{}: {} is low on storage space: {}. Writes that add data are"
                            + " rejected until space is available; reads and deletes still work",
                    self,
                    own == null ? "another voter" : "this server",
                    own != null && space.isMapFull() ? describeMap(own) : describe(now));
        } else if (before != null && now == null) {
            LOG.info(
                    "{}: storage space recovered: {} MiB available on this server", self, space.freeSpaceBytes() >> 20);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            var _ = thread.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static String describeMap(SpaceAlarm alarm) {
        return "the data and the history need more than half of the state's map, or " + (alarm.limit() >> 20)
                + " MiB. Delete keys, lower the limit of history, or restart with a larger --state-map-gb and enough"
                + " address space (ulimit -v, or LimitAS under systemd)";
    }

    private static String describe(SpaceAlarm alarm) {
        return switch (alarm.kind()) {
            case QUOTA -> "the data takes " + alarm.actual() + " bytes, and --quota-mb allows " + alarm.limit();
            case DISK ->
                alarm.actual() + " bytes are free or reusable, and --min-free-mb or --state-map-gb requires "
                        + alarm.limit();
        };
    }
}
