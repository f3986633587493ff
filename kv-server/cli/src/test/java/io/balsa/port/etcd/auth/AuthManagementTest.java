package io.balsa.port.etcd.auth;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.client.BalsaClient;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.TokenInfo;
import io.balsa.etcd.proto.AuthRoleAddRequest;
import io.balsa.etcd.proto.AuthRoleGetRequest;
import io.balsa.etcd.proto.AuthRoleGrantPermissionRequest;
import io.balsa.etcd.proto.AuthUserAddRequest;
import io.balsa.etcd.proto.AuthUserChangePasswordRequest;
import io.balsa.etcd.proto.AuthUserDeleteRequest;
import io.balsa.etcd.proto.AuthUserGrantRoleRequest;
import io.balsa.etcd.proto.AuthUserRevokeRoleRequest;
import io.balsa.etcd.proto.AuthenticateRequest;
import io.balsa.etcd.proto.Permission;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.port.etcd.AllMethods;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.EtcdCluster;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and roles that are created on the etcd port of a real server. {@code EtcdComparisonTest} compares the details with etcd. */
@Tag("slow")
final class AuthManagementTest {
    private static final String APP = "system:etcd client";

    private static EtcdCluster cluster;
    private static EtcdClient anonymous;
    private static EtcdClient root;
    private static String rootToken;
    private static String nativeToken;
    private static Path audit;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        audit = directory.resolve("audit.log");
        cluster = new EtcdCluster(directory, 1, "--audit-log=" + audit);
        anonymous = cluster.peer(0).connect();
        addUser(anonymous, "root", "root secret");
        anonymous.call(
                Methods.USER_GRANT_ROLE,
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build());
        try (BalsaClient client = BalsaClient.builder()
                .endpoints("http://" + cluster.peer(0).node().http)
                .deadline(EtcdClient.WAIT_MAX)
                .build()) {
            nativeToken = client.access().newToken("root").secret();
        }
        anonymous.call(Methods.AUTH_ENABLE);
        rootToken = token("root", "root secret");
        root = anonymous.with("token", rootToken);
        addUser(root, APP, "app secret");
        root.call(
                Methods.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName("app").build());
        root.call(Methods.ROLE_GRANT_PERMISSION, grant("exact", ""));
        root.call(
                Methods.USER_GRANT_ROLE,
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(APP)
                        .setRole("app")
                        .build());
    }

    @AfterAll
    static void stop() {
        anonymous.close();
        cluster.close();
    }

    private static void addUser(EtcdClient client, String name, String password) {
        client.call(
                Methods.USER_ADD,
                AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
    }

    private static AuthenticateRequest login(String name, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    private static String token(String name, String password) {
        return anonymous.call(Methods.AUTHENTICATE, login(name, password)).getToken();
    }

    private static AuthRoleGrantPermissionRequest grant(String key, String end) {
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName("app")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end)))
                .build();
    }

    @Test
    void dropsAQueuedPasswordIfItsCallIsCancelled() throws InterruptedException {
        var queued = IntStream.range(0, 100)
                .mapToObj(i -> root.start(
                        Methods.USER_ADD,
                        AuthUserAddRequest.newBuilder()
                                .setName("queued" + i)
                                .setPassword("secret")
                                .build()))
                .toList();
        queued.get(0).next();
        queued.forEach(EtcdClient.Exchange::close);
        addUser(root, "after the queue", "secret");
        assertThat(root.call(Methods.USER_LIST).getUsersList())
                .contains("queued0")
                .doesNotContain("queued99");
    }

    @Test
    void everyMethodNeedsTheOperatePermission() {
        addUser(root, "plain", "secret");
        EtcdClient plain = anonymous.with("token", token("plain", "secret"));
        List<Method<?, ?>> methods = AllMethods.list().stream()
                .filter(method -> method.name().matches(".*Auth/(User.*|Role.*|Auth.*able)"))
                .toList();
        assertThat(methods).hasSize(15);
        for (Method<?, ?> method : methods) {
            assertThat(failure(anonymous, method)).as(method.name()).isEqualTo(Errors.NO_CREDENTIALS);
            assertThat(failure(plain, method)).as(method.name()).isEqualTo(Errors.PERMISSION_DENIED);
        }
    }

    @SuppressWarnings("unchecked") // A message's builder builds that message's type.
    private static <Q extends Message> RpcError failure(EtcdClient client, Method<Q, ?> method) {
        Message.Builder request = method.request().toBuilder();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            switch (field.getName()) {
                case "name", "user", "role" -> request.setField(field, "app");
                case "key" -> request.setField(field, bytes("exact"));
                case "perm" -> request.setField(field, grant("other", "").getPerm());
                default -> {}
            }
        }
        return client.failure(method, (Q) request.build());
    }

    private static BalsaClient nativeClient(String token) {
        return BalsaClient.builder()
                .endpoints("http://" + cluster.peer(0).node().http)
                .token(token)
                .deadline(EtcdClient.WAIT_MAX)
                .build();
    }

    @Test
    void nativePortShowsAndKeepsTheSameUsersAndRoles() {
        try (BalsaClient client = nativeClient(nativeToken)) {
            var role = client.access().roles().stream()
                    .filter(found -> found.name().equals("app"))
                    .findFirst()
                    .orElseThrow();
            assertThat(role.grants())
                    .containsExactly(Role.Grant.ofKey("exact", Set.of(Right.READ, Right.WRITE, Right.WATCH)));
            assertThat(client.access().putRole(role)).isEqualTo(role);
            assertThat(client.access().tokens(APP)).extracting(TokenInfo::label).containsExactly("password");
        }
        EtcdClient app = anonymous.with("token", token(APP, "app secret"));
        app.call(Methods.PUT, put("exact", "1").build());
        assertThat(app.failure(Methods.PUT, put("exactly", "1").build())).isEqualTo(Errors.PERMISSION_DENIED);
    }

    private static AuthUserGrantRoleRequest userRole(String user, String role) {
        return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    }

    private static AuthUserChangePasswordRequest password(String user, String password) {
        return AuthUserChangePasswordRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
    }

    private static AuthUserDeleteRequest deletion(String user) {
        return AuthUserDeleteRequest.newBuilder().setName(user).build();
    }

    @Test
    void nameOperatorIsReserved() {
        assertThat(List.of(
                        root.failure(
                                Methods.USER_ADD,
                                AuthUserAddRequest.newBuilder()
                                        .setName("operator")
                                        .build()),
                        root.failure(Methods.USER_CHANGE_PASSWORD, password("operator", "secret")),
                        root.failure(Methods.USER_GRANT_ROLE, userRole(APP, "operator")),
                        root.failure(Methods.USER_GRANT_ROLE, userRole("operator", "app")),
                        root.failure(
                                Methods.ROLE_ADD,
                                AuthRoleAddRequest.newBuilder()
                                        .setName("operator")
                                        .build()),
                        root.failure(
                                Methods.ROLE_GRANT_PERMISSION,
                                grant("a", "").toBuilder().setName("operator").build())))
                .allSatisfy(error -> assertThat(error.message()).contains("'operator' is reserved"));
        assertThat(root.call(Methods.USER_LIST).getUsersList()).doesNotContain("operator");
    }

    @Test
    void doctorReportsTheOperatorUserAndRoleUntilTheyAreRemoved(@TempDir Path directory) throws Exception {
        try (BalsaClient client = nativeClient(nativeToken)) {
            client.access().putUser("operator", List.of("operator"));
            client.access().putUser("alice", List.of("operator"));
        }
        Path tokenFile = Files.writeString(Files.createTempFile(directory, "root", ""), nativeToken);
        assertThat(doctor(tokenFile)).contains("operator-user", "operator-role");

        root.call(Methods.USER_DELETE, deletion("operator"));
        root.call(
                Methods.USER_REVOKE_ROLE,
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName("alice")
                        .setRole("operator")
                        .build());
        assertThat(doctor(tokenFile)).contains("healthy").doesNotContain("operator-");
    }

    private static String doctor(Path tokenFile) {
        return LocalNode.run(
                        Balsa.forSingleCommand(new DoctorCommand()),
                        "--json",
                        "--timeout=1m",
                        "--endpoints=" + cluster.peer(0).node().url,
                        "--token-file=" + tokenFile)
                .output();
    }

    @Test
    void repeatedProvisioningKeepsSessionsAndWatches() throws InterruptedException {
        EtcdClient app = anonymous.with("token", token(APP, "app secret"));
        try (var watch = app.open(Methods.WATCH)) {
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("exact")))
                    .build());
            assertThat(watch.next().getCreated()).isTrue();
            root.call(Methods.USER_CHANGE_PASSWORD, password(APP, "app secret"));
            root.call(Methods.ROLE_GRANT_PERMISSION, grant("exact", ""));
            root.call(Methods.USER_GRANT_ROLE, userRole(APP, "app"));
            root.call(Methods.AUTH_ENABLE);

            app.call(Methods.PUT, put("exact", "again").build());
            assertThat(watch.next().getEventsList()).hasSize(1);
        }
    }

    @Test
    void grantKeepsTheLockPermission() {
        try (BalsaClient client = nativeClient(nativeToken)) {
            client.access().putRole(Role.named("locker").with("a/", Right.LOCK));
            for (int run = 0; run < 2; run++) {
                root.call(
                        Methods.ROLE_GRANT_PERMISSION,
                        grant("a/", "a0").toBuilder().setName("locker").build());
                assertThat(client.access().roles())
                        .contains(Role.named("locker").with("a/", Right.READ, Right.WRITE, Right.WATCH, Right.LOCK));
            }
        }
    }

    @Test
    void watchAndBackupPermissionsAreShownAsRead(@TempDir Path directory) throws Exception {
        Path tokenFile = Files.writeString(Files.createTempFile(directory, "root", ""), nativeToken);
        cluster.peer(0)
                .node()
                .balsa(
                        "role",
                        "set",
                        "observer",
                        "--grant=watch:w/",
                        "--grant=lock:l/",
                        "--cluster=backup",
                        "--token-file=" + tokenFile);
        assertThat(root.call(
                                Methods.ROLE_GET,
                                AuthRoleGetRequest.newBuilder()
                                        .setRole("observer")
                                        .build())
                        .getPermList())
                .extracting(shown -> shown.getPermType() + " " + shown.getKey().toStringUtf8())
                .containsExactly("READ \0", "READ w/");
    }

    @Test
    void auditLogNamesACallerWhoseCredentialEndsDuringTheCall() throws Exception {
        addUser(root, "leaving", "old secret");
        root.call(Methods.USER_GRANT_ROLE, userRole("leaving", "root"));
        anonymous
                .with("token", token("leaving", "old secret"))
                .call(Methods.USER_CHANGE_PASSWORD, password("leaving", "new secret"));
        EtcdClient leaving = anonymous.with("token", token("leaving", "new secret"));
        try (BalsaClient client = nativeClient(nativeToken);
                var watch = leaving.open(Methods.WATCH)) {
            URLConnection nativeWatch = URI.create(cluster.peer(0).node().url + "/v1/watch?prefix=a")
                    .toURL()
                    .openConnection();
            nativeWatch.setRequestProperty(
                    "Authorization",
                    "Bearer " + client.access().newToken("leaving").secret());
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                    .build());
            assertThat(watch.next().getCanceled()).isFalse();
            try (InputStream events = nativeWatch.getInputStream()) {
                leaving.call(Methods.USER_DELETE, deletion("leaving"));
                events.transferTo(OutputStream.nullOutputStream());
            }
            assertThat(watch.next().getCanceled()).isTrue();
        }
        for (String route : List.of("Auth/UserChangePassword", "Auth/UserDelete", "Watch/Watch", "/v1/watch")) {
            await().pollDelay(Duration.ZERO)
                    .atMost(EtcdClient.WAIT_MAX)
                    .untilAsserted(
                            () -> assertThat(Files.readString(audit)).containsPattern("\"who\":\"leaving\".*" + route));
        }
    }

    @Test
    void otherRangesAreRejected() {
        for (String end : List.of("c", "\0")) {
            assertThat(root.failure(Methods.ROLE_GRANT_PERMISSION, grant("a", end))
                            .message())
                    .contains("one key, a prefix or all keys");
        }
    }

    @Test
    void tokenOfAPasswordSurvivesARestartButNotANewPassword() throws Exception {
        addUser(root, "changing", "old secret");
        String old = token("changing", "old secret");
        cluster.peer(0).node().stop();
        cluster.start(cluster.peer(0));
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .ignoreExceptions()
                .until(() -> anonymous.with("token", old).call(Methods.STATUS).getLeader() != 0);
        root.call(
                Methods.USER_CHANGE_PASSWORD,
                AuthUserChangePasswordRequest.newBuilder()
                        .setName("changing")
                        .setPassword("new secret")
                        .build());
        assertThat(anonymous
                        .with("token", old)
                        .failure(Methods.PUT, put("exact", "").build()))
                .isEqualTo(Errors.INVALID_TOKEN);
        assertThat(anonymous.failure(Methods.AUTHENTICATE, login("changing", "old secret")))
                .isEqualTo(Errors.AUTHENTICATION_FAILED);
        assertThat(token("changing", "new secret")).isNotEqualTo(old);
    }

    @Test
    void restoredBackupKeepsPasswordsAndGrantsOnOneKey(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("all.backup");
        try (BalsaClient client = nativeClient(nativeToken);
                OutputStream out = Files.newOutputStream(file)) {
            client.backup(out);
        }
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("app secret");
        try (LocalNode node = new LocalNode(directory, "n1")) {
            LocalNode.Run run = LocalNode.run(
                    Balsa.forSingleCommand(new RestoreCommand()),
                    file.toString(),
                    "--data-dir=" + node.data,
                    "--raft=" + node.raft,
                    "--new-cluster-id=restored",
                    "--long-revisions");
            assertThat(run.exit()).as(run.output()).isZero();
            int port = Ports.free();
            node.start("--etcd-port=" + port);
            try (EtcdClient restored = EtcdClient.connect(port)) {
                await().pollDelay(Duration.ZERO)
                        .atMost(EtcdClient.WAIT_MAX)
                        .until(() -> restored.get("/readyz").status() == 200);
                EtcdClient app = restored.with(
                        "token",
                        restored.call(Methods.AUTHENTICATE, login(APP, "app secret"))
                                .getToken());
                app.call(Methods.PUT, put("exact", "1").build());
                assertThat(app.failure(Methods.PUT, put("exactly", "1").build()))
                        .isEqualTo(Errors.PERMISSION_DENIED);
                assertThat(restored.failure(Methods.AUTHENTICATE, login(APP, "wrong")))
                        .isEqualTo(Errors.AUTHENTICATION_FAILED);
            }
        }
    }

    @Test
    void usersCanBeManagedAtAnyServerOfAFullCluster(@TempDir Path directory) throws Exception {
        try (EtcdCluster three = new EtcdCluster(directory, 3, "--quota-mb=1");
                EtcdClient leader = three.find(true).connect();
                EtcdClient follower = three.find(false).connect()) {
            leader.call(Methods.PUT, put("large", "x".repeat(1 << 20)).build());
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() -> leader.call(Methods.ALARM).getAlarmsCount() > 0);
            assertThat(leader.failure(Methods.PUT, put("a", "1").build())).isEqualTo(Errors.NO_SPACE);

            addUser(follower, "root", "first");
            assertThat(leader.failure(
                            Methods.USER_ADD,
                            AuthUserAddRequest.newBuilder()
                                    .setName("root")
                                    .setPassword("second")
                                    .build()))
                    .isEqualTo(Errors.USER_EXISTS);
            for (EtcdClient server : List.of(follower, leader)) {
                server.call(
                        Methods.USER_GRANT_ROLE,
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build());
            }
            follower.call(Methods.AUTH_ENABLE);
            String token =
                    follower.call(Methods.AUTHENTICATE, login("root", "first")).getToken();
            assertThat(leader.with("token", token).call(Methods.USER_LIST).getUsersList())
                    .containsExactly("root");

            leader.with("token", token).call(Methods.AUTH_DISABLE);
            leader.call(Methods.AUTH_ENABLE);
            assertThat(leader.with("token", token).failure(Methods.USER_LIST, Methods.USER_LIST.request()))
                    .isEqualTo(Errors.INVALID_TOKEN);
        }
    }

    @Test
    void changesAreAuditedWithoutPasswords() {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(() -> assertThat(Files.readString(audit))
                        .contains("Auth/AuthEnable\",\"on\":\"on\"", "Auth/UserAdd\",\"on\":\"" + APP)
                        .doesNotContain("secret", rootToken, nativeToken));
    }
}
