package io.balsa.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Metrics of snapshot transfers and backups. */
public final class SnapshotMeters {
    private static final Duration[] BUCKETS =
            Meters.millis(10, 100, 1000, 5000, 10_000, 30_000, 60_000, 300_000, 1_800_000);

    private final Meters meters;
    private final Timer sent;
    private final Timer received;
    private final Timer installed;
    private final Counter sentBytes;
    private final Counter receivedBytes;
    /** The time of the last backup, or 0 if there was none since startup. */
    private final AtomicLong backupMillis = new AtomicLong();

    SnapshotMeters(Meters meters) {
        this.meters = meters;
        sent = meters.timer("balsa.snapshots.sent", "Time to send a complete snapshot to a follower", BUCKETS);
        received = meters.timer("balsa.snapshots.received", "Time to receive and store a complete snapshot", BUCKETS);
        installed = meters.timer(
                "balsa.snapshots.installed",
                "Time that the Raft thread spent installing a received snapshot",
                Meters.DISK_BUCKETS);
        sentBytes = meters.counter("balsa.snapshots.chunks.sent", "Bytes of snapshots sent", "bytes");
        receivedBytes =
                meters.counter("balsa.snapshots.chunks.received", "Bytes of snapshots received and stored", "bytes");
    }

    /** Records a completed backup. The first one registers the gauge, which has no meaningful value before that. */
    public void backedUp(Instant now) {
        if (backupMillis.getAndSet(now.toEpochMilli()) == 0) {
            meters.gauge(
                    "balsa.backup.last.timestamp",
                    "Unix time of the last complete backup downloaded from this server",
                    "seconds",
                    backupMillis::get,
                    millis -> millis / 1_000.0);
        }
    }

    /** Records the time to send a complete snapshot, from its first chunk. */
    public void sent(long nanos) {
        sent.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Records the time to receive and store a complete snapshot, from its first chunk. */
    public void received(long nanos) {
        received.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Records the time that the Raft thread took to install a snapshot. */
    public void installed(long nanos) {
        installed.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void chunkSent(int bytes) {
        sentBytes.increment(bytes);
    }

    public void chunkReceived(int bytes) {
        receivedBytes.increment(bytes);
    }

    /** Counts an aborted or unusable snapshot. {@code direction} is {@code sent} or {@code received}. */
    public void failed(String direction) {
        meters.counter(
                        "balsa.snapshots.failed",
                        "Snapshot transfers that were aborted or delivered an unusable snapshot",
                        null,
                        "direction",
                        direction)
                .increment();
    }
}
