package io.balsa.port.etcd.cluster;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.SnapshotResponse;
import io.balsa.kv.Role;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.report.metrics.SnapshotMeters;
import io.balsa.storage.backup.BackupFrame;
import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.backup.BackupTrailer;
import io.balsa.storage.backup.Backups;
import io.balsa.storage.backup.CheckpointWait;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code Maintenance.Snapshot}: streams a Balsa backup that includes every write acknowledged before the call. */
public final class SnapshotService implements Service {
    /** Reserved in the response memory for a chunk and its copies. */
    private static final int RESERVED_BYTES = 1 << 20;

    private final EtcdNode node;
    private final Backups backups;
    private final Supplier<String> clusterId;
    private final Supplier<String> clusterUuid;
    private final ResponseMemory memory;
    private final SnapshotMeters meters;

    public SnapshotService(
            EtcdNode node,
            Backups backups,
            Supplier<String> clusterId,
            Supplier<String> clusterUuid,
            ResponseMemory memory,
            SnapshotMeters meters) {
        this.node = node;
        this.backups = backups;
        this.clusterId = clusterId;
        this.clusterUuid = clusterUuid;
        this.memory = memory;
        this.meters = meters;
    }

    @Override
    public void register(Handlers handlers) {
        // The permission check is a linearizable read.
        handlers.unary(
                Methods.SNAPSHOT,
                (request, call) -> node.require(call, Role.ClusterPermission.BACKUP, () -> awaitCheckpoint(call)));
    }

    private void awaitCheckpoint(Call<SnapshotResponse> call) {
        CheckpointWait wait =
                new CheckpointWait(backups, () -> node.status().state().snapshotIndex(), (millis, poll) -> {
                    if (call.isOpen()) {
                        call.after(millis, poll);
                    }
                });
        wait.then(() -> open(call), () -> {
            throw unavailable("this server has not written a checkpoint for " + CheckpointWait.SECONDS_MAX
                    + " s; check its disk");
        });
    }

    private void open(Call<SnapshotResponse> call) {
        if (call.isOpen()) {
            call.runBlocking(
                    () -> Optional.ofNullable(backups.open()),
                    opened -> start(
                            call,
                            opened.orElseThrow(
                                    () -> unavailable("another backup is already in progress on this server"))));
        }
    }

    private static RpcException unavailable(@Nullable String reason) {
        return new RpcException(StatusCode.UNAVAILABLE.error("balsa: " + reason));
    }

    private void start(Call<SnapshotResponse> call, Backups.Reading backup) {
        if (!memory.tryAddUnsent(RESERVED_BYTES, true)) {
            backup.close();
            throw new RpcException(Errors.TOO_MANY_REQUESTS);
        }
        new Transfer(call, backup).start();
    }

    /** The next bytes of the file, or the reason why there are none. */
    private record Part(
            ByteString bytes, boolean isLast, @Nullable RuntimeException failure) {}

    /** Reads one chunk at a time, while the client keeps up. Owned by the call's event loop, and by a worker during a read. */
    private final class Transfer {
        private final Call<SnapshotResponse> call;
        private final Backups.Reading backup;
        private final BackupTrailer trailer = new BackupTrailer();
        private boolean reading;
        private boolean released;

        Transfer(Call<SnapshotResponse> call, Backups.Reading backup) {
            this.call = call;
            this.backup = backup;
        }

        void start() {
            call.onClose(this::releaseIfDone);
            if (call.isOpen()) {
                long index = backup.index();
                call.auditTarget(() -> "all data at index " + index);
                call.onWritable(this::readIfWritable);
                send(append(new BackupHead(clusterId.get(), clusterUuid.get(), index, Instant.now(), false).line()));
                readIfWritable();
            }
        }

        private void readIfWritable() {
            if (!reading && call.isWritable()) {
                reading = true;
                call.runBlocking(this::read, this::onPart);
            }
        }

        private Part read() {
            try {
                BackupFrame frame = BackupFrame.next(backup);
                ByteString bytes = ByteString.EMPTY;
                for (ByteBuffer buffer : frame.buffers()) {
                    bytes = bytes.concat(append(buffer));
                }
                if (frame.isLast()) {
                    bytes = bytes.concat(ByteString.copyFrom(trailer.finish()));
                }
                return new Part(bytes, frame.isLast(), null);
            } catch (RuntimeException failure) {
                return new Part(ByteString.EMPTY, true, failure);
            }
        }

        private ByteString append(ByteBuffer bytes) {
            trailer.add(bytes);
            return ByteString.copyFrom(bytes);
        }

        private void onPart(Part part) {
            reading = false;
            releaseIfDone();
            RuntimeException failure = part.failure();
            if (failure != null) {
                throw failure instanceof IllegalStateException ? unavailable(failure.getMessage()) : failure;
            }
            send(part.bytes());
            if (!part.isLast()) {
                readIfWritable();
            } else if (call.isOpen()) {
                meters.backedUp(Instant.now());
                call.finish();
            }
        }

        private void send(ByteString bytes) {
            call.send(SnapshotResponse.newBuilder().setBlob(bytes).build());
        }

        private void releaseIfDone() {
            if (!call.isOpen() && !reading && !released) {
                released = true;
                backup.close();
                memory.addUnsent(-RESERVED_BYTES);
            }
        }
    }
}
