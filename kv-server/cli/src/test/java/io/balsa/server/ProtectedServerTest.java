package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.http.RawConnection;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Protected mode on both ports of a real server. Its clients are all on loopback, so they differ in their {@code Host}. */
@Timeout(300)
final class ProtectedServerTest {
    private static final String FOREIGN = "site.example";
    private static final String RANGE = "{\"key\":\"aw==\"}";

    private int etcdPort;

    @SuppressWarnings("NullAway.Init") // Before each test.
    private LocalNode node;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        node = new LocalNode(directory, "n1");
        etcdPort = Ports.free();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static String head(String line, String host, int bodyBytes) {
        return line + " HTTP/1.1\r\nHost: " + host + "\r\nContent-Length: " + bodyBytes + "\r\n";
    }

    private static String send(int port, String line, String host, String body) throws IOException {
        try (RawConnection wire = new RawConnection(port)) {
            return wire.send(head(line, host, body.length()) + "\r\n" + body).readResponse();
        }
    }

    private String get(String path, String host) throws IOException {
        return send(node.httpPort, "GET " + path, host, "");
    }

    private String range(String host) throws IOException {
        return send(etcdPort, "POST /v3/kv/range", host, RANGE);
    }

    @Test
    void foreignHostGetsOnlyProbesAndTheNameOfTheSetting() throws Exception {
        node.start("--etcd-port=" + etcdPort, "--allowed-hosts=proxy.example");
        node.balsa("put", "k", "secret");
        node.awaitReady();
        for (String path :
                new String[] {"/v1/kv/k", "/v1/snapshot", "/v1/watch?prefix=k", "/metrics", "/ui/", "/version"}) {
            assertThat(get(path, FOREIGN))
                    .startsWith("HTTP/1.1 403 ")
                    .contains("\"code\":\"protected_mode\"", FOREIGN, "--allowed-hosts");
        }
        assertThat(send(node.httpPort, "DELETE /v1/kv/k", FOREIGN, "")).startsWith("HTTP/1.1 403 ");
        assertThat(range(FOREIGN)).startsWith("HTTP/1.1 403 ").contains("--allowed-hosts");
        assertThat(send(etcdPort, "GET /metrics", FOREIGN, "")).startsWith("HTTP/1.1 403 ");
        for (String probe : new String[] {"/livez", "/readyz"}) {
            assertThat(get(probe, FOREIGN)).startsWith("HTTP/1.1 200 ");
            assertThat(send(etcdPort, "GET " + probe, FOREIGN, "")).startsWith("HTTP/1.1 200 ");
        }
        for (String host : new String[] {"localhost:1", "proxy.example", node.http}) {
            assertThat(get("/v1/kv/k", host)).contains("secret");
            assertThat(range(host)).startsWith("HTTP/1.1 200 ");
        }
        try (EtcdClient grpc = EtcdClient.connect(etcdPort)) {
            assertThat(grpc.with(":authority", FOREIGN)
                            .call(Methods.MEMBER_LIST)
                            .getMembersCount())
                    .isOne();
        }
    }

    @Test
    void requestThatAProxyForwardedIsServedOnlyForAnAllowedHost() throws Exception {
        node.start("--etcd-port=" + etcdPort, "--allowed-hosts=proxy.example");
        node.balsa("put", "k", "secret");
        node.awaitReady();
        for (String header : new String[] {
            "Forwarded: for=203.0.113.9",
            "Via: 1.1 proxy",
            "X-Forwarded-For: 203.0.113.9",
            "X-Forwarded-Host: kv.example",
            "X-Forwarded-Proto: https",
            "X-Real-IP: 203.0.113.9"
        }) {
            String forwarded = node.http + "\r\n" + header;
            assertThat(get("/v1/kv/k", forwarded))
                    .startsWith("HTTP/1.1 403 ")
                    .contains("protected_mode", "a proxy has forwarded", "(Host: 127.0.0.1)", "--allowed-hosts");
            assertThat(send(node.httpPort, "DELETE /v1/kv/k", forwarded, "")).startsWith("HTTP/1.1 403 ");
            assertThat(range(forwarded)).startsWith("HTTP/1.1 403 ");
            assertThat(get("/readyz", forwarded)).startsWith("HTTP/1.1 200 ");
            assertThat(get("/v1/kv/k", "proxy.example\r\n" + header)).contains("secret");
            assertThat(range("proxy.example\r\n" + header)).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void grpcCallThatAProxyForwardedIsRejected() throws Exception {
        node.start("--etcd-port=" + etcdPort);
        node.awaitReady();
        try (EtcdClient grpc = EtcdClient.connect(etcdPort)) {
            assertThatThrownBy(() -> grpc.with("x-forwarded-for", "203.0.113.9").call(Methods.MEMBER_LIST))
                    .hasMessageContaining("a proxy has forwarded");
        }
    }

    @Test
    void accessOffAlsoEndsTheRequestsThatBeganBeforeIt() throws Exception {
        String log = node.startUntilLogged("the operator token is in", "--auth", "--etcd-port=" + etcdPort);
        Path file = node.data.resolve("operator.token");
        String token = Files.readString(file).strip();
        assertThat(log).contains(file.toString()).doesNotContain(token);
        assertThat(get("/v1/kv/k", FOREIGN)).startsWith("HTTP/1.1 401 ");

        try (RawConnection put = new RawConnection(node.httpPort);
                RawConnection range = new RawConnection(etcdPort);
                Socket watch = new Socket(InetAddress.getLoopbackAddress(), node.httpPort)) {
            put.send(head("PUT /v1/kv/k", FOREIGN, 2) + "\r\n1");
            range.send(head("POST /v3/kv/range", FOREIGN, RANGE.length()) + "\r\n{");
            watch.setSoTimeout((int) LocalNode.WAIT_MAX.toMillis());
            watch.getOutputStream()
                    .write((head("GET /v1/watch?prefix=k", FOREIGN, 0) + "Authorization: Bearer " + token + "\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(watch.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");

            node.balsa("access", "off", "--token-file=" + file);
            assertThat(put.send("2").readResponse()).startsWith("HTTP/1.1 403 ");
            assertThat(range.send(RANGE.substring(1)).readResponse()).startsWith("HTTP/1.1 403 ");
            assertThat(watch.getInputStream().readAllBytes()).asString().endsWith("0\r\n\r\n");
        }
        assertThat(get("/v1/kv/k", FOREIGN)).startsWith("HTTP/1.1 403 ");
        assertThat(get("/v1/kv/k", "localhost")).startsWith("HTTP/1.1 404 ");
    }

    @Test
    void serverThatHasNotJoinedYetSendsClientsToAnother() throws Exception {
        node.start("--join", "--etcd-port=" + etcdPort);
        assertThat(get("/v1/status", FOREIGN))
                .startsWith("HTTP/1.1 503 ")
                .contains("\"code\":\"protected_mode\"", "\"retryable\":true");
        assertThat(range(FOREIGN)).startsWith("HTTP/1.1 503 ").contains("--allow-unauthenticated");
    }

    @Test
    void explicitOptionAdmitsEveryHost() throws Exception {
        node.start("--allow-unauthenticated", "--etcd-port=" + etcdPort);
        node.balsa("put", "k", "value");
        assertThat(get("/v1/kv/k", FOREIGN)).startsWith("HTTP/1.1 200 ");
        assertThat(range(FOREIGN)).startsWith("HTTP/1.1 200 ");
    }
}
