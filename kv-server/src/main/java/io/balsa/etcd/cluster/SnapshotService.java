package io.balsa.etcd.cluster;

import com.google.protobuf.ByteString;
import io.balsa.admission.ResponseMemory;
import io.balsa.backup.BackupHead;
import io.balsa.backup.BackupTrailer;
import io.balsa.backup.Backups;
import io.balsa.etcd.proto.SnapshotResponse;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.rpc.Handlers;
import io.balsa.etcd.rpc.Methods;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.etcd.rpc.Service;
import io.balsa.etcd.rpc.StatusCode;
import io.balsa.etcd.support.EtcdNode;
import io.balsa.kv.Role;
import io.balsa.metrics.SnapshotMeters;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code Maintenance.Snapshot}: streams a Balsa backup that includes every write acknowledged before the call. */
public final class SnapshotService implements Service {
    /** The maximum wait for a checkpoint. With a healthy disk, one completes within 5 s. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final int POLL_MILLIS = 20;

    /** Reserved in the response memory for a chunk and its copies. */
    private static final int RESERVED_BYTES = 1 << 20;

    private final EtcdNode node;
    private final Backups backups;
    private final Supplier<String> clusterId;
    private final ResponseMemory memory;
    private final SnapshotMeters meters;

    public SnapshotService(
            EtcdNode node, Backups backups, Supplier<String> clusterId, ResponseMemory memory, SnapshotMeters meters) {
        this.node = node;
        this.backups = backups;
        this.clusterId = clusterId;
        this.memory = memory;
        this.meters = meters;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.SNAPSHOT, (request, call) -> {
            long deadline = System.nanoTime() + WAIT_NANOS_MAX;
            // The permission check is a linearizable read.
            node.require(
                    call,
                    Role.ClusterPermission.BACKUP,
                    () -> awaitCheckpoint(call, backups.requestCheckpoint(), deadline));
        });
    }

    private void awaitCheckpoint(Call<SnapshotResponse> call, long index, long deadline) {
        if (!call.isOpen()) {
            return;
        }
        if (node.status().state().snapshotIndex() >= index) {
            call.runBlocking(
                    () -> Optional.ofNullable(backups.open()),
                    opened -> start(
                            call,
                            opened.orElseThrow(
                                    () -> unavailable("another backup is already in progress on this server"))));
        } else if (System.nanoTime() - deadline > 0) {
            throw unavailable("this server has not written a checkpoint for 30 s; check its disk");
        } else {
            call.after(POLL_MILLIS, () -> awaitCheckpoint(call, index, deadline));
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
                send(append(new BackupHead(clusterId.get(), index, Instant.now(), backup.dataVersion(), false).line()));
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
                ByteBuffer chunk = backup.next();
                ByteString length =
                        append(ByteBuffer.allocate(Integer.BYTES).putInt(0, chunk == null ? 0 : chunk.remaining()));
                return new Part(
                        length.concat(chunk == null ? ByteString.copyFrom(trailer.finish()) : append(chunk)),
                        chunk == null,
                        null);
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
