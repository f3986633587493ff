package io.balsa.port.http.auth;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.RawConnection;
import io.balsa.port.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What is left of those who changed the cluster, and of those who were refused. */
class AuditTest {
    private static final String SECRET = "canary-7f3a";

    @Test
    void onlyAdministrativeChangesAndDenialsAreAudited() throws IOException {
        TestServer server = new TestServer();
        try (server) {
            server.put("/v1/kv/" + SECRET, SECRET);
            server.get("/v1/cluster");
            server.send("POST", "/v1/cluster/members", utf8("{\"id\":\"n4\",\"raftAddress\":\"10.0.0.4:9081\"}"));
            server.delete("/v1/cluster/members/n9");
            server.send("POST", "/v1/cluster/leader", utf8("{\"target\":\"n2\"}"));
            server.put("/v1/history", "{\"enabled\":true,\"maxAge\":\"1m\"}");
            server.get("/v1/history");
            server.put("/v1/history", "{\"enabled\":false}");
            server.send("POST", "/v1/history/compact", utf8("{\"revision\":1}"));
            try (RawConnection wire = new RawConnection(server.port)) {
                wire.send("POST /v1/kv/queue/ HTTP/1.1\r\nHost: h\r\nOrigin: https://evil.example\r\n"
                                + "Content-Length: 11\r\n\r\n" + SECRET)
                        .readResponse();
            }
        }
        server.audit.close();
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(server.auditFile)) {
            assertThat(line).doesNotContain(SECRET);
            JsonNode entry = new ObjectMapper().readTree(line);
            assertThat(entry.path("from").asString()).isEqualTo("127.0.0.1");
            lines.add(entry.path("what").asString() + " " + entry.path("on").asString() + " "
                    + entry.path("status").asInt() + " "
                    + entry.required("problem").asString("null"));
        }
        assertThat(lines)
                .containsExactly(
                        "POST /v1/cluster/members n4=10.0.0.4:9081 201 null",
                        "DELETE /v1/cluster/members/{id} n9 200 null",
                        "POST /v1/cluster/leader n2 400 bad_request",
                        "PUT /v1/history on, maxAge 60000ms 200 null",
                        "PUT /v1/history off 200 null",
                        "POST /v1/history/compact revision 1 409 history_off",
                        "POST /v1/kv/{key} queue/ 403 cross_site");
    }
}
