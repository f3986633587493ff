package io.balsa.cli.transfer;

import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.put;
import static io.balsa.port.etcd.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.base.json.JsonObject;
import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.transfer.TransferServer.Result;
import io.balsa.client.ClusterRight;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.User;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LeaseTimeToLiveRequest;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.process.Ports;
import io.balsa.testkit.HttpProxy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from the etcd port of a second Balsa server. The CI step {@code etcd-migration} uses a real etcd. */
@Tag("slow")
final class MigrationTest {
    private static final String[] REPAIR = {"--overwrite", "--delete-extra"};
    private static final String DUMP =
            "{\"header\":{\"revision\":5000000},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"YQ==\"}]}";

    private static final class Side implements AutoCloseable {
        final int port = Ports.free();
        final String url = "http://127.0.0.1:" + port;
        final TransferServer server;
        final EtcdClient etcd;

        Side(Path directory) throws IOException, InterruptedException {
            server = new TransferServer(directory, "--etcd-port=" + port, "--cluster-id", "c" + port);
            etcd = EtcdClient.connect(port);
        }

        void write(String key, String value) {
            etcd.call(Methods.PUT, put(key, value).build());
        }

        void grant(long lease, String... keys) {
            etcd.call(
                    Methods.LEASE_GRANT,
                    LeaseGrantRequest.newBuilder().setID(lease).setTTL(3_600).build());
            for (String key : keys) {
                etcd.call(Methods.PUT, put(key, "").setLease(lease).build());
            }
        }

        void revoke(long lease) {
            etcd.call(
                    Methods.LEASE_REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(lease).build());
        }

        KeyValue get(String key) {
            return etcd.call(Methods.RANGE, single(key).build()).getKvs(0);
        }

        long revision() {
            return etcd.call(Methods.RANGE, single("none").build()).getHeader().getRevision();
        }

        /**
         * Starts a proxy for the JSON gateway. The hook receives the method and body of each call, and returns the JSON
         * of a response or an error, or null to forward the call.
         */
        HttpProxy proxy(BiFunction<String, String, @Nullable String> hook) throws IOException {
            return new HttpProxy((request, client) -> {
                if (!request.path().startsWith("/v3/")) {
                    client.reject(404);
                    return;
                }
                String json = hook.apply(request.path().substring("/v3/".length()), request.body());
                EtcdClient.Reply reply = json == null
                        ? etcd.post(request.path(), request.body())
                        : new EtcdClient.Reply(json.contains("\"header\"") ? 200 : 500, json);
                client.respond(reply.status(), reply.body());
            });
        }

        @Override
        public void close() {
            etcd.close();
            server.close();
        }
    }

    private final Side source;
    private final Side target;

    MigrationTest(@TempDir Path directory) throws IOException, InterruptedException {
        source = new Side(directory.resolve("source"));
        target = new Side(directory.resolve("target"));
    }

    @AfterEach
    void stop() {
        target.close();
        source.close();
    }

    private Result migrate(String... options) {
        return run(source.url, target.url, options);
    }

    private Result run(String from, String to, String... options) {
        List<String> arguments = new ArrayList<>(List.of("import", from, "--target", to));
        arguments.addAll(List.of(options));
        return target.server.balsa(arguments.toArray(String[]::new));
    }

    /** Runs the action between the import's writes and its verification, which is its second listing of Balsa. */
    private Result migrateWhile(Runnable action) throws IOException {
        AtomicInteger listings = new AtomicInteger();
        try (HttpProxy proxy = target.proxy((method, body) -> {
            if (body.contains("\"revision\":\"0\"") && listings.incrementAndGet() == 2) {
                action.run();
            }
            return null;
        })) {
            return run(source.url, proxy.url(), REPAIR);
        }
    }

    private static void assertFound(Result result, String... findings) {
        assertThat(result.out()).as(result.err()).contains(findings).doesNotContain("verified");
        assertThat(result.exit()).isEqualTo(3);
    }

    @Test
    void copiesKeysLeasesAndUsersAboveTheRevisionOfTheSource() {
        source.write("large", "x".repeat(EtcdApi.PUT_BYTES_MAX - "large".length()));
        source.grant(Long.MAX_VALUE, "lock/z");
        source.grant(-7, "lock/a");
        source.grant(9);
        Role role = new Role("app", List.of(Role.Grant.ofKey("one", Set.of(Right.WRITE))), ClusterRight.NONE)
                .with("p/", Right.READ, Right.WATCH);
        source.server.client.access().putRole(role);
        source.server.client.access().putUser("alice", List.of("app"));

        assertThat(migrate("--dry-run").succeeded().out()).contains("3 to create", "password     user 'alice'");
        assertThat(target.revision()).isEqualTo(1);
        assertThat(migrate().succeeded().out()).contains("verified: 3 created", "leases: 3, users: 1, roles: 1");

        assertThat(target.get("large").getValue()).isEqualTo(source.get("large").getValue());
        assertThat(target.get("large").getCreateRevision()).isGreaterThan(source.revision());
        assertThat(target.etcd.failure(
                        Methods.RANGE,
                        single("large").setRevision(source.revision() + 1).build()))
                .isEqualTo(Errors.COMPACTED);
        assertThat(target.get("lock/z").getLease()).isEqualTo(Long.MAX_VALUE);
        assertThat(target.get("lock/a").getLease()).isEqualTo(-7);
        assertThat(target.get("lock/z").getCreateRevision())
                .isLessThan(target.get("lock/a").getCreateRevision());
        LeaseTimeToLiveRequest keyless =
                LeaseTimeToLiveRequest.newBuilder().setID(9).build();
        assertThat(target.etcd.call(Methods.LEASE_TIME_TO_LIVE, keyless).getGrantedTTL())
                .isEqualTo(3_600);
        assertThat(target.server.client.access().roles()).contains(role);
        assertThat(target.server.client.access().users()).contains(new User("alice", List.of("app"), List.of()));

        long imported = target.revision();
        assertThat(migrate("-o", "json").succeeded().out()).contains("\"created\":0", "\"unchanged\":3");
        assertThat(target.revision()).isEqualTo(imported);

        target.revoke(Long.MAX_VALUE);
        migrate().succeeded();
        assertThat(target.get("lock/z").getCreateRevision())
                .as("the holder stays ahead of the waiter")
                .isLessThan(target.get("lock/a").getCreateRevision());
    }

    @Test
    void retriesTransientFailuresAndResumesAfterOthers() throws IOException {
        for (int batch = 0; batch < 3; batch++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < 100; i++) {
                txn.addSuccess(operation(put(batch + "/" + i, "value " + i)));
            }
            source.etcd.call(Methods.TXN, txn.build());
        }
        Map<Integer, String> errors = Map.of(
                1, "{\"code\":14,\"message\":\"etcdserver: no leader\"}",
                3, "{\"code\":8,\"message\":\"etcdserver: mvcc: database space exceeded\"}");
        AtomicInteger writes = new AtomicInteger();
        try (HttpProxy proxy =
                target.proxy((method, body) -> method.equals("kv/txn") ? errors.get(writes.incrementAndGet()) : null)) {
            run(source.url, proxy.url()).failed(4, "space exceeded", "the import is incomplete");
        }
        assertThat(migrate().succeeded().out()).contains("172 created", "128 unchanged");
        assertThat(target.server.contents()).isEqualTo(source.server.contents());
    }

    @Test
    void readsEveryKeyOfALargeRangeInSmallPagesAndParts() throws IOException {
        // Keys that are prefixes of others, and the bytes at which the end of a range carries over.
        List<ByteString> keys = new ArrayList<>(List.of(ByteString.EMPTY));
        for (int i = 0; keys.size() < 5_000; i++) {
            for (byte last : new byte[] {0, 'a', -1}) {
                keys.add(keys.get(i).concat(ByteString.copyFrom(new byte[] {last})));
            }
        }
        for (int first = 1; first < 5_000; first += 100) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            keys.subList(first, first + 100)
                    .forEach(key ->
                            puts.addSuccessBuilder().setRequestPut(put("", "v").setKey(key)));
            source.etcd.call(Methods.TXN, puts.build());
        }
        for (int i = 0; i < 30; i++) { // More than one page of the target can hold.
            source.write("large" + i, "v".repeat(1 << 20));
        }
        List<JsonObject> requests = new CopyOnWriteArrayList<>();
        try (HttpProxy proxy = source.proxy((method, body) -> {
            requests.add(JsonObject.parse(body.getBytes(StandardCharsets.UTF_8)));
            return null;
        })) {
            assertThat(run(proxy.url(), target.url).succeeded().out()).contains("verified: 5,030 created");
        }
        assertThat(requests).hasSizeLessThan(400).allMatch(request -> request.number("limit", 0) <= 16);
        assertThat(requests.stream().map(request -> request.text("range_end")).distinct())
                .hasSizeGreaterThan(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "invalid auth token",
                "user name is empty",
                "revision of auth store is old",
                "revision in header is old"
            })
    void logsInAgainWhileItsTokenIsRejected(String error, @TempDir Path directory) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret\n");
        AtomicInteger logins = new AtomicInteger();
        try (HttpProxy proxy = source.proxy((method, body) -> {
            if (method.equals("auth/authenticate") && body.contains("\"secret\"")) {
                return "{\"header\":{},\"token\":\"" + logins.incrementAndGet() + "\"}";
            }
            return logins.get() < 3 ? "{\"code\":16,\"message\":\"etcdserver: " + error + "\"}" : null;
        })) {
            run(proxy.url(), target.url, "--source-password-file", password.toString())
                    .succeeded();
        }
        assertThat(logins).hasValue(3);
    }

    @Test
    void failsIfEitherSideChangesExceptByTheEndOfALease() throws IOException {
        source.write("a", "1");
        source.write("b", "1");
        source.grant(1, "expires");
        source.grant(2, "renewed");
        migrateWhile(() -> {
                    source.revoke(1);
                    target.revoke(1);
                })
                .succeeded();
        assertFound(
                migrateWhile(() -> {
                    source.write("a", "2");
                    source.server.client.delete("b");
                    source.write("c", "1");
                    source.server.client.access().putUser("late", List.of());
                }),
                "'a': written in etcd",
                "'b': deleted in etcd",
                "'c': created in etcd",
                "users and roles: edited");
        assertFound(
                migrateWhile(() -> {
                    source.grant(3, "brief");
                    source.server.client.delete("brief");
                }),
                "revision: it rose",
                "lease 3: granted in etcd");
        assertFound(
                migrateWhile(() -> {
                    target.write("a", "3");
                    target.write("d", "1");
                    target.revoke(2);
                    target.server.client.access().deleteUser("late");
                }),
                "'a': Balsa has a different",
                "'d': only Balsa",
                "'renewed': only etcd",
                "lease 2: it has ended",
                "user 'late'");
        migrate(REPAIR).succeeded();
        assertThat(target.server.contents()).isEqualTo(source.server.contents());
    }

    @Test
    void writesNothingAfterAConflictOrAWrongOption() {
        List.of("app/mirrored", "app/different", "outside").forEach(key -> source.write(key, "1"));
        target.write("app/mirrored", "1");
        List.of("app/different", "app/extra", "other").forEach(key -> target.write(key, "2"));
        source.server.client.access().putRole(Role.named("app"));
        target.server.client.access().putRole(Role.named("app").with(ClusterRight.OPERATE));
        long before = target.revision();

        assertFound(
                migrate(),
                "conflict     key 'app/different'",
                "conflict     key 'app/extra'",
                "conflict     role 'app'");
        run(target.url, source.url, REPAIR).failed(2, "--target is not an etcd port of the Balsa cluster");
        run(target.url, target.url).failed(2, "the same cluster");
        run(source.url, target.server.url).failed(4, "not a JSON gateway", "nothing was written");
        migrate("--leased", "permanent").failed(2, "--leased applies only to a file");
        migrate("--source-user", "root").failed(2, "--source-password-file");
        target.server.balsa("import", source.url).failed(2, "needs --target");
        target.server.load("{}", "--delete-extra").failed(2, "--delete-extra applies only to a running etcd");
        assertThat(target.revision()).isEqualTo(before);

        migrate("--prefix", "app/", "--skip-users", "--overwrite", "--delete-extra")
                .succeeded();
        assertThat(target.server.contents()).containsOnlyKeys("app/mirrored", "app/different", "other");
        assertThat(target.get("app/mirrored").getCreateRevision()).isGreaterThan(source.revision());
    }

    @Test
    void aDumpRaisesTheRevisionOfANewClusterAndCompactsIt() {
        assertThat(target.revision()).isEqualTo(1);
        for (String revision : List.of("5000000", "5000000.0", "5e+06", "\"5000000\"")) {
            Result dryRun = target.server.load(DUMP.replace("5000000", revision), "--dry-run");
            assertThat(dryRun.succeeded().err()).contains("would continue above 1005000000");
        }
        target.server.load(DUMP.replace("5000000", "9".repeat(20))).failed(2, "revision");

        target.server.load(DUMP).succeeded();
        assertThat(target.get("a").getCreateRevision()).isEqualTo(1_005_000_001);
        assertThat(target.etcd.failure(
                        Methods.RANGE, single("a").setRevision(5_000_001).build()))
                .isEqualTo(Errors.COMPACTED);
    }

    @Test
    void aDumpKeepsTheRevisionOnRequestOrIfItNamesNone() {
        assertThat(target.revision()).isEqualTo(1);
        target.server.load(DUMP, "--keep-revision").succeeded();
        target.server.load(DUMP.replace("5000000", "null")).succeeded();
        target.server.load(DUMP.replace("{\"revision\":5000000}", "null")).succeeded();
        assertThat(target.get("a").getModRevision())
                .isEqualTo(target.revision())
                .isEqualTo(2);
    }

    @Test
    void aDumpIntoAClusterInUseCanBeRolledBack() {
        target.write("a", "before");
        long before = target.revision();

        assertThat(target.server.load(DUMP, "--overwrite").succeeded().err()).contains("history is kept");
        assertThat(target.get("a").getModRevision()).isEqualTo(1_005_000_001);

        target.server.balsa("rollback", "--prefix=a", "--to=" + before, "--yes").succeeded();
        assertThat(target.get("a").getValue().toStringUtf8()).isEqualTo("before");
    }

    @Test
    void aUserWhoMayNotRaiseTheRevisionMustChooseToKeepIt(@TempDir Path secrets) throws IOException {
        Path token = secrets.resolve("app.token");
        target.server.client.access().putRole(Role.named("app").with("a", Right.READ, Right.WRITE));
        target.server.client.access().putUser("app", List.of("app"));
        target.server.balsa("token", "new", "app", "--write=" + token).succeeded();
        target.server.client.access().enable();

        target.server.load(DUMP, "--token-file=" + token).failed(4, "'operate'", "--keep-revision");
        Result result = target.server
                .load(DUMP, "--token-file=" + token, "--keep-revision")
                .succeeded();

        assertThat(result.out()).contains("1 created");
    }
}
