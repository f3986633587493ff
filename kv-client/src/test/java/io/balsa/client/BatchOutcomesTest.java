package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** That each call of a batch ends as it would have alone, whatever becomes of the batch. */
@Timeout(30)
final class BatchOutcomesTest extends BatchFixture {
    private static final Duration TICK = Duration.ofMillis(1);

    private final ManualClock clock = new ManualClock();
    private volatile CountDownLatch firstResponse = releaseFirst;

    /**
     * Stops the clients' clock while the first response is held. Otherwise, a stall of the test's thread would let the
     * first request time out of its slot, and split the batch.
     */
    @BeforeEach
    void runClockOnceTheFirstResponseIsReleased() {
        ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
        opened.add(ticks);
        var _ = ticks.scheduleWithFixedDelay(
                () -> clock.advance(firstResponse.getCount() == 0 ? TICK : Duration.ZERO),
                0,
                TICK.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    @Override
    FakeServer serverHoldingFirstResponse(CountDownLatch arrived, CountDownLatch release, FakeServer.Script next)
            throws Exception {
        firstResponse = release;
        return super.serverHoldingFirstResponse(arrived, release, next);
    }

    @Override
    public BalsaClient client(String... urls) {
        BalsaClient client = clock.client(urls).writeSessions(usesSessions).build();
        opened.addFirst(client);
        return client;
    }

    @Test
    void everyCallGetsItsOwnResultOrError() throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> Response.json(
                200,
                "{\"future\":[1,{\"a\":2}],\"results\":["
                        + "{\"deleted\":1,\"revision\":58,\"status\":200},"
                        + result(412, "precondition_failed", "not_applied", false) + ","
                        + " {\"status\":200,\"deleted\":0,\"revision\":58} ,"
                        + result(413, "too_large", "not_applied", false) + ","
                        + result(409, "write_forgotten", "unknown", false) + ","
                        + "{\"x\":{\"status\":500},\"status\":200,\"deleted\":1,\"revision\":58}]}"));
        BalsaClient client = client(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        var one = client.deleteAsync("k1");
        var two = client.deleteIfAsync("k2", 3);
        var three = client.deleteAsync("k3");
        var four = client.putAsync("k4", "v");
        var five = client.putAsync("k5", "v");
        var six = client.deleteAsync("k6");
        releaseFirst.countDown();
        assertThat(one.get()).isTrue();
        assertThat(failure(PreconditionFailedException.class, two).modRevision())
                .isEqualTo(57);
        assertThat(three.get()).isFalse();
        assertThat(failure(NotAppliedException.class, four).code()).isEqualTo("too_large");
        assertThat(failure(UnknownOutcomeException.class, five).code()).isEqualTo("write_forgotten");
        assertThat(six.get()).isTrue();
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void lostConnectionRetriesIdempotentWritesAndFailsOthersWithUnknownOutcome() throws Exception {
        AtomicInteger batches = new AtomicInteger();
        FakeServer server = serverHoldingFirstResponse(
                request -> batches.getAndIncrement() == 0 ? Response.drop() : allWritten(request));
        BalsaClient client = client(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        var plain = client.putAsync("plain", "v");
        var safe = client.putAsync("safe", "v", CallOption.idempotencyKey("once"));
        releaseFirst.countDown();
        assertThat(safe.get().modRevision()).isEqualTo(57);
        if (usesSessions) {
            assertThat(plain.get().modRevision()).isEqualTo(57);
        } else {
            assertThat(failure(UnknownOutcomeException.class, plain).code()).isEqualTo("no_answer");
            assertThat(server.requests()).hasSize(3);
            assertThat(server.requests().get(2).header("Idempotency-Key")).isEqualTo("once");
        }
    }

    @Test
    void forbiddenOperationFailsWithoutAffectingTheRestOfTheBatch() throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> Response.json(
                200,
                "{\"results\":[" + result(403, "forbidden", "not_applied", false) + "," + WRITTEN + ","
                        + result(401, "unauthenticated", "not_applied", false) + "]}"));
        BalsaClient client = client(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        var one = client.putAsync("k1", "v");
        var two = client.putAsync("k2", "v");
        var three = client.putAsync("k3", "v");
        releaseFirst.countDown();
        assertThat(failure(ForbiddenException.class, one)).hasMessageContaining("put k1: not applied: 403 forbidden");
        assertThat(two.get().modRevision()).isEqualTo(57);
        assertThat(failure(UnauthenticatedException.class, three)).hasMessageContaining("put k3");
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void unauthenticatedBatchFailsEveryCallWithoutRetry() throws Exception {
        FakeServer server =
                serverHoldingFirstResponse(request -> Response.problem(401, "unauthenticated", "not_applied", false));
        BalsaClient client = client(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        var one = client.putAsync("k1", "v");
        var two = client.putAsync("k2", "v");
        releaseFirst.countDown();
        assertThat(failure(UnauthenticatedException.class, one)).hasMessageContaining("put k1");
        assertThat(failure(UnauthenticatedException.class, two)).hasMessageContaining("put k2");
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void retryableRejectionOfABatchRetriesEveryCall() throws Exception {
        AtomicInteger batches = new AtomicInteger();
        FakeServer server = serverHoldingFirstResponse(request -> batches.getAndIncrement() == 0
                ? Response.problem(503, "no_leader", "not_applied", true)
                : allWritten(request));
        BalsaClient client = client(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        var one = client.putAsync("k1", "v");
        var two = client.putAsync("k2", "v");
        releaseFirst.countDown();
        assertThat(one.get().modRevision()).isEqualTo(57);
        assertThat(two.get().modRevision()).isEqualTo(57);
    }

    @Test
    void malformedBatchResponseFailsWritesWithUnknownOutcome() throws Exception {
        for (String body : List.of(
                "{\"results\":[" + WRITTEN + "]}",
                "{\"results\":[" + WRITTEN + "," + WRITTEN + "," + WRITTEN + "]}",
                "{\"results\":[" + WRITTEN + ",",
                "{\"results\":{}}",
                WRITTEN,
                "<html>")) {
            CountDownLatch mayEnd = new CountDownLatch(1);
            CountDownLatch isThere = new CountDownLatch(1);
            FakeServer server = serverHoldingFirstResponse(
                    isThere,
                    mayEnd,
                    request -> Response.json(200, request.method().equals("POST") ? body : "{}"));
            BalsaClient client = client(server.url());
            awaitInFlight(client.putAsync("k", "v"), isThere);
            var one = client.putAsync("k1", "v");
            var two = client.putAsync("k2", "v");
            mayEnd.countDown();
            assertThat(failure(UnknownOutcomeException.class, one).code())
                    .as(body)
                    .isEqualTo("bad_answer");
            assertThat(failure(UnknownOutcomeException.class, two).code())
                    .as(body)
                    .isEqualTo("bad_answer");
        }
    }

    @Test
    void redirectedBatchGoesToTheLeader() throws Exception {
        FakeServer leader = server(BatchFixture::allWritten);
        FakeServer follower = serverHoldingFirstResponse(request -> Response.redirect(leader.url() + request.target()));
        BalsaClient client = client(follower.url());
        awaitInFlight(client.putAsync("k", "v"));
        List<CompletableFuture<PutResult>> calls = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            calls.add(client.putAsync("k" + i, "v"));
        }
        releaseFirst.countDown();
        for (CompletableFuture<PutResult> call : calls) {
            assertThat(call.get().modRevision()).isEqualTo(57);
        }
        assertThat(follower.requests()).hasSize(2);
        assertThat(leader.requests()).hasSizeBetween(2, 10);
        assertThat(leader.requests().stream().mapToInt(BatchFixture::operations).sum())
                .isEqualTo(50);
    }

    @Test
    void onlyTheRedirectedOperationOfABatchIsResentToTheLeader() throws Exception {
        FakeServer leader = server(BatchFixture::allWritten);
        FakeServer old = serverHoldingFirstResponse(request -> Response.json(
                200,
                "{\"results\":[" + WRITTEN + ",{\"status\":307,\"type\":\"x\",\"title\":\"x\",\"detail\":\"x\","
                        + "\"code\":\"not_leader\",\"retryable\":true,\"outcome\":\"not_applied\",\"location\":\""
                        + leader.url() + "/v1/batch\"}]}"));
        BalsaClient client = client(old.url());
        awaitInFlight(client.putAsync("k", "v"));
        var here = client.putAsync("k1", "v");
        var there = client.putAsync("k2", "v");
        releaseFirst.countDown();
        here.get();
        there.get();
        assertThat(leader.requests()).extracting(Request::target).containsExactly("/v1/kv/k2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsThatDidNotFitInTheBatchResponseAreRetriedTogether(boolean slowCallback) throws Exception {
        String found = "{\"status\":200,\"key\":\"k\",\"value\":\"v\",\"encoding\":\"utf8\",\"version\":1,"
                + "\"createRevision\":1,\"modRevision\":57}";
        String full = result(503, "batch_full", "not_applied", true);
        AtomicInteger batches = new AtomicInteger();
        FakeServer server =
                serverHoldingFirstResponse(request -> request.method().equals("GET")
                        ? Response.found("k", "v", 57)
                        : Response.json(
                                200,
                                batches.getAndIncrement() == 0
                                        ? "{\"results\":[" + found + "," + full + "," + full + "," + found + "]}"
                                        : "{\"results\":[" + found + "," + found + "]}"));
        BalsaClient client = client(server.url());
        awaitInFlight(client.getAsync("k"));
        List<CompletableFuture<Optional<KeyValue>>> reads = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            reads.add(client.getAsync("k" + i));
        }
        CompletableFuture<Void> callback = reads.get(0).thenRun(slowCallback ? Await::gracePeriod : () -> {});
        releaseFirst.countDown();
        callback.get();
        for (CompletableFuture<Optional<KeyValue>> read : reads) {
            assertThat(read.get()).isPresent();
        }
        assertThat(server.requests()).hasSize(3);
        assertThat(server.requests().get(2).body())
                .isEqualTo("{\"operations\":[{\"op\":\"get\",\"key\":\"k2\"},{\"op\":\"get\",\"key\":\"k3\"}]}");
    }
}
