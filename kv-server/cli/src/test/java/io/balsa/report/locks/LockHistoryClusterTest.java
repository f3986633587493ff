package io.balsa.report.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Explains lost locks on three real servers with authentication. */
@Tag("slow")
final class LockHistoryClusterTest {
    private static final String JOB = "app/../job +ü&";
    private static final String LONG = "{\"ttl\":\"1h\"}";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    @Test
    void historyAndAuditLogOutlastTheRaftLeader() throws Exception {
        try (LocalNode n1 = new LocalNode(directory, "n1");
                LocalNode n2 = new LocalNode(directory, "n2");
                LocalNode n3 = new LocalNode(directory, "n3")) {
            String peers = LocalNode.peers(n1, n2, n3);
            for (LocalNode node : List.of(n1, n2, n3)) {
                node.start(peers, "--election-ms=4000-6000");
            }
            List.of(n1, n2, n3).forEach(LocalNode::awaitReady);
            n1.balsa("leader", "transfer", "n1");
            String token = endHoldsInEveryWay(n1);
            Files.writeString(directory.resolve("token"), token);

            JsonNode before = history(n2);
            assertThat(before.findValuesAsString("state"))
                    .containsExactly("held", "expired", "revoked", "revoked", "released");
            assertThat(before.findValuesAsString("endedBy")).containsExactly("", "", "operator", "operator", "app");
            assertThat(before.findValuesAsString("user")).containsOnly("app");
            assertThat(before.findValuesAsString("start")).doesNotContain("");
            await().atMost(LocalNode.WAIT_MAX)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(Files.readAllLines(n2.data.resolve("audit.log")))
                            .allMatch(line -> line.contains("\"who\":\"operator\"") && line.contains(" of app"))
                            .extracting(line -> new ObjectMapper()
                                    .readTree(line)
                                    .path("what")
                                    .asString())
                            .containsExactly("revoke lock", "revoke lock", "revoke lease"));

            n1.kill();
            assertThat(history(n1, n2)).isEqualTo(before);
            n1.start(peers);
            n1.awaitReady();
            assertThat(history(n1).findValuesAsString("state"))
                    .as("replayed")
                    .isEqualTo(before.findValuesAsString("state"));

            for (LocalNode node : List.of(n1, n2, n3)) {
                node.stop();
                node.start(peers);
                node.awaitReady();
            }
            assertThat(history(n2)).as("after a rolling restart").isEqualTo(before);
        }
    }

    /** Returns the token of the holders' user. */
    private static String endHoldsInEveryWay(LocalNode leader) throws Exception {
        String operator = call(leader, "", "PUT", "/v1/access", "{\"enabled\":true}")
                .path("token")
                .asString();
        String app;
        try (BalsaClient client = leader.client().token(operator).build()) {
            client.access().putRole(Role.named("app").with("app/", Right.LOCK));
            client.access().putUser("app", List.of("app"));
            app = client.access().newToken("app").secret();
        }
        String lock = "/v1/locks?name="
                + URLEncoder.encode(JOB, StandardCharsets.UTF_8).replace("+", "%20");
        call(
                leader,
                app,
                "DELETE",
                "/v1/leases/" + call(leader, app, "POST", lock, LONG).path("fence"),
                "");
        call(
                leader,
                operator,
                "DELETE",
                "/v1/leases/" + call(leader, app, "POST", lock, LONG).path("fence"),
                "");
        call(
                leader,
                operator,
                "POST",
                lock + "&method=DELETE&fence="
                        + call(leader, app, "POST", lock, LONG).path("fence"),
                "");
        call(
                leader,
                operator,
                "DELETE",
                "/v1/leases/" + call(leader, app, "POST", "/v1/leases", LONG).path("lease"),
                "");
        call(leader, app, "POST", lock, "{\"ttl\":\"1s\"}");
        call(leader, app, "POST", lock + "&wait=60s", LONG);
        return app;
    }

    private static JsonNode call(LocalNode node, String token, String method, String target, String body)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node.url + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return new ObjectMapper().readTree(response.body());
    }

    private JsonNode history(LocalNode... endpoints) throws IOException {
        String urls = Stream.of(endpoints).map(node -> node.url).collect(Collectors.joining(","));
        String[] arguments = {
            "locks",
            JOB,
            "--history",
            "--output=json",
            "--timeout=2m",
            "--endpoints=" + urls,
            "--token-file=" + directory.resolve("token")
        };
        LocalNode.Run run = LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);
        assertThat(run.exit()).as(run.output()).isZero();
        return new ObjectMapper().readTree(run.output());
    }
}
