package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.batch.BatchLane;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.write.ServerFeatures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which calls go together, and that none waits for another longer than it must. */
@Timeout(30)
final class BatchTest extends BatchFixture {
    private final ManualClock clock = new ManualClock();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callsStartedWhileOneIsInFlightAreBatchedInOrder(boolean isBinary) throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = clientOnManualClock(server.url());
        if (!isBinary) {
            client.calls
                    .cluster()
                    .features()
                    .markMissing(Endpoint.parse(server.url()), ServerFeatures.Feature.BINARY_BATCHES);
        }
        CompletableFuture<PutResult> first = client.putAsync("k0", "v");
        firstArrived.await();
        List<CompletableFuture<?>> others = List.of(
                client.putAsync("k/1", "say \"hi\"\n\\ ü"),
                client.putAsync(Key.of("k2"), new byte[] {'a', (byte) 0xff, 0}),
                client.createAsync("k3", ""),
                client.updateAsync("k4", "v"),
                client.compareAndSetAsync("k5", "v", 7, CallOption.idempotencyKey("mine")));
        assertThat(others).noneMatch(CompletableFuture::isDone);
        releaseFirst.countDown();
        assertThat(first.get().modRevision()).isEqualTo(57);
        for (CompletableFuture<?> other : others) {
            assertThat(other.get()).isEqualTo(new PutResult(false, 2, 1, 57));
        }
        assertThat(server.requests()).extracting(Request::method).containsExactly("PUT", "POST");
        assertThat(server.requests().get(1).target()).isEqualTo("/v1/batch");
        if (isBinary) {
            int ids = usesSessions ? 1 : 0;
            String id = "ID".repeat(ids);
            String put = field(1, "put");
            assertThat(server.requests().get(1).body().replaceAll("(?s)\12\0\0\0\40.{32}", "ID"))
                    .isEqualTo("#BB1\0\0\0\5"
                            + ((char) (3 + ids) + put + field(2, "k/1") + field(3, "say \"hi\"\n\\ \303\274") + id)
                            + ((char) (3 + ids) + put + field(2, "k2") + field(3, "a\377\0") + id)
                            + ((char) (4 + ids) + put + field(2, "k3") + field(3, "") + field(5, "") + id)
                            + ((char) (4 + ids) + put + field(2, "k4") + field(3, "v") + field(4, "") + id)
                            + ("\5" + put + field(2, "k5") + field(3, "v") + field(4, "\0\0\0\0\0\0\0\7")
                                    + field(6, "mine")));
        } else {
            String id = usesSessions ? ",\"writeId\":\"ID\"" : "";
            assertThat(server.requests().get(1).header("Content-Type")).isEqualTo("application/json");
            assertThat(server.requests().get(1).body().replaceAll("[0-9a-f]{64}", "ID"))
                    .isEqualTo(
                            "{\"operations\":["
                                    + "{\"op\":\"put\",\"key\":\"k/1\",\"value\":\"say \\\"hi\\\"\\u000a\\\\ ü\"" + id
                                    + "},"
                                    + "{\"op\":\"put\",\"key\":\"k2\",\"value\":\"Yf8A\",\"encoding\":\"base64\"" + id
                                    + "},"
                                    + "{\"op\":\"put\",\"key\":\"k3\",\"value\":\"\",\"ifNoneMatch\":\"*\"" + id + "},"
                                    + "{\"op\":\"put\",\"key\":\"k4\",\"value\":\"v\",\"ifMatch\":\"*\"" + id + "},"
                                    + "{\"op\":\"put\",\"key\":\"k5\",\"value\":\"v\",\"ifMatch\":7,\"idempotencyKey\":\"mine\"}]}");
        }
    }

    /** Returns a short field of a binary batch, with one character per byte. */
    private static String field(int tag, String content) {
        return (char) tag + "\0\0\0" + (char) content.length() + content;
    }

    @Test
    void sequentialCallsAreNotBatched() throws Exception {
        FakeServer server =
                server(request -> request.method().equals("GET") ? Response.found("k", "v", 57) : Response.written(57));
        BalsaClient client = clientOnManualClock(server.url());
        for (int i = 0; i < 20; i++) {
            client.put("k", "v");
            client.putAsync("k", "v").get();
            client.get("k");
        }
        assertThat(server.requests())
                .hasSize(60)
                .noneMatch(seen -> seen.method().equals("POST"));
    }

    @Test
    void batchedReadsReturnValuesAndEmptyForMissingKeys() throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> Response.json(
                200,
                "{\"results\":[" + result(404, "key_not_found", "not_applied", false)
                        + ",{\"status\":200,\"key\":\"k2\",\"value\":\"Yf8A\",\"encoding\":\"base64\",\"version\":1,"
                        + "\"createRevision\":1,\"modRevision\":57}]}"));
        BalsaClient client = clientOnManualClock(server.url());
        awaitInFlight(client.getAsync("k"));
        CompletableFuture<Optional<KeyValue>> absent = client.getAsync("k1");
        CompletableFuture<Optional<KeyValue>> present = client.getAsync("k2");
        releaseFirst.countDown();
        assertThat(absent.get()).isEmpty();
        assertThat(present.get().orElseThrow().valueBytes()).isEqualTo(new byte[] {'a', (byte) 0xff, 0});
    }

    @Test
    void slowLinearizableReadDoesNotDelayWritesOrStaleReads() throws Exception {
        FakeServer server = serverHoldingFirstResponse(
                request -> request.method().equals("GET") ? Response.found("k", "v", 57) : allWritten(request));
        BalsaClient client = clientOnManualClock(server.url());
        CompletableFuture<?> slow = client.getAsync("slow");
        firstArrived.await();
        CompletableFuture<?> behind = client.getAsync("k");
        client.putAsync("k", "v").get();
        client.getAsync("k", CallOption.consistency(Consistency.STALE)).get();
        assertThat(slow).isNotDone();
        assertThat(behind).isNotDone();
    }

    @Test
    void batchesStayWithinTheOperationCountAndByteLimits() throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = clientOnManualClock(server.url());
        List<CompletableFuture<?>> calls = new ArrayList<>();
        calls.add(client.putAsync("k", "v"));
        firstArrived.await();
        for (int i = 0; i < 2 * BatchLane.OPERATIONS_MAX; i++) {
            calls.add(client.putAsync("k" + i, "v"));
        }
        byte[] large = new byte[BatchLane.BYTES_MAX / 4];
        for (int i = 0; i < 6; i++) {
            calls.add(client.putAsync(Key.of("large" + i), large));
        }
        calls.add(client.putAsync(Key.of("largest"), new byte[BatchLane.BYTES_MAX]));
        releaseFirst.countDown();
        for (CompletableFuture<?> call : calls) {
            call.get();
        }
        List<Request> seen = server.requests();
        List<Request> batches =
                seen.stream().filter(request -> request.method().equals("POST")).toList();
        assertThat(seen).hasSize(7); // Full batches are sent concurrently, so they arrive in any order.
        assertThat(batches).hasSize(5).allSatisfy(batch -> {
            assertThat(operations(batch)).isLessThanOrEqualTo(BatchLane.OPERATIONS_MAX);
            assertThat(batch.body().length()).isLessThanOrEqualTo(BatchLane.BYTES_MAX);
        });
        assertThat(batches.stream().mapToInt(BatchFixture::operations).sum())
                .isEqualTo(2 * BatchLane.OPERATIONS_MAX + 6);
    }

    @Test
    void batchWaitsForTheInFlightRequestUntilItReachesTheOperationLimit() throws Exception {
        assertBatchIsFullAt(BatchLane.OPERATIONS_MAX, new byte[1]);
    }

    @Test
    void batchWaitsForTheInFlightRequestUntilItReachesTheByteLimit() throws Exception {
        assertBatchIsFullAt(2, new byte[BatchLane.BYTES_MAX / 3]); // Two fit into a batch as base64.
    }

    /** Checks that this many puts are sent while the first request is in flight, and that one more waits. */
    private void assertBatchIsFullAt(int puts, byte[] value) throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = clientOnManualClock(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        List<CompletableFuture<?>> full = new ArrayList<>();
        for (int i = 0; i < puts; i++) {
            full.add(client.putAsync(Key.of("k" + i), value));
        }
        CompletableFuture<?> left = client.putAsync(Key.of("left"), value);
        for (CompletableFuture<?> call : full) {
            call.get();
        }
        assertThat(left).isNotDone();
        releaseFirst.countDown();
        left.get();
        assertThat(server.requests()).extracting(Request::method).containsExactly("PUT", "POST", "PUT");
    }

    @Test
    void deadlineOfOneCallFailsOnlyThatCall() throws Exception {
        CountDownLatch batchMayEnd = new CountDownLatch(1);
        CountDownLatch batchIsThere = new CountDownLatch(1);
        FakeServer server = serverHoldingFirstResponse(request -> {
            batchIsThere.countDown();
            batchMayEnd.await();
            return allWritten(request);
        });
        BalsaClient client = clientOnManualClock(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        var never = client.putAsync("never", "v", CallOption.deadline(Duration.ofMillis(100)));
        clock.advance(Duration.ofMillis(100));
        // It has not left, so it is certain that it will not.
        assertThat(failure(NotAppliedException.class, never).code()).isEqualTo("deadline");
        var impatient = client.putAsync("impatient", "v", CallOption.deadline(Duration.ofSeconds(2)));
        var patient = client.putAsync("patient", "v", CallOption.deadline(Duration.ofSeconds(20)));
        releaseFirst.countDown();
        batchIsThere.await();
        clock.advance(Duration.ofSeconds(2));
        assertThat(failure(UnknownOutcomeException.class, impatient).code()).isEqualTo("deadline");
        assertThat(patient).isNotDone();
        batchMayEnd.countDown();
        assertThat(patient.get().modRevision()).isEqualTo(57);
        assertThat(server.requests()).hasSize(2);
        assertThat(server.requests().get(1).target()).isEqualTo("/v1/batch?timeout=20000ms");
        assertThat(server.requests().get(1).body()).doesNotContain("never");
    }

    @Test
    void requestThatHangsDoesNotHoldUpOthersForLong() throws Exception {
        CountDownLatch unhang = new CountDownLatch(1);
        CountDownLatch bothAreThere = new CountDownLatch(2);
        FakeServer server = server(request -> {
            if (bothAreThere.getCount() > 0) {
                firstArrived.countDown();
                bothAreThere.countDown();
                unhang.await();
            }
            return allWritten(request);
        });
        BalsaClient client = clientOnManualClock(server.url());
        CallOption patient = CallOption.deadline(Duration.ofSeconds(25));
        CompletableFuture<PutResult> alone = client.putAsync("k", "v", patient);
        awaitInFlight(alone);
        List<CompletableFuture<PutResult>> together =
                List.of(client.putAsync("k1", "v", patient), client.putAsync("k2", "v", patient));
        clock.advance(BatchLane.REQUEST_MAX);
        bothAreThere.await();
        clock.advance(BatchLane.REQUEST_MAX);
        assertThat(client.put("k3", "v", patient).modRevision()).isEqualTo(57);
        assertThat(alone).isNotDone();
        assertThat(together).noneMatch(CompletableFuture::isDone);
        unhang.countDown();
    }

    @Test
    void batchWhoseCallsAllTimedOutDoesNotBlockTheNext() throws Exception {
        CountDownLatch hung = new CountDownLatch(1);
        AtomicBoolean hangs = new AtomicBoolean(true);
        FakeServer server = serverHoldingFirstResponse(request -> {
            if (hangs.getAndSet(false)) {
                hung.await();
            }
            return allWritten(request);
        });
        BalsaClient client = clientOnManualClock(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        CallOption soon = CallOption.deadline(Duration.ofSeconds(1));
        var one = client.putAsync("k1", "v", soon);
        var two = client.putAsync("k2", "v", soon);
        releaseFirst.countDown();
        Await.until(() -> !hangs.get());
        clock.advance(Duration.ofSeconds(1));
        failure(UnknownOutcomeException.class, one);
        failure(UnknownOutcomeException.class, two);
        assertThat(client.put("k3", "v").modRevision()).isEqualTo(57);
        hung.countDown();
    }

    @Test
    void blockingCallbackDoesNotDelayOtherCalls() throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = clientOnManualClock(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch unblock = new CountDownLatch(1);
        var _ = client.putAsync("k1", "v").thenAccept(result -> {
            blocked.countDown();
            awaitQuietly(unblock);
        });
        var behind = client.putAsync("k2", "v");
        releaseFirst.countDown();
        blocked.await();
        clock.advance(Duration.ofMillis(5));
        assertThat(client.put("k3", "v").modRevision()).isEqualTo(57);
        unblock.countDown();
        assertThat(behind.get().modRevision()).isEqualTo(57);
    }

    @Test
    void nonUtf8KeyIsSentOutsideTheBatch() throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = clientOnManualClock(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        client.putAsync(Key.of(new byte[] {(byte) 0xff}), new byte[0]).get();
        assertThat(server.requests().get(1).target()).isEqualTo("/v1/kv?key=%FF");
    }

    @Test
    void batchingCanBeTurnedOff() throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> Response.written(57));
        BalsaClient client =
                BalsaClient.builder().endpoints(server.url()).batching(false).build();
        opened.add(0, client);
        CompletableFuture<PutResult> first = client.putAsync("k", "v");
        awaitInFlight(first);
        for (CompletableFuture<?> other : List.of(client.putAsync("k1", "v"), client.putAsync("k2", "v"))) {
            other.get();
        }
        assertThat(first).isNotDone();
        assertThat(server.requests()).extracting(Request::method).containsOnly("PUT");
    }

    @Test
    void closingTheClientFailsSentAndQueuedCalls() throws Exception {
        FakeServer server = serverHoldingFirstResponse(BatchFixture::allWritten);
        BalsaClient client = clientOnManualClock(server.url());
        var sent = client.putAsync("k", "v");
        firstArrived.await();
        List<CompletableFuture<PutResult>> waiting = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            waiting.add(client.putAsync("k" + i, "v"));
        }
        client.close();
        failure(UnknownOutcomeException.class, sent);
        for (CompletableFuture<PutResult> call : waiting) {
            failure(NotAppliedException.class, call);
        }
    }

    private BalsaClient clientOnManualClock(String url) {
        BalsaClient client = clock.client(url).writeSessions(usesSessions).build();
        opened.add(0, client);
        return client;
    }
}
