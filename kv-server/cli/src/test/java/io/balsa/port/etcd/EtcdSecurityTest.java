package io.balsa.port.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.etcd.proto.AuthenticateRequest;
import io.balsa.etcd.proto.HealthCheckResponse;
import io.balsa.etcd.proto.MoveLeaderRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import io.balsa.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS, tokens and client certificates on the etcd port of a real server. */
final class EtcdSecurityTest {
    private static final String OPERATOR_TOKEN = "0123456789abcdef".repeat(4);
    private static final TestAuthority AUTHORITY = new TestAuthority("ca");

    private static int port;
    private static Path directory;
    private static LocalNode node;
    private static EtcdClient anonymous;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        port = Ports.free();
        AUTHORITY.issue("n1", "127.0.0.1").write(directory, "n1");
        Files.move(
                Files.writeString(Files.createTempFile(directory, "", ""), OPERATOR_TOKEN), directory.resolve("token"));
        node = new LocalNode(directory, "n1");
        node.start(
                "--etcd-port=" + port,
                "--auth",
                "--operator-token=" + directory.resolve("token"),
                "--tls-cert=" + directory.resolve("n1.crt"),
                "--tls-key=" + directory.resolve("n1.key"),
                "--tls-ca=" + directory.resolve("ca.crt"),
                "--tls-client-login");
        balsa("role", "set", "reader", "--grant", "read:app/");
        balsa("user", "set", "app", "--role", "reader");
        anonymous = EtcdClient.connect(port, AUTHORITY, null);
    }

    @AfterAll
    static void stop() {
        anonymous.close();
        node.close();
    }

    private static String balsa(String... command) {
        String[] arguments = Stream.concat(
                        Stream.of(command),
                        Stream.of(
                                "--endpoints=https://" + node.http,
                                "--cacert=" + directory.resolve("ca.crt"),
                                "--token-file=" + directory.resolve("token"),
                                "--timeout=1m"))
                .toArray(String[]::new);
        return await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .until(
                        () -> LocalNode.run(io.balsa.cli.Balsa.commandLine(Map.of(), arguments), arguments),
                        run -> run.exit() == 0)
                .output();
    }

    private static AuthenticateRequest login(String name, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    private static void assertAudited(String text) {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(() -> assertThat(node.data.resolve("audit.log"))
                        .content()
                        .contains(text)
                        .doesNotContain(OPERATOR_TOKEN));
    }

    @Test
    void authenticateAcceptsATokenAsPasswordOnlyForTheTokenOwner() throws IOException {
        assertThat(anonymous.call(Methods.AUTH_STATUS).getEnabled()).isTrue();
        assertThat(anonymous.failure(Methods.AUTHENTICATE, login("app", OPERATOR_TOKEN)))
                .isEqualTo(Errors.AUTHENTICATION_FAILED);
        assertThat(anonymous.failure(Methods.AUTHENTICATE, login(OPERATOR_TOKEN, "")))
                .isEqualTo(Errors.AUTHENTICATION_FAILED);
        assertAudited("\"what\":\"GRPC /etcdserverpb.Auth/Authenticate\",\"on\":\"unknown user\",\"status\":401");

        String token = anonymous
                .call(Methods.AUTHENTICATE, login("operator", OPERATOR_TOKEN))
                .getToken();
        assertThat(anonymous.with("token", token).call(Methods.DEFRAGMENT)).isNotNull();
        assertThat(anonymous
                        .with("authorization", "Bearer " + token)
                        .call(Methods.STATUS)
                        .getLeader())
                .isPositive();
        assertThat(anonymous
                        .with("Authorization", token)
                        .post("/v3/maintenance/status", "{}")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void callsWithoutValidCredentialsGetTheErrorsThatMakeClientsAuthenticate() throws IOException {
        assertThat(anonymous.failure(Methods.STATUS, Methods.STATUS.request())).isEqualTo(Errors.NO_CREDENTIALS);
        assertThat(anonymous.failure(Methods.ALARM, Methods.ALARM.request())).isEqualTo(Errors.NO_CREDENTIALS);
        assertThat(anonymous.with("token", "wrong").failure(Methods.STATUS, Methods.STATUS.request()))
                .isEqualTo(Errors.INVALID_TOKEN);
        assertThat(anonymous
                        .with("Authorization", "wrong")
                        .post("/v3/maintenance/status", "{}")
                        .status())
                .isEqualTo(401);
    }

    @Test
    void basicCredentialsOfAProxyCountAsNoCredentials() throws IOException {
        assertThat(anonymous
                        .with("authorization", "basic YW5uOnNlY3JldA==")
                        .failure(Methods.STATUS, Methods.STATUS.request()))
                .isEqualTo(Errors.NO_CREDENTIALS);
    }

    @Test
    void anonymousClientsCanReadVersionHealthAndMemberListButNotPeerUrls() throws IOException {
        assertThat(anonymous.get("/version").status()).isEqualTo(200);
        for (String probe : List.of("/health", "/livez", "/readyz")) {
            assertThat(anonymous.get(probe).status()).isEqualTo(200);
        }
        assertThat(anonymous.call(Methods.HEALTH_CHECK).getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        var member = anonymous.call(Methods.MEMBER_LIST).getMembers(0);
        assertThat(member.getClientURLsList()).containsExactly("https://127.0.0.1:" + port);
        assertThat(member.getPeerURLsList()).isEmpty();
        assertThat(anonymous
                        .with("token", OPERATOR_TOKEN)
                        .call(Methods.MEMBER_LIST)
                        .getMembers(0)
                        .getPeerURLsList())
                .containsExactly("tcp://" + node.raft);
    }

    @Test
    void clientCertificateGrantsThePermissionsOfTheUserItNames() throws IOException {
        try (EtcdClient app = EtcdClient.connect(port, AUTHORITY, AUTHORITY.issueToClient("app"));
                EtcdClient unknown = EtcdClient.connect(port, AUTHORITY, AUTHORITY.issueToClient("unknown"))) {
            assertThat(app.call(Methods.STATUS).getLeader()).isPositive();
            assertThat(app.post("/v3/maintenance/status", "").status()).isEqualTo(200);
            assertThat(unknown.failure(Methods.STATUS, Methods.STATUS.request()))
                    .isEqualTo(Errors.PERMISSION_DENIED);
            assertThat(app.failure(Methods.DEFRAGMENT, Methods.DEFRAGMENT.request()))
                    .isEqualTo(Errors.PERMISSION_DENIED);
            long self = app.call(Methods.STATUS).getHeader().getMemberId();
            assertThat(app.failure(
                            Methods.MOVE_LEADER,
                            MoveLeaderRequest.newBuilder().setTargetID(self).build()))
                    .isEqualTo(Errors.PERMISSION_DENIED);
            assertAudited(
                    "\"who\":\"app\",\"from\":\"127.0.0.1\",\"what\":\"GRPC /etcdserverpb.Maintenance/MoveLeader\",\"on\":\"n1\",\"status\":403");
        }
    }

    @Test
    void certificateNameMayContainAColon() throws IOException {
        balsa("user", "set", "system:etcd-client", "--role", "reader");
        try (EtcdClient client = EtcdClient.connect(port, AUTHORITY, AUTHORITY.issueToClient("system:etcd-client"))) {
            assertThat(client.call(Methods.STATUS).getLeader()).isPositive();
            assertThat(client.failure(Methods.PUT, Messages.put("app/a", "1").build()))
                    .isEqualTo(Errors.PERMISSION_DENIED);
        }
    }

    @Test
    @Tag("slow")
    void aLargeRangeIsStreamedOverTls() throws IOException {
        EtcdClient operator = anonymous.with("token", OPERATOR_TOKEN);
        String value = "v".repeat(1_000_000);
        for (int i = 0; i < 8; i++) {
            operator.call(Methods.PUT, Messages.put("large/" + i, value).build());
        }

        RangeResponse range =
                operator.call(Methods.RANGE, Messages.prefix("large").build());
        assertThat(range.getKvsList().stream()
                        .map(item -> item.getValue().toStringUtf8().equals(value)))
                .hasSize(8)
                .containsOnly(true);
        String json = anonymous
                .with("Authorization", OPERATOR_TOKEN)
                .post("/v3/kv/range", JsonFormat.printer().print(Messages.prefix("large")))
                .body();
        RangeResponse.Builder parsed = RangeResponse.newBuilder();
        JsonFormat.parser().merge(json, parsed);
        assertThat(parsed.getKvsList().equals(range.getKvsList())).isTrue();
    }

    @Test
    void snapshotAndHashRpcsNeedTheBackupPermissionAndMetricsNeedTheViewPermission() throws Exception {
        for (String permission : List.of("view", "backup")) {
            balsa("role", "set", permission, "--cluster", permission);
            balsa("user", "set", permission, "--role", permission);
        }
        try (EtcdClient app = EtcdClient.connect(port, AUTHORITY, AUTHORITY.issueToClient("app"));
                EtcdClient view = EtcdClient.connect(port, AUTHORITY, AUTHORITY.issueToClient("view"));
                EtcdClient backup = EtcdClient.connect(port, AUTHORITY, AUTHORITY.issueToClient("backup"))) {
            for (Method<?, ?> method : List.of(Methods.SNAPSHOT, Methods.HASH, Methods.HASH_KV)) {
                assertThat(errorOf(anonymous, method)).isEqualTo(Errors.NO_CREDENTIALS);
                assertThat(errorOf(view, method)).isEqualTo(Errors.PERMISSION_DENIED);
                assertThat(errorOf(backup, method)).isNull();
            }
            assertAudited(
                    "\"who\":\"backup\",\"from\":\"127.0.0.1\",\"what\":\"GRPC /etcdserverpb.Maintenance/Snapshot\",\"on\":\"all data at index");
            assertThat(anonymous.get("/metrics").status()).isEqualTo(400);
            assertThat(app.get("/metrics").status()).isEqualTo(403);
            assertThat(view.get("/metrics").status()).isEqualTo(200);
        }
    }

    private static <Q extends Message, R extends Message> @Nullable RpcError errorOf(
            EtcdClient client, Method<Q, R> method) {
        return client.start(method, method.request()).awaitEnd();
    }

    @Test
    void plaintextIsRejectedWithTheReason() throws IOException {
        try (EtcdClient plain = EtcdClient.connect(port)) {
            // The server closes such a connection when it is idle, which may overtake the request on a busy machine.
            await().pollDelay(Duration.ZERO)
                    .atMost(EtcdClient.WAIT_MAX)
                    .until(() -> plain.with("token", OPERATOR_TOKEN)
                            .failure(Methods.STATUS, Methods.STATUS.request())
                            .message()
                            .contains("requires TLS"));
        }
    }

    @Test
    @Tag("slow")
    void aRenewedCertificateIsUsedWithoutARestart() throws IOException {
        TestAuthority.Issued renewed = AUTHORITY.issue("n1", "127.0.0.1");
        renewed.write(directory, "n1");
        await().atMost(EtcdClient.WAIT_MAX).untilAsserted(() -> {
            try (SSLSocket socket = (SSLSocket)
                    AUTHORITY.client(null).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
                assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(renewed.certificate());
            }
        });
    }
}
