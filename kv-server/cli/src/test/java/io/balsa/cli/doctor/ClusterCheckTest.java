package io.balsa.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.cluster.Response;
import io.balsa.cli.cluster.Survey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is wrong with clusters that a test cannot have, such as on several machines; {@code ToolsTest} has the others. */
class ClusterCheckTest {
    private static final long NOW = 1_700_000_000_000L;

    private final Map<String, Response> servers = new LinkedHashMap<>();
    private final List<JsonObject> members = new ArrayList<>();
    private final List<JsonObject> findings = new ArrayList<>();
    private boolean isLimited = true;

    ClusterCheckTest() {
        for (int i = 1; i <= 3; i++) {
            String url = "https://10.0.0." + i + ":8081";
            says(url, "n" + i, Map.of());
            members.add(member(i));
        }
    }

    private static JsonObject member(int i) {
        Map<String, Object> member = new HashMap<>(Map.of("id", "n" + i, "role", "voter"));
        member.put("raftAddress", "10.0.0." + i + ":9081");
        member.put("httpUrl", "https://10.0.0." + i + ":8081");
        member.put("health", "up");
        return new JsonObject(member);
    }

    private static Response response(Map<String, Object> body, long ahead) {
        return new Response(new JsonObject(body), "", false, NOW - 10, NOW, NOW + ahead - 500);
    }

    private void says(String url, String id, Map<String, Object> more) {
        says(url, id, more, 0);
    }

    private void says(String url, String id, Map<String, Object> more, long ahead) {
        Map<String, Object> status = new HashMap<>(Map.of(
                "id",
                id,
                "leader",
                "n1",
                "version",
                "1.0",
                "clusterId",
                "balsa",
                "uptimeSeconds",
                "100",
                "writable",
                "true"));
        status.put("role", id.equals("n1") ? "leader" : "follower");
        status.putAll(more);
        servers.put(url, response(status, ahead));
    }

    private List<String> found() {
        Diagnosis diagnosis = new Diagnosis();
        Response cluster = response(Map.of("members", members, "health", "healthy", "findings", findings), 0);
        List<Survey.Server> all = new ArrayList<>();
        servers.forEach(
                (url, status) -> all.add(new Survey.Server(url, true, status, status.isOk() ? cluster : status)));
        Response access = response(Map.of("enabled", Boolean.toString(isLimited)), 0);
        new ClusterCheck(new Survey(all), server -> access, diagnosis).run();
        return diagnosis.findings().stream()
                .map(finding -> finding.name() + ": " + finding.where())
                .toList();
    }

    @Test
    void healthyClusterHasNoFindings() {
        assertThat(found()).isEmpty();
        says("https://db1.example.org:8081", "n1", Map.of("uptimeSeconds", "101"));
        assertThat(found()).as("one server by two addresses").isEmpty();
    }

    @Test
    void reportsDifferentVersionsAndClusterIds() {
        says("https://10.0.0.2:8081", "n2", Map.of("version", "1.1"));
        says("https://10.0.0.3:8081", "n3", Map.of("clusterId", "other"));
        assertThat(found())
                .containsExactly(
                        "two-clusters: n1 balsa, n2 balsa, n3 other", "versions-differ: n1 1.0, n2 1.1, n3 1.0");
    }

    @Test
    void reportsTwoServersWithTheSameId() {
        says("https://10.0.0.4:8081", "n2", Map.of("uptimeSeconds", "7"));
        assertThat(found()).containsExactly("same-name: n2");
    }

    @Test
    void reportsTwoCopiesOfOneStandaloneServer() {
        says("https://10.0.0.4:8081", "n1", Map.of("leaderUrl", "https://10.0.0.4:8081"));
        assertThat(found()).containsExactly("same-name: n1");
    }

    @Test
    void reportsAnUnreachableAdvertisedUrl() {
        servers.put("https://10.0.0.3:8081", new Response(JsonObject.EMPTY, "connection refused", false, 0, 0, 0));
        says("https://db3.example.org:8081", "n3", Map.of());
        assertThat(found()).containsExactly("url-silent: n3");
    }

    @Test
    void reportsClockSkew() {
        says("https://10.0.0.3:8081", "n3", Map.of(), 90_000);
        assertThat(found()).containsExactly("clocks-differ: n3 is 89 s ahead");
        says("https://10.0.0.3:8081", "n3", Map.of(), -90_000);
        assertThat(found()).containsExactly("clocks-differ: n3 is 89 s behind");
    }

    @Test
    void reportsUnauthenticatedAccessAndPlainHttp() {
        isLimited = false;
        assertThat(found()).hasSize(1).first().asString().startsWith("open-access: https://10.0.0.1:8081");
        says("http://10.0.0.2:8081", "n2", Map.of());
        assertThat(found()).contains("plain-text: http://10.0.0.2:8081");
    }

    @Test
    void reportsTheFindingsOfTheCluster() {
        findings.add(new JsonObject(Map.of("name", "out-of-room", "where", "n2")));
        assertThat(found()).containsExactly("out-of-room: n2");
    }
}
