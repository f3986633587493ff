package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The {@code Raft-Cluster} header of requests and responses. */
final class ClusterHeaderTest {
    private static final String OWN = "00000000-0000-4000-8000-000000000001";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static String put(String expected) throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            return wire.send("PUT /v1/kv/k HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\nRaft-Cluster: " + expected
                            + "\r\n\r\nx")
                    .readResponse();
        }
    }

    @Test
    void requestHasAnEffectOnlyInTheExpectedCluster() throws IOException {
        server.clusterUuid = "";
        assertThat(put(OWN)).startsWith("HTTP/1.1 421 ").contains("Raft-Cluster: none", "\"retryable\":true");

        server.clusterUuid = OWN;
        for (String other : List.of(OWN.replace('1', '2'), "none", "")) {
            assertThat(put(other))
                    .startsWith("HTTP/1.1 421 ")
                    .contains("Raft-Cluster: " + OWN, "wrong_cluster", "not_applied");
        }
        assertThat(put(OWN + "\r\nRaft-Cluster: other")).startsWith("HTTP/1.1 400 ");
        assertThat(put(OWN)).startsWith("HTTP/1.1 201 ").contains("Raft-Cluster: " + OWN);
    }
}
