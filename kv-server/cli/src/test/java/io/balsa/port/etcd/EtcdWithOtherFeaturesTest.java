package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static io.balsa.port.etcd.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.client.BalsaClient;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.Compare;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LeaseStatus;
import io.balsa.etcd.proto.LockRequest;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the etcd port meets permissions, quota, memory limits, native leases and restore. Each test has a server of its own. */
@Tag("extended")
final class EtcdWithOtherFeaturesTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);

    @TempDir
    Path directory;

    private static LeaseGrantRequest grant(long id) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
    }

    private static void awaitHealthy(EtcdClient client) {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .until(() -> client.get("/health").status() == 200);
    }

    private static long revision(EtcdClient client) {
        return client.call(Methods.RANGE, single("any").build()).getHeader().getRevision();
    }

    @Test
    void permissionsAreCheckedForBothTransactionBranchesAndEntireRanges() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient anonymous = cluster.peer(0).connect()) {
            LocalNode node = cluster.peer(0).node();
            Path token = directory.resolve("app.token");
            long foreignLease = anonymous.call(Methods.LEASE_GRANT, grant(0)).getID();
            anonymous.call(
                    Methods.PUT, put("secret", "1").setLease(foreignLease).build());
            node.balsa("role", "set", "app", "--grant", "read,write,watch:app/", "--grant", "write:inbox/");
            node.balsa("user", "set", "app", "--role", "app");
            node.balsa("token", "new", "app", "--write", token.toString());
            node.balsa(
                    "access",
                    "on",
                    "--write",
                    directory.resolve("operator.token").toString());
            EtcdClient app = anonymous.with("token", Files.readString(token).strip());

            TxnRequest allowed = TxnRequest.newBuilder()
                    .addSuccess(operation(put("app/a", "1")))
                    .build();
            assertThat(anonymous.failure(Methods.TXN, allowed)).isEqualTo(Errors.NO_CREDENTIALS);
            for (TxnRequest.Builder forbidden : forbiddenAdditions()) {
                assertThat(app.failure(Methods.TXN, forbidden.mergeFrom(allowed).build()))
                        .as("%s", forbidden)
                        .isEqualTo(Errors.PERMISSION_DENIED);
            }
            assertThat(app.call(Methods.RANGE, prefix("app").build()).getCount())
                    .isZero();
            assertThat(app.call(Methods.TXN, allowed).getSucceeded()).isTrue();
            app.call(Methods.PUT, put("inbox/a", "1").build());

            assertThat(List.of(
                            app.failure(
                                    Methods.RANGE,
                                    single("app/").setRangeEnd(bytes("\0")).build()),
                            app.failure(
                                    Methods.RANGE,
                                    single("secret").setRevision(2).build()),
                            app.failure(
                                    Methods.PUT,
                                    put("inbox/a", "2").setPrevKv(true).build()),
                            app.failure(
                                    Methods.LOCK,
                                    LockRequest.newBuilder()
                                            .setName(bytes("other"))
                                            .build()),
                            app.failure(
                                    Methods.LEASE_REVOKE,
                                    LeaseRevokeRequest.newBuilder()
                                            .setID(foreignLease)
                                            .build()),
                            app.failure(
                                    Methods.COMPACT,
                                    CompactionRequest.newBuilder()
                                            .setRevision(2)
                                            .build())))
                    .containsOnly(Errors.PERMISSION_DENIED);
            WatchRequest watch = WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("secret")))
                    .build();
            assertThat(app.start(Methods.WATCH, watch).next().getCancelReason())
                    .endsWith(Errors.PERMISSION_DENIED.message());
        }
    }

    private static List<TxnRequest.Builder> forbiddenAdditions() {
        RequestOp write = operation(put("secret", "2"));
        DeleteRangeRequest.Builder tooWide =
                DeleteRangeRequest.newBuilder().setKey(bytes("app/z")).setRangeEnd(bytes("b"));
        return List.of(
                TxnRequest.newBuilder().addSuccess(write),
                TxnRequest.newBuilder().addFailure(write),
                TxnRequest.newBuilder()
                        .addFailure(RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder().addFailure(write))),
                TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestRange(single("secret"))),
                TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestDeleteRange(tooWide)),
                TxnRequest.newBuilder().addFailure(operation(put("inbox/a", "").setPrevKv(true))),
                TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("secret"))));
    }

    @Test
    void storeOverItsQuotaRejectsOnlyRequestsThatAddData() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1, "--quota-mb=1");
                EtcdClient client = cluster.peer(0).connect()) {
            client.call(Methods.LEASE_GRANT, grant(7));
            client.call(Methods.PUT, put("large", MEBIBYTE).setLease(7).build());
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() -> client.call(Methods.ALARM).getAlarmsCount() == 1);

            TxnRequest.Builder writing = TxnRequest.newBuilder().addSuccess(operation(put("a", "1")));
            assertThat(client.failure(Methods.PUT, put("a", "1").build())).isEqualTo(Errors.NO_SPACE);
            assertThat(client.failure(
                            Methods.TXN,
                            TxnRequest.newBuilder()
                                    .addSuccess(RequestOp.newBuilder().setRequestTxn(writing))
                                    .build()))
                    .isEqualTo(Errors.NO_SPACE);
            TxnRequest reading = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestRange(single("large")))
                    .build();
            assertThat(client.call(Methods.TXN, reading)
                            .getResponses(0)
                            .getResponseRange()
                            .getCount())
                    .isOne();
            assertThat(client.start(
                                    Methods.LEASE_KEEP_ALIVE,
                                    LeaseKeepAliveRequest.newBuilder().setID(7).build())
                            .next()
                            .getTTL())
                    .isEqualTo(600);

            client.call(
                    Methods.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder().setKey(bytes("large")).build());
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() -> client.call(Methods.ALARM).getAlarmsCount() == 0);
            assertThat(client.call(Methods.TXN, writing.build()).getSucceeded()).isTrue();
        }
    }

    @Test
    void aRangeBeyondTheMemoryLimitIsStreamedUnlessItMustBeSorted() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1)) {
            cluster.peer(0).node().stop();
            cluster.peer(0).node().limitMemory(64 << 20);
            cluster.start(cluster.peer(0));
            try (EtcdClient client = cluster.peer(0).connect()) {
                awaitHealthy(client);
                for (int i = 0; i < 20; i++) {
                    client.call(Methods.PUT, put("big/" + i, MEBIBYTE).build());
                }
                for (int i = 0; i < 2; i++) {
                    RpcError refusal = client.start(
                                    Methods.RANGE,
                                    prefix("big")
                                            .setSortTarget(RangeRequest.SortTarget.MOD)
                                            .build())
                            .awaitEnd();
                    assertThat(String.valueOf(refusal)).contains("RESOURCE_EXHAUSTED", "set a limit", "BALSA_HEAP");
                    assertThat(client.call(Methods.RANGE, prefix("big").build()).getKvsCount())
                            .isEqualTo(20);
                    assertThat(client.call(
                                            Methods.RANGE,
                                            prefix("big").setLimit(5).build())
                                    .getKvsCount())
                            .isEqualTo(5);
                }
                assertThat(client.call(
                                        Methods.RANGE,
                                        prefix("big").setKeysOnly(true).build())
                                .getKvsCount())
                        .isEqualTo(20);
            }
        }
    }

    @Test
    void putBeforeTheFirstElectionFailsOnlyWithUnavailable() throws Exception {
        int port = Ports.free();
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.startUntilLogged("is leader");
            node.stop();
            node.start("--etcd-port=" + port);
            try (EtcdClient client = EtcdClient.connect(port)) {
                // On a busy machine the election may take too long. Clients retry that error, but not "too many
                // requests".
                RpcError error =
                        client.start(Methods.PUT, put("a", "1").build()).awaitEnd();
                assertThat(error == null || error.code() == StatusCode.UNAVAILABLE)
                        .as("%s", error)
                        .isTrue();
            }
        }
    }

    @Test
    void nativeLeasesAndLocksSkipLeaseIdsChosenByEtcdClients() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            LocalNode node = cluster.peer(0).node();
            long chosen = revision(client) + 1;
            client.call(Methods.LEASE_GRANT, grant(chosen));
            client.call(Methods.LEASE_GRANT, grant(chosen + 2));

            assertThat(node.balsa("lease", "grant", "10m").strip()).isEqualTo(Long.toString(chosen + 1));
            try (BalsaClient nativeClient = BalsaClient.connect("http://" + node.http)) {
                var lock = nativeClient.lock("job").acquire(EtcdClient.WAIT_MAX);
                assertThat(revision(client)).isEqualTo(chosen + 3);
                lock.close();
            }

            assertThat(client.failure(Methods.LEASE_GRANT, grant(chosen + 1))).isEqualTo(Errors.LEASE_EXISTS);
            assertThat(client.failure(
                            Methods.PUT, put("a", "1").setLease(chosen + 1).build()))
                    .isEqualTo(Errors.LEASE_NOT_FOUND);
            assertThat(client.call(Methods.LEASE_LEASES).getLeasesList())
                    .extracting(LeaseStatus::getID)
                    .containsExactlyInAnyOrder(chosen, chosen + 2);
        }
    }

    @Test
    void aRestoreEndsLeasesAndReusesNoIdOrRevision() throws Exception {
        String backup = directory.resolve("all.backup").toString();
        long lastLease;
        long lastRevision;
        try (EtcdCluster cluster = new EtcdCluster(directory.resolve("old"), 1);
                EtcdClient client = cluster.peer(0).connect()) {
            client.call(Methods.LEASE_GRANT, grant(-5));
            client.call(Methods.PUT, put("key/leased", "1").setLease(-5).build());
            client.call(Methods.PUT, put("key/kept", "1").build());
            cluster.peer(0).node().balsa("backup", backup);
            lastLease = client.call(Methods.LEASE_GRANT, grant(0)).getID();
            lastRevision = client.call(Methods.PUT, put("key/later", "1").build())
                    .getHeader()
                    .getRevision();
        }
        int port = Ports.free();
        try (LocalNode node = new LocalNode(directory.resolve("new"), "n1")) {
            String[] restore = {backup, "--data-dir=" + node.data, "--raft=" + node.raft, "--long-revisions"};
            assertThat(LocalNode.run(Balsa.forSingleCommand(new RestoreCommand()), restore)
                            .exit())
                    .isZero();
            node.start("--etcd-port=" + port);
            try (EtcdClient client = EtcdClient.connect(port)) {
                awaitHealthy(client);
                await().pollDelay(Duration.ZERO)
                        .atMost(EtcdClient.WAIT_MAX)
                        .untilAsserted(() -> assertThat(
                                        client.call(Methods.RANGE, prefix("key").build())
                                                .getKvsList())
                                .extracting(KeyValue::getKey)
                                .containsExactly(bytes("key/kept")));
                assertThat(client.call(Methods.LEASE_LEASES).getLeasesList()).isEmpty();
                assertThat(client.call(Methods.LEASE_GRANT, grant(0)).getID()).isGreaterThan(lastLease);
                assertThat(revision(client)).isGreaterThan(lastRevision);
                assertThat(client.failure(
                                Methods.RANGE,
                                prefix("key").setRevision(lastRevision).build()))
                        .isEqualTo(Errors.COMPACTED);
            }
        }
    }
}
