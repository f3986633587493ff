package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.etcd.proto.HashKVRequest;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.process.Ports;
import io.balsa.storage.backup.BackupReader;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots, hashes and metrics on the etcd port of a real server. */
final class OperatorRoutineTest {
    private static final int KEYS = 6;
    private static final String VALUE = "v".repeat(1 << 20);

    private static EtcdCluster cluster;
    private static EtcdClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new EtcdCluster(directory, 1, "--quota-mb=100");
        client = cluster.peer(0).connect();
        for (int i = 0; i < KEYS; i++) {
            client.call(Methods.PUT, put("large/" + i, VALUE).build());
        }
    }

    @AfterEach
    void responseMemoryIsFreeAgain() {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .until(() -> cluster.peer(0).metric("balsa_http_unsent_bytes") == 0);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** Reads until the stream has the size and digest that etcdctl expects. */
    private static byte[] snapshot(EtcdClient client) throws Exception {
        var call = client.start(Methods.SNAPSHOT, Methods.SNAPSHOT.request());
        ByteString file = ByteString.EMPTY;
        while (file.size() % 512 != 32 || !file.endsWith(sha256(file.substring(0, file.size() - 32)))) {
            file = file.concat(call.next().getBlob());
        }
        assertThat(call.awaitEnd()).isNull();
        return file.toByteArray();
    }

    private static ByteString sha256(ByteString bytes) throws NoSuchAlgorithmException {
        return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(bytes.toByteArray()));
    }

    private static LocalNode.Run restore(Path file, String... options) {
        return LocalNode.run(
                Balsa.forSingleCommand(new RestoreCommand()),
                Stream.concat(Stream.of(file.toString()), Stream.of(options)).toArray(String[]::new));
    }

    @Test
    @Tag("extended")
    void snapshotRpcReturnsAnUpToDateBackupRestorableWithTheShortRevisionsOption(@TempDir Path directory)
            throws Exception {
        long written = client.call(Methods.PUT, put("last", "write").build())
                .getHeader()
                .getRevision();
        byte[] bytes = snapshot(client);
        Path file = Files.write(directory.resolve("snapshot.db"), bytes);
        assertThat(restore(file, "--check").output()).contains("is valid");
        assertThat(BackupReader.headOf(file).clusterUuid()).isNotEmpty();
        assertThat(cluster.peer(0).metric("balsa_backup_last_timestamp_seconds"))
                .isPositive();

        try (LocalNode node = new LocalNode(directory, "n1")) {
            LocalNode.Run undecided = restore(file, "--data-dir=" + node.data, "--raft=" + node.raft);
            assertThat(undecided.exit()).isEqualTo(2);
            assertThat(undecided.output()).contains("--short-revisions");
            LocalNode.Run run = restore(
                    file,
                    "--data-dir=" + node.data,
                    "--raft=" + node.raft,
                    "--new-cluster-id=restored",
                    "--short-revisions");
            assertThat(run.exit()).as(run.output()).isZero();
            assertThat(run.output()).contains("100,000 revisions per second").doesNotContain("APISIX", "Warning");
            int port = Ports.free();
            node.start("--etcd-port=" + port);
            try (EtcdClient restored = EtcdClient.connect(port)) {
                await().pollDelay(Duration.ZERO)
                        .atMost(EtcdClient.WAIT_MAX)
                        .until(() -> restored.get("/readyz").status() == 200);
                RangeResponse all = restored.call(
                        Methods.RANGE,
                        RangeRequest.newBuilder()
                                .setKey(Messages.bytes("l"))
                                .setRangeEnd(Messages.bytes("m"))
                                .build());
                assertThat(all.getKvsList())
                        .hasSize(KEYS + 1)
                        .extracting(KeyValue::getModRevision)
                        .contains(written);
                assertThat(all.getHeader().getRevision()).isBetween(1_000_000_000_000L, 99_999_999_999_999L);
            }
        }

        bytes[bytes.length - 1] ^= 1;
        assertThat(restore(Files.write(file, bytes), "--check").exit()).isEqualTo(4);
    }

    @Test
    @Tag("slow")
    void stalledSnapshotStreamUsesBoundedMemoryAndBlocksOtherBackupsUntilCanceled() throws Exception {
        try (var stalled = client.start(Methods.SNAPSHOT, Methods.SNAPSHOT.request())) {
            stalled.next();
            assertThat(String.valueOf(client.start(Methods.SNAPSHOT, Methods.SNAPSHOT.request())
                            .awaitEnd()))
                    .contains("UNAVAILABLE", "another backup");
            assertThat(cluster.peer(0).metric("balsa_http_unsent_bytes"))
                    .isBetween((double) (1 << 20), (double) (3 << 20));
        }
        responseMemoryIsFreeAgain();
        assertThat(snapshot(client).length).isGreaterThan(KEYS * VALUE.length());
    }

    private static HashKVRequest at(long revision) {
        return HashKVRequest.newBuilder().setRevision(revision).build();
    }

    @Test
    void hashKvChangesAfterAPutButStaysTheSameForAnEarlierRevision() {
        long first = client.call(Methods.PUT, put("z", "1").build()).getHeader().getRevision();
        int before = client.call(Methods.HASH_KV).getHash();
        client.call(Methods.PUT, put("z", "2").build());
        assertThat(client.call(Methods.HASH_KV).getHash())
                .isNotEqualTo(before)
                .isEqualTo(client.call(Methods.HASH).getHash());
        assertThat(client.call(Methods.HASH_KV, at(first)).getHash()).isEqualTo(before);
        assertThat(client.failure(Methods.HASH_KV, at(Long.MAX_VALUE))).isEqualTo(Errors.FUTURE_REVISION);
    }

    @Test
    void metricsHaveEtcdsNames() throws IOException {
        client.failure(Methods.PUT, put("", "").build());
        assertThat(client.get("/metrics").body())
                .contains(
                        "\netcd_server_has_leader 1.0\n",
                        "\netcd_server_is_leader 1.0\n",
                        "\netcd_server_leader_changes_seen_total ",
                        "\netcd_server_proposals_failed_total ",
                        "\netcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.5\"} ",
                        "\netcd_disk_wal_fsync_duration_seconds_count ",
                        "\netcd_mvcc_db_total_size_in_bytes ",
                        "\netcd_server_quota_backend_bytes " + (double) (100 << 20) + "\n",
                        "\ngrpc_server_handled_total{grpc_code=\"InvalidArgument\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1\n")
                .doesNotContain("balsa", "_max");
    }

    @Test
    @Tag("extended")
    void snapshotDoesNotUseUpItsHostsBandwidth(@TempDir Path directory) throws Exception {
        try (EtcdCluster limited = new EtcdCluster(directory, 1, "--client-mb-per-s=1");
                EtcdClient only = limited.peer(0).connect()) {
            only.call(
                    Methods.PUT,
                    put("large", VALUE.substring(VALUE.length() / 2)).build());
            for (int i = 0; i < 6; i++) {
                assertThat(snapshot(only)).hasSizeGreaterThan(VALUE.length() / 2);
            }
            only.call(Methods.PUT, put("small", "").build());
        }
    }
}
