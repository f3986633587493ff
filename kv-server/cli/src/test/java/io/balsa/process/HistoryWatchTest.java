package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** History on real servers, with authentication and a full quota, across a snapshot and a restart of all servers. */
@Tag("slow")
@Timeout(300)
final class HistoryWatchTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration WAIT_MAX = Duration.ofSeconds(90);
    private static final int VERSIONS = 40;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void aWatchResumesAfterASnapshotAndAfterAllServersRestarted() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady(
                "history", "--auth", "--quota-mb", "1", "--compact-entries", "20", "--compact-tail", "5")) {
            String operator = cluster.awaitOperatorToken();
            try (BalsaClient client = BalsaClient.builder()
                    .endpoints(cluster.servers().stream()
                            .map(server -> server.http().toString())
                            .toList())
                    .deadline(WAIT_MAX)
                    .token(operator)
                    .build()) {
                client.access().putRole(Role.named("app").with("app/", Right.READ, Right.WATCH));
                client.access().putUser("app", List.of("app"));
                String app = client.access().newToken("app").secret();
                ServerProcess follower =
                        cluster.othersThan(leader(cluster, operator)).get(0);
                assertThat(code(send(follower, app, "PUT", "/v1/history", "{\"enabled\":true}")))
                        .isEqualTo("forbidden");
                long from = 1
                        + send(follower, operator, "PUT", "/v1/history", "{\"enabled\":true}")
                                .required("oldest")
                                .asLong();

                follower.kill();
                for (int i = 0; i < VERSIONS; i++) {
                    client.put("app/key", "v" + i, CallOption.exactlyOnce());
                }
                client.delete("app/key", CallOption.exactlyOnce());
                ServerProcess leader = leader(cluster, operator);
                fillQuota(leader, operator);
                long missed = status(leader, operator, "lastLogIndex") - VERSIONS / 2;
                await("a log that no longer has the first changes")
                        .atMost(WAIT_MAX)
                        .until(() -> cluster.othersThan(follower).stream()
                                .allMatch(other -> isCompacted(other, operator, missed)));
                follower.start();
                cluster.awaitReady(follower);
                checkHistory(follower, app, from);
                await().atMost(WAIT_MAX).until(() -> follower.logged().contains("has installed a snapshot"));

                cluster.servers().forEach(ServerProcess::kill);
                cluster.startAll();
                for (ServerProcess server : cluster.servers()) {
                    checkHistory(server, app, from);
                }
                checkCompaction(follower, operator, from);
            }
        }
    }

    private void checkHistory(ServerProcess server, String app, long from) {
        List<String> events = new ArrayList<>();
        long next = from;
        while (events.size() <= VERSIONS) {
            JsonNode poll = get(server, app, "/v1/watch?prefix=app/&previous&wait=10s&from=" + next);
            poll.required("events")
                    .forEach(event -> events.add(event.at("/previous/value").asString() + ">"
                            + event.path("value").asString()));
            next = poll.required("next").asLong();
        }
        assertThat(events)
                .isEqualTo(IntStream.rangeClosed(0, VERSIONS)
                        .mapToObj(i -> value(i - 1) + ">" + value(i))
                        .toList());
        assertThat(get(server, app, "/v1/kv/app/key?revision=" + from)
                        .path("value")
                        .asString())
                .isEqualTo("v0");
        assertThat(get(server, app, "/v1/versions/app/key?limit=1000").path("items"))
                .hasSize(VERSIONS + 1);
        for (String other :
                List.of("/v1/kv/full/0?revision=now", "/v1/versions/full/0", "/v1/watch?wait=1s&from=" + from)) {
            assertThat(code(get(server, app, other))).isEqualTo("forbidden");
        }
    }

    private void checkCompaction(ServerProcess server, String operator, long from) throws Exception {
        fillQuota(server, operator);
        long oldest = from + 10;
        JsonNode status = send(server, operator, "POST", "/v1/history/compact", "{\"revision\":" + oldest + "}");
        assertThat(status.path("oldest").asLong()).isEqualTo(oldest);
        for (String tooOld : List.of("/v1/kv/app/key?revision=" + from, "/v1/watch?wait=10s&from=" + from)) {
            JsonNode problem = get(server, operator, tooOld);
            assertThat(code(problem)).isEqualTo("compacted");
            assertThat(problem.path("oldest").asLong()).isEqualTo(oldest);
        }
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(
                                request(server, operator, "GET", "/metrics", "").body())
                        .contains("balsa_history_enabled 1.0", "balsa_history_oldest_revision " + oldest + ".0"));
    }

    private static String value(int version) {
        return version < 0 || version >= VERSIONS ? "" : "v" + version;
    }

    private void fillQuota(ServerProcess server, String operator) {
        String value = "v".repeat(400_000);
        int[] puts = {0};
        await("a full quota")
                .atMost(WAIT_MAX)
                .until(() -> code(send(server, operator, "PUT", "/v1/kv/full/" + puts[0]++ % 3, value))
                        .equals("space_quota"));
    }

    private boolean isCompacted(ServerProcess server, String operator, long index) {
        // The log is compacted in large steps. This entry is large, and is accepted although the quota is full.
        String condition = "{\"key\":\"none\",\"value\":\"" + "v".repeat(100_000) + "\"}";
        send(
                server,
                operator,
                "POST",
                "/v1/txn",
                "{\"if\":[" + condition + "],\"then\":[{\"delete\":{\"key\":\"none\"}}]}");
        return status(server, operator, "firstLogIndex") > index;
    }

    private ServerProcess leader(ProcessCluster cluster, String operator) {
        return await().atMost(WAIT_MAX)
                .until(
                        () -> cluster.servers().stream()
                                .filter(server -> server.isAlive()
                                        && get(server, operator, "/v1/status")
                                                .path("role")
                                                .asString()
                                                .equals("leader"))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private long status(ServerProcess server, String operator, String field) {
        return get(server, operator, "/v1/status").required(field).asLong();
    }

    private static String code(JsonNode response) {
        return response.path("code").asString();
    }

    private JsonNode get(ServerProcess server, String token, String target) {
        return send(server, token, "GET", target, "");
    }

    /** Repeats the request, which must be idempotent, during elections. */
    private JsonNode send(ServerProcess server, String token, String method, String target, String body) {
        return await().atMost(WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> JSON.readTree(
                                request(server, token, method, target, body).body()),
                        response -> !List.of(429, 503, 504)
                                .contains(response.path("status").asInt()));
    }

    private HttpResponse<String> request(ServerProcess server, String token, String method, String target, String body)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(server.http().resolve(target))
                        .header("Authorization", "Bearer " + token)
                        .header("Raft-Forward", "true")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
