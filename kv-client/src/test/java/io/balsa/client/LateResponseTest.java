package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.Endpoint;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LateResponseTest {
    @Test
    void aCallThatTimesOutLeavesItsConnectionAndItsResponseTimeToTheNext() throws Exception {
        Semaphore responses = new Semaphore(0);
        AtomicInteger connections = new AtomicInteger();
        ClientObserver counting = new ClientObserver() {
            @Override
            public void connected(String server) {
                connections.incrementAndGet();
            }
        };
        ManualClock clock = new ManualClock();
        try (FakeServer server = new FakeServer(request -> {
                    responses.acquire();
                    return Response.found("k", request.target(), 1).with("Raft-Node", "n1");
                });
                BalsaClient client =
                        clock.client(server.url()).observer(counting).build()) {
            var late = client.getAsync("late", CallOption.deadline(Duration.ofMillis(200)));
            Await.until(responses::hasQueuedThreads);
            clock.advance(Duration.ofMillis(200));
            assertThat(late).failsWithin(Duration.ofSeconds(30));
            Await.gracePeriod();

            responses.release(2);
            Await.until(
                    () -> ClientInternals.calls(client).endpoints().responseNanos(Endpoint.parse(server.url())) > 0);

            assertThat(client.get("next").orElseThrow().valueText()).isEqualTo("/v1/kv/next");
            assertThat(connections).hasValue(1);
        }
    }
}
