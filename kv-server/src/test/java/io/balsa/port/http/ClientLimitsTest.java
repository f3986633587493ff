package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.http.server.HttpConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** One client in a loop, and another one that wants to be served meanwhile. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.2")
class ClientLimitsTest {
    private static final String OTHER = "127.0.0.2";
    private static final String GET = "GET /v1/kv/none HTTP/1.1\r\nHost: h\r\n\r\n";

    private static TestServer server(int connections, long requestsPerSecond, long bytesPerSecond) {
        return new TestServer(
                new HttpConfig(
                        "127.0.0.1",
                        0,
                        PortLimits.of(
                                1L << 30,
                                100,
                                60_000,
                                new ClientLimits(connections, requestsPerSecond, bytesPerSecond))),
                1);
    }

    private static String put(int bytes) {
        return "PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: " + bytes + "\r\n\r\n" + "x".repeat(bytes);
    }

    @Test
    void onlyTheConnectionAboveThePerClientLimitIsRefused() throws IOException {
        try (TestServer server = server(2, 0, 0)) {
            List<RawConnection> open = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                RawConnection wire = new RawConnection(server.port);
                assertThat(wire.send(GET).readResponse()).startsWith("HTTP/1.1 404 ");
                open.add(wire);
            }
            try (RawConnection third = new RawConnection(server.port)) {
                String ofJavaClient = GET.replace(
                        "Host:",
                        "Raft-Cluster: " + new UUID(0, 1)
                                + "\r\nConnection: keep-alive, balsa-java\r\nKeep-Alive: client=balsa-java\r\nHost:");
                assertThat(third.send(ofJavaClient).readResponse())
                        .startsWith("HTTP/1.1 503 ")
                        .contains("--client-connections");
                assertThat(third.isClosedByServer()).isTrue();
            }
            try (RawConnection other = new RawConnection(OTHER, server.port)) {
                assertThat(other.send(GET).readResponse()).startsWith("HTTP/1.1 404 ");
            }
            for (RawConnection wire : open) {
                assertThat(wire.send(GET).readResponse()).startsWith("HTTP/1.1 404 ");
                wire.close();
            }
        }
    }

    @Test
    void clientAboveItsRateLimitGets429WithRetryAfter() throws IOException {
        try (TestServer server = server(10, 5, 0);
                RawConnection greedy = new RawConnection(server.port);
                RawConnection other = new RawConnection(OTHER, server.port)) {
            String answer = "";
            int served = -1;
            long askedAt = 0;
            while (!answer.startsWith("HTTP/1.1 429 ")) {
                served++;
                askedAt = System.nanoTime();
                answer = greedy.send(GET).readResponse();
            }
            assertThat(served).isBetween(5, 20);
            assertThat(answer)
                    .containsIgnoringCase("retry-after: 1")
                    .contains("exceeded the rate limit of 5 requests per second");
            // Else it would ask again at once, and keep the server as busy as before.
            assertThat(System.nanoTime() - askedAt).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(900));
            assertThat(greedy.send(GET).readResponse()).startsWith("HTTP/1.1 404 ");
            assertThat(other.send(GET).readResponse()).startsWith("HTTP/1.1 404 ");
        }
    }

    @Test
    @Tag("extended")
    void bandwidthLimitCountsRequestAndResponseBytes() throws IOException {
        try (TestServer server = server(10, 0, 10_000);
                RawConnection greedy = new RawConnection(server.port);
                RawConnection other = new RawConnection(OTHER, server.port)) {
            assertThat(greedy.send(put(100_000)).readResponse()).startsWith("HTTP/1.1 201 "); // Begun, so finished.
            assertThat(greedy.send(GET).readResponse())
                    .startsWith("HTTP/1.1 429 ")
                    .contains("10000 bytes per second");
            String get = "GET /v1/kv/a?raw HTTP/1.1\r\nHost: h\r\n\r\n";
            assertThat(other.send(get).readResponse()).startsWith("HTTP/1.1 200 ");
            assertThat(other.send(get).readResponse()).startsWith("HTTP/1.1 429 ");
        }
    }
}
