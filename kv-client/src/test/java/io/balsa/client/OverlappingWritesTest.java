package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.call.BatchLane;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which writes are sent while another is in flight. The clock is stopped, so only a response ends a write's wait. */
final class OverlappingWritesTest {
    private final Semaphore arrivals = new Semaphore(0);
    private final Semaphore releases = new Semaphore(0);
    private final List<Integer> requestSizes = new CopyOnWriteArrayList<>();
    private final FakeServer server = new FakeServer(request -> {
        requestSizes.add(BatchFixture.operations(request));
        if (request.target().contains("/held")) {
            arrivals.release();
            releases.acquire();
        }
        return request.target().contains("/limited")
                ? FakeServer.Response.problem(429, "too_many_connections", "not_applied", false)
                : BatchFixture.allWritten(request);
    });
    private final ManualClock clock = new ManualClock();
    private final BalsaClient client = clock.client(server.url()).build();

    OverlappingWritesTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        releases.release();
        client.close();
        server.close();
    }

    private static CompletableFuture<?> blockingPut(BalsaClient client) {
        return CompletableFuture.runAsync(() -> client.put("held", "v"));
    }

    private void assertOverlaps() throws InterruptedException {
        CompletableFuture<?> held = blockingPut(client);
        arrivals.acquire();
        assertThat(client.putAsync("second", "v")).succeedsWithin(Duration.ofSeconds(30));
        assertThat(held).isNotDone();
        releases.release();
        held.join();
    }

    /** A write that had to wait shares a batch with the next one. */
    private void assertWaits(BalsaClient writer, CompletableFuture<?> held, String value) throws InterruptedException {
        arrivals.acquire();
        requestSizes.clear();
        CompletableFuture<?> second = writer.putAsync("second", value);
        CompletableFuture<?> third = writer.putAsync("third", "v");
        releases.release();
        CompletableFuture.allOf(held, second, third).join();
        assertThat(requestSizes).contains(2);
    }

    @Test
    void writeDoesNotWaitForAnotherThread() throws InterruptedException {
        assertOverlaps();
    }

    @Test
    void asynchronousWriteIsNotOvertaken() throws InterruptedException {
        assertWaits(client, client.putAsync("held", "v"), "v");
    }

    @Test
    void largeWriteWaits() throws InterruptedException {
        assertWaits(client, blockingPut(client), "v".repeat(64 << 10));
    }

    @Test
    void writeThatCannotBeRetriedWaits() throws InterruptedException {
        try (BalsaClient plain =
                new ManualClock().client(server.url()).writeSessions(false).build()) {
            assertWaits(plain, blockingPut(plain), "v"); // Also waits for the test of the batch format.
            putAlone(plain, 2 * BatchLane.CROWDED_CALLS);
            assertWaits(plain, blockingPut(plain), "v");
        }
    }

    @Test
    void writesAreBatchedUntilTheThirdCallerIsGone() throws InterruptedException {
        assertWaits(client, client.putAsync("held", "v"), "v");
        putAlone(client, BatchLane.CROWDED_CALLS / 2);
        assertWaits(client, blockingPut(client), "v");
        putAlone(client, 2 * BatchLane.CROWDED_CALLS);
        assertOverlaps();
    }

    @Test
    void thirdWriteWaits() throws InterruptedException {
        CompletableFuture<?> first = blockingPut(client);
        arrivals.acquire();
        CompletableFuture<?> second = client.putAsync("held", "v");
        var unused = CompletableFuture.anyOf(first, second).thenRun(releases::release);
        assertWaits(client, CompletableFuture.allOf(first, second), "v");
    }

    @Test
    void failedRequestPausesOverlapping() throws InterruptedException {
        assertThat(client.putAsync("limited", "v")).failsWithin(Duration.ofSeconds(30));
        assertWaits(client, blockingPut(client), "v");
        putAlone(client, 2 * BatchLane.CROWDED_CALLS);
        clock.advance(BatchLane.OVERLAP_PAUSE);
        assertOverlaps();
    }

    @Test
    void pauseGrowsOnlyWhileFailuresRecur() throws InterruptedException {
        failAndAdvanceByOnePause();
        failAndAdvanceByOnePause();
        assertWaits(client, blockingPut(client), "v");
        putAlone(client, 2 * BatchLane.CROWDED_CALLS);
        clock.advance(BatchLane.OVERLAP_PAUSE);
        assertOverlaps();

        clock.advance(BatchLane.OVERLAP_PAUSE.multipliedBy(2));
        failAndAdvanceByOnePause();
        assertOverlaps();
    }

    private void failAndAdvanceByOnePause() {
        for (int i = 0; i < 2; i++) { // A failure during a pause does not double it.
            assertThat(client.putAsync("limited", "v")).failsWithin(Duration.ofSeconds(30));
        }
        clock.advance(BatchLane.OVERLAP_PAUSE);
    }

    /** A limit on connections either closes the second one, or leaves it unanswered. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retryAtAConnectionLimitDoesNotOverlap(boolean isClosed) {
        try (ScriptedCalls scripted = ScriptedCalls.warm(true)) {
            var first = scripted.blockingPut("first");
            var second = scripted.put("second", CallOption.deadline(Duration.ofSeconds(1)));
            List<ScriptedCalls.Sent> sent = new ArrayList<>(scripted.rest());
            assertThat(sent).hasSize(2);
            if (isClosed) {
                sent.get(1).respond(FakeServer.Response.drop());
            }

            scripted.advanceMillis(600);
            assertThat(scripted.rest()).isEmpty();

            sent.get(0).respond(FakeServer.Response.written(2));
            first.join();
            Await.until(() -> sent.addAll(scripted.rest()));
            sent.get(2).respond(FakeServer.Response.written(3));
            assertThat(second).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    private static void putAlone(BalsaClient writer, int count) {
        for (int i = 0; i < count; i++) {
            writer.put("alone", "v");
        }
    }
}
