package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.fuzz.RandomInputs;
import io.balsa.kv.machine.StateHash;
import io.balsa.peer.transport.InvalidPeerTraffic;
import io.balsa.raft.NodeId;
import io.balsa.storage.Store;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A whole server, at whose two ports ten thousand requests are refused. Afterwards nothing is left of them. */
@Tag("slow")
final class RejectedRequestsTest {
    private static final int REQUESTS = 10_000;
    private static final NodeId SELF = new NodeId(1);

    @TempDir
    Path directory;

    private int httpPort;
    private int raftPort;

    @Test
    @EnabledOnOs(OS.LINUX) // It looks into /proc.
    void rejectedRequestsChangeNoStateAndLeakNoResources() throws Exception {
        LocalNode node = new LocalNode(directory, SELF.toString());
        httpPort = node.httpPort;
        raftPort = node.raftPort;
        try (node) {
            node.start("--cluster-id=home");
            node.awaitReady();
            assertThat(
                            ask(
                                    httpPort,
                                    "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 4\r\n\r\ngood"))
                    .startsWith("HTTP/1.1 201 ");
            // The first command about a lease changes the membership: from then on its servers must know such commands.
            assertThat(ask(
                            httpPort,
                            "POST /v1/leases/9/keepalive HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                    .startsWith("HTTP/1.1 404 ");
        }
        long hash = stateHash(node.data);
        long seed = RandomInputs.seed();
        System.out.println("RejectedRequestsTest: -Dbalsa.seed=" + seed);
        Random random = new Random(seed);
        InvalidRequests requests = new InvalidRequests(random);
        InvalidPeerTraffic strangers = new InvalidPeerTraffic(SELF, "home", random);
        try (node) {
            node.start("--cluster-id=home");
            node.awaitReady();
            String members = members();
            assertThat(members).contains("\"membershipRevision\":");
            String key = get("/v1/kv/a");
            assertThat(key).startsWith("HTTP/1.1 200 ").contains("\"value\":\"good\"");
            long sockets = sockets();
            for (int i = 0; i < REQUESTS; i++) {
                if (random.nextInt(4) == 0) {
                    isSentAway(strangers.next());
                } else {
                    isRefused(requests.next());
                }
            }
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(sockets()).isLessThanOrEqualTo(sockets));
            assertThat(get("/metrics"))
                    .contains("balsa_http_in_flight_requests 0.0")
                    .contains("balsa_http_in_flight_bytes 0.0")
                    .contains("balsa_http_connections 1.0");
            assertThat(members()).isEqualTo(members);
            assertThat(body(get("/v1/kv/a"))).isEqualTo(body(key));
        }
        assertThat(stateHash(node.data)).isEqualTo(hash);
    }

    /** Of everything that the server has stored. */
    private static long stateHash(Path data) {
        try (Store store = Store.openOffline(DataDirectory.openExisting(data))) {
            return StateHash.of(store.state());
        }
    }

    private static long sockets() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.filter(RejectedRequestsTest::isSocket).count();
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException closed) {
            return false;
        }
    }

    private String get(String target) throws IOException {
        return ask(httpPort, "GET " + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    }

    /** Who belongs to the cluster, at which revision, and who leads it in which term; not how long its log is. */
    private String members() throws IOException {
        return body(get("/v1/cluster")).replaceAll("\"(matchIndex|lag)\":[0-9]+", "");
    }

    private static String body(String answer) {
        return answer.substring(answer.indexOf("\r\n\r\n"));
    }

    private static String ask(int port, String request) throws IOException {
        try (Socket socket = dial(port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private static Socket dial(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        return socket;
    }

    /** By an answer, or by the end of the connection where the request has none. */
    private void isRefused(byte[] request) throws IOException {
        String text = new String(request, StandardCharsets.ISO_8859_1);
        try (Socket socket = dial(httpPort)) {
            socket.getOutputStream().write(request);
            if (text.contains("Content-Length: ") && isCut(text)) {
                socket.shutdownOutput();
            }
            InputStream in = socket.getInputStream();
            String status = new String(in.readNBytes(12), StandardCharsets.ISO_8859_1);
            assertThat(status).as(text).matches("(HTTP/1\\.[01] 4..)?");
        } catch (SocketException reset) {
            // Closed while the rest of the request was on its way.
        }
    }

    private static boolean isCut(String request) {
        int at = request.indexOf("Content-Length: ") + 16;
        int announced = Integer.parseInt(request.substring(at, request.indexOf('\r', at)));
        return request.length() - request.indexOf("\r\n\r\n") - 4 < announced;
    }

    private void isSentAway(byte[] bytes) throws IOException {
        try (Socket socket = dial(raftPort)) {
            socket.getOutputStream().write(bytes);
            assertThat(socket.getInputStream().readAllBytes().length).isLessThan(5_000); // A refusal, or nothing.
        } catch (SocketException reset) {
            // Closed with some of the bytes unread.
        }
    }
}
