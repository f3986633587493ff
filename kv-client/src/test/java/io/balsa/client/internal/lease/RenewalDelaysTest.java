package io.balsa.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.BatchFixture;
import io.balsa.client.ClientInternals;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.Key;
import io.balsa.client.ManualClock;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.LeaseCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Neither a late response nor the client's other calls cost a lease. */
@Timeout(60)
final class RenewalDelaysTest extends BatchFixture {
    private static final Response RENEWED = renewed("\"ttlMillis\":3600000");
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static Response renewed(String fields) {
        return Response.json(200, "{\"lease\":7," + fields + "}");
    }

    @Test
    void adoptionTakesTheFullTtlFromALateResponse() throws Exception {
        FakeServer server = server(request -> renewed("\"ttlMillis\":3000,\"grantedTtlMillis\":3600000"));

        assertThat(client(server.url()).keepAlive(7).remaining()).isGreaterThan(MINUTE);
    }

    @Test
    void renewalNeedsNeitherAConnectionNorTheThreadOfOtherCalls() throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> RENEWED);
        Semaphore decoding = new Semaphore(0);
        try (BalsaClient client = new ManualClock()
                .client(server.url())
                .connectionsPerEndpointMax(1)
                .build()) {
            var slow = ClientInternals.calls(client)
                    .startInternal(KeyCalls.get(
                            Key.of("k"), ClientInternals.calls(client).defaults()))
                    .thenRun(decoding::acquireUninterruptibly);
            awaitInFlight(slow);
            assertThat(renew(client, 7).get().id()).isEqualTo(7);

            releaseFirst.countDown();
            Await.until(decoding::hasQueuedThreads);
            assertThat(renew(client, 7).get().id()).isEqualTo(7);
            decoding.release();
        }
    }

    @Test
    void overdueRenewalsAreRetriedAloneUpToALimit() throws Exception {
        FakeServer server = server(request -> {
            if (!request.target().equals("/v1/status")) {
                releaseFirst.await();
            }
            return RENEWED;
        });
        ManualClock clock = new ManualClock();
        try (BalsaClient client = clock.client(server.url()).build()) {
            var renewals = LongStream.rangeClosed(1, 50)
                    .mapToObj(lease -> renew(client, lease))
                    .toList();
            clock.advance(Duration.ofMillis(250));
            Await.until(() -> server.calls().size() == 5); // Four single renewals, and one batch.

            server.script(request -> {
                if (request.target().startsWith("/v1/batch")) {
                    releaseFirst.await();
                }
                firstArrived.await();
                return RENEWED;
            });
            clock.advance(Duration.ofMinutes(15)); // The attempts time out.
            clock.advance(Duration.ofMinutes(8)); // The backoffs end.
            clock.advance(Duration.ofMillis(250));
            Await.until(() -> server.calls().stream()
                            .filter(request -> request.target().startsWith("/v1/batch"))
                            .count()
                    == 2);
            firstArrived.countDown();
            Await.until(
                    () -> renewals.stream().filter(CompletableFuture::isDone).count() == 32 + 4);
            assertThat(renewals).noneMatch(CompletableFuture::isCompletedExceptionally);
        }
    }

    private static CompletableFuture<LeaseCalls.Granted> renew(BalsaClient client, long lease) {
        return ClientInternals.calls(client)
                .startInternal(LeaseCalls.keepAlive(
                        lease, ClientInternals.calls(client).defaults().withDeadline(Duration.ofHours(1))));
    }
}
