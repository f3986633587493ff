package io.balsa.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Snapshots that go to other servers and come from them. */
public final class SnapshotMeters {
    private static final Duration[] BUCKETS =
            Meters.millis(10, 100, 1000, 5000, 10_000, 30_000, 60_000, 300_000, 1_800_000);

    private final Meters meters;
    private final Timer sent;
    private final Timer received;
    private final Timer installed;
    private final Counter sentBytes;
    private final Counter receivedBytes;
    /** 0: none since the start. */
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

    /** A client has taken a whole backup. Without one there is no time of the last: it would be that of the start, or of the big bang. */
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

    /** A whole snapshot was sent, {@code nanos} after its first chunk. */
    public void sent(long nanos) {
        sent.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** A whole snapshot was received and stored, {@code nanos} after its first chunk. */
    public void received(long nanos) {
        received.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** A snapshot has replaced state and log, which took the Raft thread {@code nanos}. */
    public void installed(long nanos) {
        installed.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void chunkSent(int bytes) {
        sentBytes.increment(bytes);
    }

    public void chunkReceived(int bytes) {
        receivedBytes.increment(bytes);
    }

    /** A snapshot was not {@code sent} to its end, or could not be used as {@code received}. */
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
