package io.balsa.port.http.admin;

import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.kv.Query;
import io.balsa.kv.Role;
import io.balsa.node.Consistency;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.ResponseStream;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.report.metrics.SnapshotMeters;
import io.balsa.storage.backup.BackupFrame;
import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.backup.Backups;
import io.balsa.storage.backup.CheckpointWait;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/snapshot}: streams a full backup from any server. The backup includes every write acknowledged before the
 * request: it performs a linearizable read, then waits for a checkpoint that covers that read. The exception is a
 * server whose files were deleted: if no leader is left, it gives what it has, marked as a last resort.
 */
public final class BackupService implements Service {
    private final NodeGateway gateway;
    private final Responses responses;
    private final Backups backups;
    private final Supplier<String> clusterId;
    private final Supplier<String> clusterUuid;
    private final SnapshotMeters meters;

    public BackupService(
            NodeGateway gateway,
            Backups backups,
            Supplier<String> clusterId,
            Supplier<String> clusterUuid,
            SnapshotMeters meters) {
        this.gateway = gateway;
        this.responses = gateway.responses;
        this.backups = backups;
        this.clusterId = clusterId;
        this.clusterUuid = clusterUuid;
        this.meters = meters;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/snapshot", exchange -> begin(exchange, routes))
                .requires(RoutePermission.BACKUP)
                .parameters(TIMEOUT)
                .audited();
    }

    private void begin(Exchange exchange, Routes routes) {
        exchange.delegate();
        boolean isLastResort = responses.mayHoldLastCopy();
        // Check the permission again: authentication may have been turned on since the request was admitted.
        gateway.readFirst(
                exchange,
                new Query.CheckPermission(Role.ClusterPermission.BACKUP),
                isLastResort ? Consistency.STALE : Consistency.LINEARIZABLE,
                permitted -> await(exchange, routes, isLastResort));
    }

    private void await(Exchange exchange, Routes routes, boolean isLastResort) {
        new CheckpointWait(backups, () -> responses.node.status().state().snapshotIndex(), routes::after)
                .then(
                        () -> open(exchange, isLastResort),
                        () -> exchange.response().send(Problems.notDurable()));
    }

    private void open(Exchange exchange, boolean isLastResort) {
        exchange.runBlocking(
                () -> new Opened(backups.open()), opened -> send(exchange, opened.reading(), isLastResort));
    }

    /** Carries a nullable result from a worker thread. */
    private record Opened(Backups.@Nullable Reading reading) {}

    private void send(Exchange exchange, Backups.@Nullable Reading reading, boolean isLastResort) {
        if (reading == null) {
            exchange.response().send(Problem.busy("another backup is already in progress on this server", 1, 2));
            return;
        }
        exchange.setAuditTarget("all data at index " + reading.index());
        // The store ends a stalled backup, and logs why. A rate limiter may pause for longer than other responses
        // allow.
        exchange.response().mayStall();
        exchange.response().stream(200, Headers.OCTETS, new BackupSource(exchange, reading, isLastResort));
    }

    /** Streams one backup, reading one chunk at a time while the client keeps up. Owned by the event loop. */
    private final class BackupSource implements ResponseStream.Source {
        private final Exchange exchange;
        private final Backups.Reading reading;
        private final boolean isLastResort;
        private boolean started;
        private boolean readInFlight;
        private boolean isClosed;

        BackupSource(Exchange exchange, Backups.Reading reading, boolean isLastResort) {
            this.exchange = exchange;
            this.reading = reading;
            this.isLastResort = isLastResort;
        }

        @Override
        public boolean isDownload() {
            return true;
        }

        @Override
        public void proceed(ResponseStream stream) {
            if (!started) {
                started = true;
                stream.write(
                        new BackupHead(clusterId.get(), clusterUuid.get(), reading.index(), Instant.now(), isLastResort)
                                .line());
            }
            if (!readInFlight) {
                readInFlight = true;
                exchange.runBlocking(this::read, frame -> onFrame(stream, frame.orElse(null)));
            }
        }

        /** Returns nothing if the backup was aborted. */
        private Optional<BackupFrame> read() {
            try {
                return Optional.of(BackupFrame.next(reading));
            } catch (IllegalStateException aborted) { // The store has logged the reason.
                return Optional.empty();
            }
        }

        private void onFrame(ResponseStream stream, @Nullable BackupFrame frame) {
            readInFlight = false;
            if (isClosed) {
                reading.close();
            } else if (frame == null) {
                stream.abort();
            } else {
                frame.buffers().forEach(stream::write);
                if (frame.isLast()) {
                    stream.end();
                    if (!isLastResort) {
                        meters.backedUp(Instant.now());
                    }
                } else if (stream.isWritable()) {
                    proceed(stream);
                }
            }
        }

        @Override
        public void closed() {
            isClosed = true;
            if (!readInFlight) {
                reading.close();
            }
        }
    }
}
