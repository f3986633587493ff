package io.balsa.clientsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.compatibility.Exchange;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks provisional write IDs (ADR 44) in a long-lived cluster. The simulation's clusters never evict a session. */
final class EvictedSessionsTest {
    /** The number of sessions that a server keeps, and also of its eviction marks. */
    private static final int SESSIONS_MAX = 65_536;

    private static final int BATCH_OPERATIONS = 1_024;

    @Test
    @Tag("slow")
    void firstWriteIsAppliedOnceAlthoughTheStatusHangs(@TempDir Path directory) throws Exception {
        List<Integer> writeStatuses = new CopyOnWriteArrayList<>();
        try (LocalNode server = new LocalNode(directory, "n1")) {
            server.start(LocalNode.SOLE_VOTER);
            server.awaitReady();
            evictSessions(URI.create(server.url));
            HttpProxy.Handler withoutStatus = (request, link) -> {
                if (!request.path().equals("/v1/status")) {
                    HttpProxy.Response response = link.send(server.httpPort, request);
                    if (request.method().equals("POST")) {
                        writeStatuses.add(response.status());
                    }
                    link.relay(response, () -> {});
                }
            };
            try (HttpProxy gateway = new HttpProxy(withoutStatus);
                    BalsaClient client = server.client()
                            .endpoints(gateway.url())
                            .discovery(false)
                            .build()) {

                assertThat(client.put("k", "v", CallOption.deadline(Duration.ofSeconds(10)))
                                .version())
                        .isEqualTo(1);

                assertThat(writeStatuses).as("write_forgotten, then created").containsExactly(409, 201);
            }
        }
    }

    /** Creates enough sessions to move every eviction mark. */
    private static void evictSessions(URI server) throws IOException, InterruptedException {
        for (int first = 0; first < 2 * SESSIONS_MAX; first += BATCH_OPERATIONS) {
            long since = Long.parseLong(
                    Exchange.of("GET /v1/status", "").sendTo(server).field("commitIndex"));
            StringJoiner batch = new StringJoiner(",", "{\"operations\":[", "]}");
            for (int i = first; i < first + BATCH_OPERATIONS; i++) {
                batch.add("{\"op\":\"put\",\"key\":\"filler\",\"value\":\"\",\"writeId\":\"%04x%028x%016x%016x\"}"
                        .formatted(i % SESSIONS_MAX, i, 1, since));
            }
            assertThat(Exchange.of("POST /v1/batch", batch.toString())
                            .sendTo(server)
                            .status())
                    .isEqualTo(200);
        }
    }
}
