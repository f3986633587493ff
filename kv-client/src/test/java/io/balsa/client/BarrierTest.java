package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All parties pass a barrier, or none. */
@Timeout(60)
final class BarrierTest {
    private static final String LEFT = "{\"key\":\"barriers/b/party/2\",\"exists\":true}";

    /** The list of who is there has somebody who leaves before the barrier can be opened. */
    @Test
    void barrierStaysClosedWhenAPartyLeavesJustBeforeItOpens() throws Exception {
        try (FakeServer server = new FakeServer(BarrierTest::answer);
                BalsaClient client = BalsaClient.connect(server.url())) {
            var closed = catchThrowableOfType(
                    NotAppliedException.class, () -> client.barrier("b", 2).await(Duration.ofMillis(500)));
            assertThat(closed.code()).isEqualTo("barrier_closed");
            assertThat(server.requests().stream().map(Request::body)).anyMatch(body -> body.contains(LEFT));
            assertThat(server.requests().stream()
                            .map(seen -> seen.method() + " " + seen.target().replaceAll("[?&]timeout.*", "")))
                    .as("it withdraws, and then checks that it was not counted")
                    .containsSubsequence("DELETE /v1/leases/7", "GET /v1/kv?key=barriers%2Fb%2Fopen");
        }
    }

    private static Response answer(Request request) {
        String target = request.target();
        if (target.startsWith("/v1/leases")) {
            int lease = request.body().contains("86400s") ? 8 : 7;
            return Response.json(200, "{\"lease\":" + lease + ",\"ttlMillis\":15000,\"deleted\":0,\"revision\":1}");
        }
        if (target.startsWith("/v1/txn")) {
            return Response.json(
                    200,
                    request.body().contains(LEFT)
                            ? "{\"succeeded\":false,\"revision\":58,\"results\":[]}"
                            : "{\"succeeded\":true,\"revision\":58,\"results\":[" + party(1) + "]}");
        }
        if (request.method().equals("POST")) {
            return Response.json(201, party(1));
        }
        if (target.contains("seen")) {
            return Response.json(200, "{\"items\":[" + party(2).replace("party", "seen") + "],\"more\":false}");
        }
        return target.contains("prefix=")
                ? Response.json(200, "{\"items\":[" + party(1) + "," + party(2) + "],\"more\":false}")
                : Response.problem(404, "key_not_found", "not_applied", false);
    }

    private static String party(int number) {
        return "{\"key\":\"barriers/b/party/" + number
                + "\",\"value\":\"2\",\"version\":1,\"createRevision\":5,\"modRevision\":5,\"deleted\":1,\"encoding\":\"utf8\"}";
    }
}
