package io.balsa.port.http.cluster;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import io.balsa.port.http.EventReader;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** How a server tells its clients of the leader and the members. Its term is 7. */
@Timeout(30)
class TopologyContractTest {
    private static final String HEADER = "Raft-Topology";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void aResponseNamesTheMembersOnlyOnRequest() {
        assertThat(server.put("/v1/kv/a", "x").header("raft-topology")).isEmpty();
        assertThat(server.put("/v1/kv/a", "x", HEADER, "true").header("raft-topology"))
                .isEqualTo("""
                {"type":"topology","term":7,"leaderUrl":null,"memberUrls":["%s"],"clusterId":"4f1d"}""".formatted(TestServer.OTHER_URL));
    }

    @Test
    void aStrangerDoesNotLearnTheMembers() {
        String token = server.send("PUT", "/v1/access", utf8("{\"enabled\":true}"))
                .json()
                .path("token")
                .asString();
        String[] operator = {"Authorization", "Bearer " + token, HEADER, "true"};
        try {
            assertThat(server.get("/v1/status", operator).header("raft-topology"))
                    .isNotEmpty();
            server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
            Response redirect = server.put("/v1/kv/a", "x", HEADER, "true");
            assertThat(redirect.header("raft-topology")).isEmpty();
            server.heal();
            assertThat(server.put("/v1/kv/a", "x", HEADER, "true").header("raft-topology"))
                    .isEmpty();
        } finally {
            server.heal();
            server.send("PUT", "/v1/access", utf8("{\"enabled\":false}"), operator);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/event-stream", "application/x-ndjson"})
    void aStreamReportsEachNewLeader(String format) {
        try (EventReader events = new EventReader(server, "/v1/watch?key=idle", HEADER, "true", "Accept", format)) {
            assertThat(nextTopology(events).path("leaderUrl").isNull()).isTrue();
            server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
            assertThat(nextTopology(events).path("leaderUrl").asString()).isEqualTo(TestServer.OTHER_URL);
        }
    }

    private static JsonNode nextTopology(EventReader events) {
        return Stream.generate(() -> Objects.requireNonNull(events.next()))
                .filter(event -> event.type().equals("topology"))
                .findFirst()
                .orElseThrow()
                .data();
    }

    @Test
    void aStatusWaitsForALeader() {
        server.node.refuse(Refusal.NO_LEADER, null);
        var status = CompletableFuture.supplyAsync(() -> server.get("/v1/status?afterTerm=6&wait=60s"));
        assertThat(server.get("/v1/status?wait=300ms").json().path("leader").isNull())
                .isTrue();
        assertThat(status).isNotDone();

        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(status.join().json().path("leader").asString()).isEqualTo("n2");
    }

    @Test
    void aStatusWaitsForALaterTermUntilItsTimeIsUp() {
        long begin = System.nanoTime();
        assertThat(server.get("/v1/status?afterTerm=7&wait=300ms").status()).isEqualTo(200);
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
        assertThat(server.get("/v1/status?afterTerm=6&wait=60s").status()).isEqualTo(200);
        assertThat(server.get("/v1/status?afterTerm=7").code()).isEqualTo("bad_request");
    }
}
