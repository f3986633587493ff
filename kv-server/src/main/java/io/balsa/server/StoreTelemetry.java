package io.balsa.server;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.node.StorageException;
import io.balsa.raft.NodeId;
import io.balsa.report.metrics.Metrics;
import io.balsa.storage.Scrub;
import io.balsa.storage.StoreObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports storage events to the metrics and the log. */
final class StoreTelemetry implements StoreObserver {
    private static final Logger CHECKPOINTS = LoggerFactory.getLogger("io.balsa.Checkpoints");

    private final NodeId self;
    private final Metrics metrics;

    StoreTelemetry(NodeId self, Metrics metrics) {
        this.self = self;
        this.metrics = metrics;
    }

    @Override
    public void scrubbed(Scrub.Result read) {
        if (read.records() > 0) {
            LOG.info(
                    "{} verified its store: {} records, {} MiB in {} ms",
                    self,
                    read.records(),
                    read.bytes() >> 20,
                    read.nanos() / 1_000_000);
        }
    }

    @Override
    public void committed(long nanos, int entries, long bytes) {
        metrics.store().logCommit(nanos, entries, bytes);
    }

    @Override
    public void flushedInBackground() {
        metrics.store().backgroundCommit();
    }

    @Override
    public void committed(long nanos) {
        metrics.store().stateCommit(nanos);
    }

    @Override
    public void onDiskFull(StorageException cause) {
        CHECKPOINTS.warn("{}: {} Retrying until disk space is available", self, cause.getMessage());
    }

    @Override
    public void votersNotRecorded(StorageException cause) {
        LOG.warn("{} cannot save the list of voters: {}", self, cause.getMessage());
    }
}
