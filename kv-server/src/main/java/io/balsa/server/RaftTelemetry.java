package io.balsa.server;

import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.raft.Divergence;
import io.balsa.raft.EntryId;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.raft.Transition;
import io.balsa.raft.Vote;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.report.elections.PauseHistory;
import io.balsa.report.health.SpeedMeter;
import io.balsa.report.metrics.Metrics;
import io.balsa.storage.state.SnapshotObserver;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports Raft and snapshot events to the metrics, the election journal and the log. Thread-safe. */
final class RaftTelemetry implements Observer, SnapshotObserver {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    /** Log flushes that take less time than this cannot cause an election, so they are not recorded. */
    private static final long RECORDED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SLOW_WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeId self;
    private final Metrics metrics;
    private final ElectionJournal journal;
    private final PauseHistory commits;
    private final SpeedMeter speed;
    private final long slowCommitMillis;
    private long suppressedWarnings;
    private long lastCompactionWarningNanos = System.nanoTime() - SLOW_WARNING_INTERVAL_NANOS;
    private long lastSlowWarningNanos = System.nanoTime() - SLOW_WARNING_INTERVAL_NANOS;

    /**
     * @param commits records slow log flushes for the election journal
     * @param slowCommitMillis the duration from which a log flush is logged and counted as slow
     */
    RaftTelemetry(
            NodeId self,
            Metrics metrics,
            ElectionJournal journal,
            PauseHistory commits,
            SpeedMeter speed,
            long slowCommitMillis) {
        this.self = self;
        this.metrics = metrics;
        this.journal = journal;
        this.commits = commits;
        this.speed = speed;
        this.slowCommitMillis = slowCommitMillis;
    }

    @Override
    public void turnBegins(long nowNanos) {
        metrics.raft().turnBegins(nowNanos);
    }

    @Override
    public void turn(long nanos, int inputs) {
        metrics.raft().turn(nanos);
        journal.turn();
    }

    @Override
    public void applied(long nanos) {
        metrics.requests().proposalCommitted(nanos);
    }

    @Override
    public void writeRefused(Refusal reason) {
        metrics.requests().proposalFailed(label(reason));
    }

    @Override
    public void writeUncertain(Uncertainty reason) {
        metrics.requests().proposalFailed(label(reason));
    }

    @Override
    public void readServed(Consistency consistency, long nanos) {
        metrics.requests().readServed(label(consistency), nanos);
    }

    @Override
    public void readRefused(Refusal reason) {
        metrics.requests().readFailed(label(reason));
    }

    @Override
    public void snapshotInstalled(EntryId lastIncluded, long nanos) {
        LOG.info("{} has installed a snapshot up to {} in {} ms", self, lastIncluded, nanos / 1_000_000);
        metrics.snapshots().installed(nanos);
    }

    @Override
    public void chunkRead(SnapshotTransferId transfer, long index, int bytes) {
        metrics.snapshots().chunkSent(bytes);
    }

    @Override
    public void allRead(SnapshotTransferId transfer, long index, long bytes, long nanos) {
        LOG.info(
                "{} has sent a snapshot up to {}: {} bytes in {} ms, {}",
                self,
                index,
                bytes,
                nanos / 1_000_000,
                transfer);
        metrics.snapshots().sent(nanos);
    }

    @Override
    public void readEnded(SnapshotTransferId transfer, long index, long bytes, String reason) {
        LOG.warn(
                "{} stopped sending the snapshot at index {} after {} bytes: {} ({})",
                self,
                index,
                bytes,
                reason,
                transfer);
        metrics.snapshots().failed("sent");
    }

    @Override
    public void backupAborted(long index, long bytes, String reason) {
        LOG.warn("{} aborted the backup at index {} after {} bytes: {}", self, index, bytes, reason);
    }

    @Override
    public void neededEntriesCompacted(long logBytes) {
        if (System.nanoTime() - lastCompactionWarningNanos >= SLOW_WARNING_INTERVAL_NANOS) {
            lastCompactionWarningNanos = System.nanoTime();
            LOG.warn(
                    "{} lacks the space to retain {} MiB of log for a lagging follower, which must start over with a new"
                            + " snapshot. If this repeats, enlarge this server's disk and --log-map-gb, or reduce the writes",
                    self,
                    logBytes >> 20);
        }
    }

    @Override
    public void chunkStored(SnapshotTransferId transfer, int bytes) {
        metrics.snapshots().chunkReceived(bytes);
    }

    @Override
    public void allStored(SnapshotTransferId transfer, long index, long records, long bytes, long nanos) {
        LOG.info(
                "{} has received a snapshot up to {}: {} records, {} bytes in {} ms, {}",
                self,
                index,
                records,
                bytes,
                nanos / 1_000_000,
                transfer);
        metrics.snapshots().received(nanos);
    }

    @Override
    public void rejected(SnapshotTransferId transfer, String reason) {
        LOG.warn("{} cannot use a snapshot: {}, {}", self, reason, transfer);
        metrics.snapshots().failed("received");
    }

    private static String label(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void membership(Membership membership) {
        LOG.info("{}: membership is now {}", self, membership);
    }

    @Override
    public void statesDiffer(Divergence found) {
        LOG.error(
                "{}: the servers' states differ {}. {}",
                self,
                found,
                found.majorityHash() == null
                        ? "The correct state cannot be determined without a majority. If this persists, compare"
                                + " the servers' data and restart the incorrect one with an empty data directory and --join."
                                + " Until then, the leader sends no snapshots"
                        : "The diverged servers " + found.diverged() + " will quarantine their stores automatically");
    }

    @Override
    public void transition(Transition transition) {
        journal.transition(transition);
        LOG.info(
                "{} is {} in term {}, leader {}: {}",
                self,
                transition.role(),
                transition.term(),
                transition.leader() == null ? "unknown" : transition.leader(),
                transition.trigger());
    }

    @Override
    public void vote(Vote vote) {
        journal.vote(vote);
    }

    @Override
    public void heardFromLeader(long term) {
        journal.heardFromLeader(term);
    }

    @Override
    public void committed(long nanos) {
        long now = System.nanoTime();
        speed.flushed(now, nanos);
        if (nanos < RECORDED_NANOS_MIN) {
            return;
        }
        commits.add(now, nanos);
        if (nanos < TimeUnit.MILLISECONDS.toNanos(slowCommitMillis)) {
            return;
        }
        metrics.store().slowCommit();
        if (now - lastSlowWarningNanos < SLOW_WARNING_INTERVAL_NANOS) {
            suppressedWarnings++;
            return;
        }
        LOG.warn(
                "{}: a log commit took {} ms, more than {} ms: the disk is slow, or the process was paused{}",
                self,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                slowCommitMillis,
                suppressedWarnings == 0 ? "" : " (" + suppressedWarnings + " similar messages suppressed)");
        lastSlowWarningNanos = now;
        suppressedWarnings = 0;
    }
}
