package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first server leads in term 1, and then hangs while the second wins term 2. */
@Timeout(60)
final class DeposedLeaderTest {
    private static final CallOption LONG = CallOption.deadline(Duration.ofMinutes(1));

    private final ManualClock clock = new ManualClock();
    private final CountDownLatch resumed = new CountDownLatch(1);
    private FakeServer first;
    private FakeServer second;
    private BalsaClient client;

    @BeforeEach
    void useTheFirst() throws IOException {
        first = new FakeServer(request -> leading(request, 1)).scriptingEverything();
        second = new FakeServer(request -> Response.drop()).scriptingEverything();
        client = clock.client(first.url(), second.url()).discovery(false).build();
        client.put("k", "v");
        var _ = client.get("k");
        Await.until(() -> ClientInternals.requestsInFlight(client) == 0);
        first.script(request -> {
            resumed.await();
            return leading(request, 1);
        });
        second.script(request -> leading(request, 2));
    }

    /** Responds as a leader to which leadership was transferred, so that writes keep waiting for its predecessor. */
    private static Response leading(FakeServer.Request request, int term) {
        Response response = request.isStatus()
                ? Response.json(
                        200,
                        "{\"id\":\"n\",\"role\":\"leader\",\"term\":" + term + ",\"transferTerm\":" + term
                                + ",\"commitIndex\":1,\"lastApplied\":1,\"revision\":1,\"version\":\"x\"}")
                : Response.found("k", "v", term);
        return response.with("Raft-Node", "n").with("Raft-Term", String.valueOf(term));
    }

    @AfterEach
    void close() {
        client.close();
        first.close();
        second.close();
    }

    private CompletableFuture<PutResult> failOverWithAWriteInFlight() {
        CompletableFuture<PutResult> sent = client.putAsync("sent", "v", LONG);
        Await.until(() -> count(first, "sent") == 1);
        CompletableFuture<PutResult> queued = client.putAsync("queued", "v", LONG);
        clock.advance(Duration.ofMillis(200));
        assertThat(queued.join().modRevision()).isEqualTo(2);
        return sent;
    }

    private static long count(FakeServer server, String target) {
        return server.requests().stream()
                .filter(request -> request.target().contains(target))
                .count();
    }

    @Test
    void watchMovesWithTheCalls() {
        ClientInternals.calls(client).endpoints().settleAt(Endpoint.parse(first.url()));
        var _ = client.watchAsync(Watched.prefix(""), changes -> {});
        Await.until(() -> count(first, "/v1/watch") == 1);

        var unusedToo = failOverWithAWriteInFlight();
        clock.advance(Duration.ofMillis(500));
        Await.until(() -> count(second, "/v1/watch") > 0);
    }

    @Test
    void lateSuccessDoesNotMakeItTheLeaderAgain() {
        CompletableFuture<PutResult> sent = failOverWithAWriteInFlight();
        resumed.countDown();

        assertThat(sent.join().modRevision()).isEqualTo(1);
        assertThat(client.put("next", "v").modRevision()).isEqualTo(2);
    }

    @Test
    void waitingWriteCausesFewStatusQueries() {
        CompletableFuture<PutResult> sent = failOverWithAWriteInFlight();
        for (int i = 0; i < 160; i++) {
            clock.advance(Duration.ofMillis(25));
            client.put("k", "v");
        }

        assertThat(sent).isNotDone();
        assertThat(count(first, "/v1/status")).isLessThan(8);
        assertThat(count(second, "/v1/status")).isLessThan(20);
    }
}
