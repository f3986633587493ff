package io.balsa.port.http;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A header that changes the meaning of a write is obeyed or rejected. */
final class WriteHeadersTest {
    private static final String DATE = "Thu, 01 Jan 2015 00:00:00 GMT";

    private static final List<String> CONDITIONAL = List.of("PUT /v1/kv/k", "DELETE /v1/kv/k");
    private static final List<String> UNCONDITIONAL = List.of(
            "POST /v1/kv/queue/",
            "DELETE /v1/kv?prefix=k",
            "POST /v1/txn",
            "POST /v1/batch",
            "POST /v1/locks/job",
            "DELETE /v1/locks/job?fence=1",
            "POST /v1/leases",
            "DELETE /v1/leases/1",
            "PUT /v1/history",
            "POST /v1/cluster/leader");

    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static void assertRejected(List<String> requests, String header, String value, String cause) {
        for (String request : requests) {
            String[] parts = request.split(" ", 2);
            assertThat(server.send(parts[0], parts[1], null, header, value).text())
                    .as(request)
                    .contains("bad_request", cause);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Content-Encoding       | gzip                          | Content-Encoding
            If-Unmodified-Since    | Thu, 01 Jan 2015 00:00:00 GMT | If-Unmodified-Since
            Content-Range          | bytes 3-4/5                   | Content-Range
            Range                  | bytes=3-4                     | Range
            X-HTTP-Method-Override | PATCH                         | override the method
            X-HTTP-Method          | PATCH                         | override the method
            X-Method-Override      | PATCH                         | override the method
            """)
    void everyWriteRejects(String header, String value, String cause) {
        assertRejected(CONDITIONAL, header, value, cause);
        assertRejected(UNCONDITIONAL, header, value, cause);
    }

    @Test
    void writesThatWouldIgnoreAConditionRejectIt() {
        assertRejected(UNCONDITIONAL, "If-Match", "\"1\"", "If-Match");
        assertRejected(UNCONDITIONAL, "If-None-Match", "*", "If-None-Match");
        assertRejected(List.of("DELETE /v1/cluster/members/n2"), "If-None-Match", "*", "If-None-Match");
    }

    @Test
    void readDoesNotPassForTheWriteThatItsHeaderNames() {
        assertRejected(List.of("GET /v1/kv/k"), "X-HTTP-Method-Override", "DELETE", "override the method");
    }

    @Test
    void harmlessHeadersAreAccepted() {
        String[] harmless = {
            "Content-Encoding", "identity",
            "Content-Encoding", "UTF8",
            "Content-Encoding", "ISO-8859-1",
            "Accept-Encoding", "gzip",
            "If-Modified-Since", DATE,
            "X-HTTP-Method-Override", "PUT"
        };
        assertThat(server.send("PUT", "/v1/kv/plain", utf8("x"), harmless).status())
                .isEqualTo(201);
        assertThat(server.send("GET", "/v1/kv/plain", null, "Range", "bytes=0-", "If-Unmodified-Since", DATE)
                        .status())
                .isEqualTo(200);
    }
}
