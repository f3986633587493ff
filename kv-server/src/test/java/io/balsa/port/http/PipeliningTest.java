package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.http.server.HttpConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests of one connection that do not wait for each other's answers, in front of a node that holds its own back. */
class PipeliningTest {
    private static final String HOST = "Host: h\r\n";

    /** One event loop, so that a request that was sent later is read later, whatever its connection. */
    @RegisterExtension
    private static final TestServer server = new TestServer(HttpConfig.localhost(0), 1);

    private long writesBefore;

    @BeforeEach
    void hold() {
        writesBefore = server.node.writes();
        server.node.hold();
    }

    @AfterEach
    void release() {
        server.node.release();
    }

    private static RawConnection wire() throws IOException {
        return new RawConnection(server.port);
    }

    private static String put(String key, String value, String... headers) {
        return "PUT /v1/kv/" + key + " HTTP/1.1\r\n" + HOST + String.join("", headers) + "Content-Length: "
                + value.length() + "\r\n\r\n" + value;
    }

    private static String get(String target) {
        return "GET " + target + " HTTP/1.1\r\n" + HOST + "\r\n";
    }

    private static int status(String answer) {
        assertThat(answer).startsWith("HTTP/1.1 ");
        return Integer.parseInt(answer.substring(9, 12));
    }

    /** How many writes the node has, once everything that was sent before is read. */
    private long writes() throws IOException {
        try (RawConnection later = wire()) {
            for (int pass = 0; pass < 2; pass++) { // A body is handled after the pass of the event loop that read it.
                assertThat(status(later.send(get("/v1/limits")).readResponse())).isEqualTo(200);
            }
        }
        return server.node.writes() - writesBefore;
    }

    @Test
    void pipelinedWritesRunOneAtATimeAndRespondInOrder() throws IOException {
        try (RawConnection wire = wire()) {
            StringBuilder requests = new StringBuilder();
            for (int i = 0; i < 16; i++) {
                requests.append(put("side/" + i, "x"));
            }
            wire.send(requests.toString());
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            for (int i = 0; i < 16; i++) {
                assertThat(wire.readResponse()).contains("\"key\":\"side/" + i + "\"");
            }
        }
    }

    @Test
    void pipelinedWriteSeesTheEffectOfThePreviousOne() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(put("chain", "a", "If-None-Match: *\r\n")
                    + put("chain", "b", "If-None-Match: *\r\n")
                    + "DELETE /v1/kv/chain HTTP/1.1\r\n" + HOST + "\r\n"
                    + put("chain", "c", "If-None-Match: *\r\n"));
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(status(wire.readResponse())).isEqualTo(412);
            assertThat(wire.readResponse()).contains("\"deleted\":1");
            assertThat(status(wire.readResponse())).isEqualTo(201);
        }
    }

    @Test
    void alternatingPipelinedReadsAndWritesRunSequentially() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(put("turn", "one") + get("/v1/kv/turn?raw") + put("turn", "two") + get("/v1/kv/turn?raw"));
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(wire.readResponse()).endsWith("\r\n\r\none");
            assertThat(status(wire.readResponse())).isEqualTo(200);
            assertThat(wire.readResponse()).endsWith("\r\n\r\ntwo");
        }
    }

    @Test
    void pipelinedBatchAndExpectContinueRequestsWaitForEarlierRequests() throws IOException {
        String batch = "{\"operations\":[{\"op\":\"put\",\"key\":\"batch/1\",\"value\":\"x\"}]}";
        String post = "POST /v1/batch HTTP/1.1\r\n" + HOST + "Content-Type: application/json\r\nContent-Length: "
                + batch.length() + "\r\n\r\n" + batch;
        String cautious =
                "PUT /v1/kv/expect HTTP/1.1\r\n" + HOST + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\nok";
        try (RawConnection wire = wire()) {
            wire.send(put("alone", "x") + post + post + cautious + put("alone", "y"));
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(wire.readResponse()).contains("\"results\":[").contains("\"status\":201");
            assertThat(wire.readResponse()).contains("\"results\":[").contains("\"status\":200");
            assertThat(wire.readResponse()).startsWith("HTTP/1.1 100 ");
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(status(wire.readResponse())).isEqualTo(200);
        }
    }

    @Test
    void continueResponseIsSentAfterEarlierResponses() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(put("continue/1", "x") + "PUT /v1/kv/continue/2 HTTP/1.1\r\n" + HOST
                    + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n");
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(status(wire.readResponse())).isEqualTo(100);
            assertThat(wire.send("ok").readResponse()).contains("\"key\":\"continue/2\"");
        }
    }

    @Test
    void connectionCloseHeaderClosesTheSocketPromptlyAfterTheResponse() throws IOException {
        long begin = System.nanoTime();
        for (int i = 0; i < 10; i++) {
            try (RawConnection wire = wire()) {
                wire.send("GET /v1/limits HTTP/1.1\r\n" + HOST + "Connection: close\r\n\r\n");
                assertThat(wire.readResponse()).startsWith("HTTP/1.1 200 ").containsIgnoringCase("connection: close");
                assertThat(wire.isClosedByServer()).isTrue();
            }
        }
        // To linger is for those that are still sending, 2 s each.
        assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin)).isLessThan(15);
    }

    @Test
    void http10ConnectionStaysOpenOnlyOnRequest() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send("GET /v1/limits HTTP/1.0\r\nConnection: Keep-Alive, TE\r\n\r\n GET /v1/limits HTTP/1.0\r\n\r\n");
            assertThat(wire.readResponse()).startsWith("HTTP/1.0 200 ").containsIgnoringCase("connection: keep-alive");
            assertThat(wire.readResponse()).startsWith("HTTP/1.0 200 ").containsIgnoringCase("connection: close");
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void responseWaitsForEarlierResponses() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(get("/v1/kv/order") + get("/v1/limits") + get("/v1/nowhere"));
            assertThat(writes()).isZero();
            server.node.release();
            assertThat(wire.readResponse()).contains("key_not_found");
            assertThat(wire.readResponse()).contains("\"valueBytes\"");
            assertThat(wire.readResponse()).contains("\"code\":\"not_found\"");
        }
    }

    @Test
    void rejectionKeepsItsPositionAmongPipelinedResponses() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(put("refusal/1", "x") + put("refusal/2?ttl=1", "x") + put("refusal/3", "x"));
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(status(wire.readResponse())).isEqualTo(400);
            assertThat(wire.readResponse()).contains("\"key\":\"refusal/3\"");
        }
    }

    @Test
    void fatalRejectionClosesTheConnectionAfterEarlierResponses() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(put("end/1", "x") + "PUT /v1/kv/end/2 HTTP/1.1\r\n" + HOST + "Content-Length: 3000000\r\n\r\n");
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(wire.readResponse()).startsWith("HTTP/1.1 413 ").containsIgnoringCase("connection: close");
            assertThat(wire.isClosedByServer()).isTrue();
        }
        try (RawConnection wire = wire()) {
            wire.send(put("end/3", "x") + "PUT /v1/kv/end/4 HTTP/1.1\r\n folded\r\n\r\n" + put("end/5", "x"));
            assertThat(status(wire.readResponse())).isEqualTo(201);
            assertThat(wire.readResponse()).startsWith("HTTP/1.1 400 ").containsIgnoringCase("connection: close");
            assertThat(wire.isClosedByServer()).isTrue();
        }
        assertThat(writes()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "TE, close"})
    void requestsAfterConnectionCloseAreIgnored(String options) throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(put("last/1", "x") + put("last/2", "x", "Connection: " + options + "\r\n") + put("last/3", "x"));
            assertThat(writes()).isEqualTo(1);
            server.node.release();
            assertThat(wire.readResponse()).contains("\"key\":\"last/1\"");
            assertThat(wire.readResponse()).contains("\"key\":\"last/2\"").containsIgnoringCase("connection: close");
            assertThat(wire.isClosedByServer()).isTrue();
        }
        assertThat(writes()).isEqualTo(2);
    }

    @Test
    void clientDisconnectReleasesInFlightRequestsAndAlreadyProposedWritesStillApply() throws IOException {
        try (RawConnection wire = wire()) {
            wire.send(
                    put("gone/1", "x") + put("gone/2", "x") + get("/v1/kv/gone/1") + "PUT /v1/kv/gone/3 HTTP/1.1\r\n");
            assertThat(writes()).isEqualTo(1);
        }
        server.node.release();
        await().untilAsserted(() -> assertThat(server.metrics.scrape(null).text())
                .contains("balsa_http_in_flight_requests 0.0")
                .contains("balsa_http_in_flight_bytes 0.0")
                .contains("balsa_http_connections 0.0"));
        try (RawConnection wire = wire()) {
            assertThat(wire.send(get("/v1/kv/gone/1?raw")).readResponse()).endsWith("\r\n\r\nx");
            assertThat(status(wire.send(get("/v1/kv/gone/3")).readResponse())).isEqualTo(404);
        }
    }

    /** No budget counts them, so they must stay in the socket. */
    @Test
    void requestsBehindAWaitingOneAreNotRead() throws IOException {
        ByteBuffer requests =
                ByteBuffer.wrap(TestServer.utf8(put("behind", "x".repeat(8_000)).repeat(4_000)));
        try (SocketChannel client = SocketChannel.open()) {
            client.setOption(StandardSocketOptions.SO_SNDBUF, 16 << 10);
            client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port));
            client.configureBlocking(false);
            for (int i = 0; i < 200; i++) {
                client.write(requests);
                assertThat(writes()).isEqualTo(1);
            }
            client.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
        assertThat(requests.position()).isLessThan(1 << 20);
        server.node.release();
        await().untilAsserted(
                        () -> assertThat(server.metrics.scrape(null).text()).contains("balsa_http_connections 0.0"));
    }

    @Test
    void foldedHeaderIsFoundAfterABodyWhoseOwnLinesAreIndented() throws IOException {
        server.node.release();
        String chunked = "PUT /v1/kv/indented HTTP/1.1\r\n" + HOST + "Transfer-Encoding: chunked\r\n\r\n"
                + "3;a=f\r\n\n\r\n\r\n05\r\n a\n b\r\n0\r\nFace: 1\r\n\r\n";
        for (String first : new String[] {put("indented", "\n\r\n a\n b"), chunked}) {
            try (RawConnection wire = wire()) {
                wire.send(first + get("/v1/kv/indented?raw") + first + put("folded", "x", "X: a\r\n b\r\n"));
                assertThat(status(wire.readResponse())).isBetween(200, 201);
                assertThat(wire.readResponse()).endsWith("\r\n\r\n\n\r\n a\n b");
                assertThat(status(wire.readResponse())).isEqualTo(200);
                assertThat(wire.readResponse()).startsWith("HTTP/1.1 400 ").contains("folded");
            }
        }
    }
}
