package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.http.server.HttpConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that do not read their responses take a bounded amount of memory, and give it back. */
final class ResponseMemoryTest {
    /** JSON escapes make 6 MiB of it, more than the kernel buffers for a socket. */
    private static final String ZEROS = "\0".repeat(1 << 20);

    private static final long RESPONSE_BYTES = 6 << 20;

    @RegisterExtension
    static final TestServer server = new TestServer(
            new HttpConfig(
                    "127.0.0.1",
                    0,
                    new PortLimits(100, 100, 8 << 20, 17 << 20, 10_000, 10_000, 60_000, ClientLimits.DEFAULT)),
            1);

    private final List<Socket> stalled = new ArrayList<>();

    @AfterEach
    void closedConnectionsReleaseTheirMemory() throws IOException {
        for (Socket socket : stalled) {
            socket.close();
        }
        await().until(() -> unsentBytes() == 0);
    }

    /** Returns the status line's beginning, and reads no more. */
    private String stall(String target) throws IOException {
        Socket socket = new Socket();
        stalled.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port));
        socket.getOutputStream().write(TestServer.utf8("GET " + target + " HTTP/1.1\r\nHost: h\r\n\r\n"));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }

    private static long unsentBytes() {
        String name = "balsa_http_unsent_bytes ";
        return (long) server.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("slow")
    void stalledUploadIsDroppedWhenRequestMemoryIsLow() throws IOException {
        for (int i = 0; i < 5; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port);
            stalled.add(socket);
            socket.getOutputStream()
                    .write(TestServer.utf8("PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 1048576\r\n\r\nx"));
        }
        // Without the rule, the connection is closed after 20 s without a response.
        assertThat(new String(stalled.get(0).getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("HTTP/1.1 429 ")
                .contains("stopped arriving");
    }

    @Test
    void responsesWithTheSameValueShareOneCopyInMemory() throws IOException {
        server.put("/v1/kv/shared", ZEROS);
        for (int i = 0; i < 5; i++) {
            assertThat(stall("/v1/kv/shared")).endsWith("200");
        }
        assertThat(unsentBytes() / RESPONSE_BYTES).isEqualTo(1);
        assertThat(server.get("/v1/kv/shared").json().path("value").asString()).isEqualTo(ZEROS);
    }

    @Test
    @Tag("extended")
    void largeResponsesAreRejectedWhileStalledClientsExhaustResponseMemory() throws IOException {
        for (String key : List.of("a", "b", "c")) {
            server.put("/v1/kv/" + key, ZEROS);
        }
        assertThat(List.of(stall("/v1/kv/a"), stall("/v1/kv/b"))).allMatch(status -> status.endsWith("200"));

        TestServer.Response read = server.get("/v1/kv/c");
        TestServer.Response write = server.put("/v1/kv/c?prev", "small", "Idempotency-Key", "swap");
        assertThat(read.status()).isEqualTo(429);
        assertThat(read.header("Retry-After")).isEqualTo("1");
        assertThat(read.text()).contains("responseBytes");
        assertThat(write.code()).isEqualTo("response_dropped");
        assertThat(write.json().path("outcome").asString()).isEqualTo("unknown");
        assertThat(server.get("/v1/kv/c?raw").text()).isEqualTo("small");

        await().atMost(Duration.ofSeconds(25)).until(() -> unsentBytes() < 2 * RESPONSE_BYTES);
        assertThat(server.put("/v1/kv/c?prev", "small", "Idempotency-Key", "swap")
                        .json()
                        .at("/prev/value")
                        .asString())
                .isEqualTo(ZEROS);
    }

    @Test
    @Tag("extended")
    void smallUnsentResponsesCountTowardsMemoryUsage() throws IOException {
        server.put("/v1/kv/small", "v".repeat(30_000));
        stall("/v1/kv/small");

        // More than the kernel buffers, and less than one connection may leave unread.
        stalled.get(0)
                .getOutputStream()
                .write(TestServer.utf8("GET /v1/kv/small HTTP/1.1\r\nHost: h\r\n\r\n".repeat(250)));

        await().atMost(Duration.ofSeconds(60)).until(() -> unsentBytes() > 1 << 20);
    }
}
