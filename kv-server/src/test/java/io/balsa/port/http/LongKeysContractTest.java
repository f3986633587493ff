package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.node.Refusal;
import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.http.server.HttpConfig;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests the longest keys in request lines, in which each of their bytes is percent-encoded. */
class LongKeysContractTest {
    private static final String PREFIX = "%6B".repeat(4_095);
    private static final String LISTING = "/v1/kv?prefix=" + PREFIX + "&start=" + PREFIX + "%31&end=" + PREFIX + "%33";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void listingWithTheLongestPrefixBoundsAndCursorFitsInARequestLine() {
        for (int last = 0; last < 4; last++) {
            assertThat(server.put("/v1/kv/" + PREFIX + "%3" + last, "x").status())
                    .isEqualTo(201);
        }
        JsonNode first = server.get(LISTING + "&limit=1").json();
        JsonNode second = server.get(
                        LISTING + "&limit=1&cursor=" + first.path("cursor").asString())
                .json();

        assertThat(first.at("/items/0/key").asString()).isEqualTo("k".repeat(4_095) + "1");
        assertThat(second.at("/items/0/key").asString()).isEqualTo("k".repeat(4_095) + "2");
        assertThat(second.path("more").asBoolean()).isFalse();
    }

    @Test
    void redirectRepeatsTheLongestKey() {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        String target = "/v1/kv/" + PREFIX + "%6B";
        assertThat(server.put(target, "x").header("location")).isEqualTo(TestServer.OTHER_URL + target);
    }

    @Test
    void longTargetCountsTowardsTheBytesInFlight() {
        try (TestServer small = limitedServer(100, 20_000)) {
            assertThat(small.get("/v1/kv/" + "k".repeat(4_096)).status()).isEqualTo(404);
            assertThat(small.get("/v1/kv/" + PREFIX).status()).isEqualTo(429);
        }
    }

    @Test
    void connectionWithAVeryLongRequestLineCountsAsFourUntilItCloses() throws IOException {
        try (TestServer small = limitedServer(5, 1 << 20)) {
            try (RawConnection first = new RawConnection(small.port);
                    RawConnection second = new RawConnection(small.port)) {
                assertThat(first.send(get(LISTING)).readResponse()).startsWith("HTTP/1.1 200 ");
                assertThat(first.send(get(LISTING)).readResponse()).startsWith("HTTP/1.1 200 ");
                assertThat(second.send(get("/v1/kv/" + PREFIX)).readResponse()).startsWith("HTTP/1.1 404 ");
                assertThat(second.send("GET /" + "k".repeat(17_000)).isClosedByServer())
                        .isTrue();
            }
            await().ignoreExceptions().untilAsserted(() -> {
                try (RawConnection later = new RawConnection(small.port)) {
                    assertThat(later.send(get(LISTING)).readResponse()).startsWith("HTTP/1.1 200 ");
                }
            });
        }
    }

    private static TestServer limitedServer(int connections, long inFlightBytes) {
        return new TestServer(
                new HttpConfig(
                        "127.0.0.1",
                        0,
                        new PortLimits(
                                connections,
                                100,
                                inFlightBytes,
                                16 << 20,
                                10_000,
                                10_000,
                                60_000,
                                ClientLimits.DEFAULT)),
                1);
    }

    private static String get(String target) {
        return "GET " + target + " HTTP/1.1\r\nHost: h\r\n\r\n";
    }
}
