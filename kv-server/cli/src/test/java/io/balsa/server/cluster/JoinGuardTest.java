package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** A server that waits to be added rejects every documented request that needs a cluster, without waiting for one. */
final class JoinGuardTest {
    /** The routes that describe the server itself. */
    private static final Pattern LOCAL = Pattern.compile(
            "GET (/v1/(status|access|limits|cluster.*)|/livez|/readyz|/metrics|/version|/|/ui.*|/openapi.yaml)");

    private static final Map<String, String> BODIES = Map.ofEntries(
            Map.entry("POST /v1/txn", "{\"then\":[{\"get\":{\"key\":\"k\"}}]}"),
            Map.entry("POST /v1/batch", "{\"operations\":[{\"op\":\"get\",\"key\":\"k\"}]}"),
            Map.entry("POST /v1/leases", "{\"ttl\":\"30s\"}"),
            Map.entry("POST /v1/locks", "{\"ttl\":\"30s\"}"),
            Map.entry("POST /v1/locks/{name}", "{\"ttl\":\"30s\"}"),
            Map.entry("POST /v1/cluster/members", "{\"id\":\"n2\",\"raftAddress\":\"OWN_ADDRESS\"}"),
            Map.entry("PUT /v1/users/{name}", "{\"roles\":[]}"),
            Map.entry("PUT /v1/access", "{\"enabled\":true}"),
            Map.entry("PUT /v1/history", "{\"enabled\":true}"),
            Map.entry("POST /v1/history/advance", "{\"revision\":1}"),
            Map.entry("POST /v1/history/compact", "{\"revision\":\"now\"}"));

    private static final Map<String, String> PARAMETERS = Map.of(
            "PUT /v1/kv", "key=k",
            "POST /v1/kv", "key=k&append",
            "POST /v1/kv/{key}", "append",
            "DELETE /v1/kv", "prefix=k",
            "GET /v1/versions", "key=k",
            "POST /v1/locks", "name=k",
            "POST /v1/leases/{id}", "method=DELETE",
            "POST /v1/step-down", "name=k&fence=1",
            "GET /v1/lock-history", "name=k",
            "DELETE /v1/locks/{name}", "fence=1");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void everyRouteThatNeedsAClusterResponds503WithoutWaiting(@TempDir Path directory) throws Exception {
        JsonNode paths = new YAMLMapper()
                .readTree(getClass().getResource("/openapi.yaml").openStream())
                .path("paths");
        SoftAssertions softly = new SoftAssertions();
        try (LocalNode node = new LocalNode(directory, "n2")) {
            node.start("--join");
            for (Map.Entry<String, JsonNode> path : paths.properties()) {
                for (String method : List.of("GET", "PUT", "POST", "DELETE")) {
                    String route = method + " " + path.getKey();
                    if (!path.getValue().has(method.toLowerCase(Locale.ROOT))
                            || LOCAL.matcher(route).matches()) {
                        continue;
                    }
                    for (boolean forward : List.of(false, true)) {
                        HttpResponse<String> response = send(
                                node,
                                method,
                                target(route, path.getKey()),
                                BODIES.getOrDefault(route, method.equals("PUT") ? "{}" : "")
                                        .replace("OWN_ADDRESS", node.raft),
                                forward);
                        softly.assertThat(response.body()).as(route).contains("no_leader");
                        // A batch has one status for each of its operations.
                        softly.assertThat(response.statusCode())
                                .as(route)
                                .isEqualTo(route.endsWith("/batch") ? 200 : 503);
                    }
                }
            }
            softly.assertAll();
            assertThat(send(node, "GET", "/v1/kv/k?consistency=stale", "", false)
                            .statusCode())
                    .isEqualTo(503);
            assertThat(send(node, "GET", "/v1/status", "", false).statusCode()).isEqualTo(200);
        }
    }

    private static String target(String route, String path) {
        String variable = path.contains("/members/")
                ? "n1"
                : path.contains("/tokens/") ? "0123456789abcdef" : path.contains("{id}") ? "1" : "a";
        String parameters = path.equals("/v1/watch") ? "key=k&wait=60s" : "timeout=60s";
        return path.replaceFirst("\\{\\w+}", variable) + "?" + parameters
                + (PARAMETERS.containsKey(route) ? "&" + PARAMETERS.get(route) : "");
    }

    /** Gives up long before the request's own timeout, until which a waiting server would hold it. */
    private HttpResponse<String> send(LocalNode node, String method, String target, String body, boolean forward)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + node.http + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(30));
        if (forward) {
            request.header("Raft-Forward", "true");
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
