package io.balsa.port.etcd.reference;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.HashKVRequest;
import io.balsa.etcd.proto.HashKVResponse;
import io.balsa.etcd.proto.HealthCheckRequest;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.EtcdCluster;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.process.Ports;
import io.balsa.storage.backup.BackupReader;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares three Balsa servers with a real etcd. The tag keeps it out of the Maven tiers, which have no etcd. System properties:
 * {@code balsa.etcd.home} is the directory of etcd and etcdctl; {@code balsa.etcd.requests} and {@code balsa.etcd.seed} are optional.
 * The tests are ordered, because the first two need equal stores.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 1, unit = TimeUnit.HOURS)
@Tag("on-demand")
final class EtcdComparisonTest {
    private static final Path HOME =
            Path.of(Objects.requireNonNull(System.getProperty("balsa.etcd.home"), "set balsa.etcd.home"));
    private static final long SEED = Long.getLong("balsa.etcd.seed", 1);

    private static int etcdPort;
    private static Process etcdProcess;
    private static EtcdClient etcd;
    private static EtcdCluster cluster;
    private static List<EtcdClient> balsa;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        etcdPort = Ports.free();
        String url = "http://127.0.0.1:" + etcdPort;
        String peerUrl = "http://127.0.0.1:" + Ports.free();
        ProcessBuilder builder = new ProcessBuilder(
                HOME.resolve("etcd").toString(),
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl,
                "--unsafe-no-fsync");
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        etcdProcess = builder.redirectErrorStream(true)
                .redirectOutput(Path.of("target", "etcd.log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(etcdProcess::destroyForcibly));
        cluster = new EtcdCluster(directory, 3);
        balsa = balsaPorts().stream().map(EtcdClient::connect).toList();
        etcd = EtcdClient.connect(etcdPort);
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .ignoreExceptions()
                .until(() -> etcd.get("/health").status() == 200);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        etcdProcess.destroyForcibly().waitFor();
        etcd.close();
        balsa.forEach(EtcdClient::close);
        cluster.close();
    }

    private static List<Integer> balsaPorts() {
        return IntStream.range(0, 3).mapToObj(i -> cluster.peer(i).port()).toList();
    }

    private static Etcdctl etcdctl(List<Integer> ports) {
        return new Etcdctl(HOME.resolve("etcdctl"), ports);
    }

    @Test
    @Order(1)
    void etcdctlOutputIsTheSameForBalsaAndEtcd() throws Exception {
        List<String> expected = EtcdctlTour.transcript(etcdctl(List.of(etcdPort)));
        Files.write(Path.of("target", "etcdctl-etcd.txt"), expected);
        List<String> actual = EtcdctlTour.transcript(etcdctl(balsaPorts()));
        Files.write(Path.of("target", "etcdctl-balsa.txt"), actual);

        assertThat(expected).contains("SUCCESS", "compacted revision 4", "lease ID revoked", "job/ID", "second");
        assertThat(actual).as("target/etcdctl-balsa.txt").containsExactlyElementsOf(expected);
    }

    @Test
    @Order(2)
    void randomRequestsGetEqualResponsesAndEvents() throws InterruptedException {
        DifferentialRun run = new DifferentialRun(etcd, balsa, SEED);
        run.run(Integer.getInteger("balsa.etcd.requests", 3_000));
        System.out.println("compared with seed " + SEED + ": " + run.seen);

        assertThat(run.differences).as("-Dbalsa.etcd.seed=%d", SEED).isEmpty();
        assertThat(run.seen).containsKeys("Event", "TxnResponse", "CompactionResponse", "LeaseRevokeResponse");
        assertThat(run.seen)
                .containsKeys(Stream.of(
                                Errors.COMPACTED,
                                Errors.FUTURE_REVISION,
                                Errors.DUPLICATE_KEY,
                                Errors.KEY_NOT_FOUND,
                                Errors.LEASE_NOT_FOUND,
                                Errors.LEASE_EXISTS)
                        .map(RpcError::message)
                        .toArray(String[]::new));
    }

    /** The control: the stores have equal keys and revisions, but different values. */
    @Test
    @Order(3)
    void comparisonDetectsAPlantedDifference() throws InterruptedException {
        for (ByteString key : RandomRequests.KEYS) {
            etcd.call(
                    Methods.PUT,
                    PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(bytes("expected"))
                            .build());
            balsa.get(0)
                    .call(
                            Methods.PUT,
                            PutRequest.newBuilder()
                                    .setKey(key)
                                    .setValue(bytes("planted"))
                                    .build());
        }
        DifferentialRun run = new DifferentialRun(etcd, balsa, 1);
        run.run(1_000);

        assertThat(run.differences).anyMatch(difference -> difference.contains("planted"));
    }

    @Test
    @Order(4)
    void makeMirrorCopiesALiveEtcd() throws Exception {
        for (int batch = 0; batch < 3; batch++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < 50; i++) {
                txn.addSuccess(operation(put("mirror/" + batch + "/" + i, "value " + i)));
            }
            etcd.call(Methods.TXN, txn.build());
        }
        Process mirror = etcdctl(List.of(etcdPort))
                .start("make-mirror --prefix mirror/ 127.0.0.1:"
                        + cluster.find(false).port());
        try {
            awaitMirrored(150);
            etcd.call(Methods.PUT, put("mirror/0/0", "changed").build());
            etcd.call(
                    Methods.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder()
                            .setKey(bytes("mirror/1/"))
                            .setRangeEnd(bytes("mirror/10"))
                            .build());
            etcd.call(Methods.PUT, put("mirror/new", "added").build());
            awaitMirrored(101);
        } finally {
            Etcdctl.stop(mirror);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/health",
                "/health?serializable=true&exclude=NOSPACE",
                "/livez",
                "/livez?verbose",
                "/livez/serializable_read",
                "/readyz",
                "/readyz?verbose",
                "/readyz?verbose&exclude=linearizable_read&exclude=other",
                "/readyz/data_corruption?verbose",
                "/readyz/linearizable_read?verbose",
                "/readyz/serializable_read",
                "/readyz/non_learner"
            })
    void httpHealthProbesRespondTheSameInBalsaAndEtcd(String path) throws IOException {
        if (path.startsWith("/readyz?verbose") || path.endsWith("non_learner")) {
            skipOnFallbackEtcd();
        }
        EtcdClient.Reply expected = etcd.get(path);
        EtcdClient.Reply actual = balsa.get(0).get(path);
        assertThat(actual.status()).isEqualTo(expected.status()).isEqualTo(200);
        // etcd runs its checks in random order.
        assertThat(actual.body().lines())
                .containsExactlyInAnyOrderElementsOf(expected.body().lines().toList());
        assertThat(balsa.get(0).options(path)).isEqualTo(etcd.options(path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "etcdserverpb.KV"})
    void grpcHealthResponsesMatchEtcdWithGzipAndAMultiHostAuthorityHeader(String service) throws InterruptedException {
        HealthCheckRequest request =
                HealthCheckRequest.newBuilder().setService(service).build();
        List<List<Object>> results = new ArrayList<>();
        for (EtcdClient server : List.of(etcd, balsa.get(0))) {
            EtcdClient client = server.with("grpc-encoding", "gzip").with(":authority", "127.0.0.1:1,127.0.0.1:2");
            try (var watch = client.start(Methods.HEALTH_WATCH, request)) {
                results.add(List.of(client.start(Methods.HEALTH_CHECK, request).result(), watch.next()));
            }
        }
        assertThat(results.get(1)).isEqualTo(results.get(0));
    }

    @Test
    void referenceEtcdIsNotOlderThanTheEtcdVersionThatBalsaReports() throws IOException {
        skipOnFallbackEtcd();
        String reported = new JsonObject(balsa.get(0).get("/version").body()).getString("etcdserver");
        String real = new JsonObject(etcd.get("/version").body()).getString("etcdserver");
        assertThat(Runtime.Version.parse(real)).isGreaterThanOrEqualTo(Runtime.Version.parse(reported));
    }

    /** CI falls back to Debian 13's etcd if no later 3.5 is available. */
    private void skipOnFallbackEtcd() throws IOException {
        assumeFalse(etcd.get("/version").body().contains("3.5.16"), "needs a later etcd than 3.5.16");
    }

    /** Runs last, so that a failure cannot leave authentication on for other tests. */
    @Test
    @Order(Integer.MAX_VALUE)
    void etcdctlManagesUsersAndRolesTheSame() throws Exception {
        List<String> expected = EtcdctlAuthTour.transcript(etcdctl(List.of(etcdPort)));
        assertThat(expected)
                .contains("Authentication Enabled", "Authentication Disabled", "Error: etcdserver: permission denied");
        assertThat(EtcdctlAuthTour.transcript(etcdctl(balsaPorts()))).containsExactlyElementsOf(expected);
    }

    /** The hashes differ from etcd's, which cover its own storage format. */
    @Test
    void hashKvIsEqualOnAllServersAndRejectsCompactedAndFutureRevisionsLikeEtcd() throws Exception {
        List<List<Object>> results = new ArrayList<>();
        for (List<EtcdClient> servers : List.of(List.of(etcd), balsa)) {
            EtcdClient first = servers.get(0);
            first.call(Methods.PUT, put("hashed", "old").build());
            long revision = first.call(Methods.PUT, put("hashed", "new").build())
                    .getHeader()
                    .getRevision();
            first.call(
                    Methods.COMPACT,
                    CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build());
            List<HashKVResponse> hashes =
                    servers.stream().map(server -> server.call(Methods.HASH_KV)).toList();
            assertThat(hashes)
                    .extracting(HashKVResponse::getHash)
                    .containsOnly(hashes.get(0).getHash());
            results.add(List.of(
                    hashes.get(0).getHeader().getRevision() - revision,
                    hashes.get(0).getCompactRevision() - revision,
                    first.failure(
                            Methods.HASH_KV,
                            HashKVRequest.newBuilder().setRevision(revision - 1).build()),
                    first.failure(
                            Methods.HASH_KV,
                            HashKVRequest.newBuilder().setRevision(revision + 1).build())));
        }
        assertThat(results.get(1)).isEqualTo(results.get(0));
        Etcdctl etcdctl = etcdctl(balsaPorts());
        etcdctl.run("endpoint hashkv --cluster");
        assertThat(etcdctl.transcript()).hasSize(5).endsWith("exit 0");
    }

    @Test
    void etcdctlSavesABalsaBackupFromAFollower(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("snapshot.db");
        assertThat(etcdctl(List.of(cluster.find(false).port())).run("snapshot save " + file))
                .contains("Snapshot saved at " + file);
        assertThat(BackupReader.check(file)).isPositive();
    }

    @Test
    void everyMetricOnBalsasEtcdPortExistsInEtcdWithTheSameType() throws IOException {
        assertThat(etcd.get("/metrics").body().lines())
                .containsAll(balsa.get(0)
                        .get("/metrics")
                        .body()
                        .lines()
                        .filter(line -> line.startsWith("# TYPE"))
                        .toList());
    }

    private static void awaitMirrored(int keys) {
        Map<ByteString, ByteString> expected = mirrored(etcd);
        assertThat(expected).hasSize(keys);
        await().atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(() -> assertThat(mirrored(balsa.get(0))).isEqualTo(expected));
    }

    private static Map<ByteString, ByteString> mirrored(EtcdClient client) {
        return client.call(Methods.RANGE, prefix("mirror").build()).getKvsList().stream()
                .collect(Collectors.toMap(KeyValue::getKey, KeyValue::getValue));
    }
}
