package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.BatchFixture;
import io.balsa.client.CallOption;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import io.balsa.client.ScriptedCalls;
import io.balsa.client.ScriptedCalls.Sent;
import io.balsa.client.ServerStatus;
import io.balsa.client.internal.batch.BatchLane;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt times out after 2 s of the 4 s deadline, but may still end its call. */
final class SlowAttemptTest {
    private final ScriptedCalls client = ScriptedCalls.warm(true);

    @AfterEach
    void close() {
        client.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eitherAttemptOfAWriteWinsAndTheOtherIsAborted(int winner) {
        var put = client.put("k");
        client.advanceMillis(2_020);
        List<Sent> attempts = client.rest();
        assertThat(attempts).extracting(Sent::id).containsExactly("2@7", "2@7");

        attempts.get(winner).respond(Response.written(57));

        assertThat(put).isCompleted();
        assertThat(attempts.get(1 - winner).reply()).isCompletedExceptionally();
    }

    @Test
    void lateResponseEndsAReadOfAMissingKey() {
        var get = client.get("k");
        client.advanceMillis(3_900);
        client.next("/v1/kv/k").respond(Response.problem(404, "key_not_found", "not_applied", false));
        assertThat(get).isCompletedWithValue(Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"412, precondition_failed, PreconditionFailedException", "507, space_quota, UnknownOutcomeException"})
    void lateRejectionCoversTheOpenRetryOnlyIfItIsStored(int status, String code, String exception) {
        var put = client.put("k");
        client.advanceMillis(2_400);
        client.next("/v1/kv/k").respond(Response.problem(status, code, "not_applied", false));
        assertThat(put).isDone();
        assertThatThrownBy(put::join).hasMessageContaining(exception);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200, 404, 413, 502})
    void lateFailureLeavesTheCallToItsRetry(int status) {
        var put = client.put("k");
        client.advanceMillis(2_400);
        client.next("/v1/kv/k").respond(Response.html(status));
        client.advanceMillis(100);
        client.next("/v1/kv/k").respond(Response.written(57));
        assertThat(put).isCompleted();
        assertThat(client.rest()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ADVANCING, 1", "LARGE, 2", "SMALL, 3"})
    void copiesDoNotFillASlowLink(HttpTransport.Transfer transfer, int open) {
        var put = client.put("k");
        List<Sent> attempts = new ArrayList<>();
        for (int millis = 0; millis < 3_700; millis += 100) {
            attempts.addAll(client.rest());
            attempts.forEach(attempt -> attempt.transfer = transfer);
            client.advanceMillis(100);
        }
        assertThat(attempts)
                .hasSize(open == 1 ? 1 : 4)
                .filteredOn(attempt -> !attempt.reply().isDone())
                .hasSize(open);
        attempts.get(0).respond(Response.written(57));
        assertThat(put).isCompleted();
    }

    @Test
    void overdueRequestDoesNotHoldBackItsRetry() {
        var put = client.put("k", CallOption.deadline(Duration.ofSeconds(1)));
        client.advanceMillis(520);
        client.rest().get(1).respond(Response.written(57));
        assertThat(put).isCompleted();
    }

    @Test
    void stalledHandshakeIsRetriedAndWasNotApplied() throws Exception {
        ManualClock clock = new ManualClock();
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient secure =
                        clock.client("https://127.0.0.1:" + hole.getLocalPort()).build()) {
            hole.setSoTimeout(20_000);
            var put = secure.putAsync("k", "v", CallOption.idempotencyKey("own"));
            try (Socket first = hole.accept()) {
                clock.advance(Duration.ofSeconds(3));
                clock.advance(clock.awaitBackoff());
                try (Socket second = hole.accept()) {
                    assertThat(second.getPort()).isNotEqualTo(first.getPort());
                    clock.advance(Duration.ofSeconds(3));
                    BatchFixture.failure(NotAppliedException.class, put);
                }
            }
        }
    }

    @Test
    void everyOverdueRequestFreesItsSlotInThePool() throws Exception {
        ManualClock clock = new ManualClock();
        AtomicInteger requests = new AtomicInteger();
        try (FakeServer server = new FakeServer(request -> {
                    new CountDownLatch(requests.incrementAndGet() % 2).await();
                    return Response.found("k", "v", 1);
                });
                BalsaClient limited =
                        clock.client(server.url()).connectionsPerEndpointMax(1).build()) {
            for (int hung : List.of(1, 3)) {
                var get = limited.getAsync("k");
                Await.until(() -> requests.get() == hung);
                clock.advance(Duration.ofSeconds(3));
                clock.advance(clock.awaitBackoff());
                assertThat(get.get(20, TimeUnit.SECONDS)).isPresent();
            }
        }
    }

    @Test
    void queuedWriteKeepsItsPosition() {
        var puts = List.of(
                client.put("k"), client.put("early", CallOption.deadline(Duration.ofSeconds(1))), client.put("late"));
        client.advanceMillis(900);
        client.next("/v1/kv/k").respond(Response.written(57));
        assertThat(client.next("/v1/batch").body).containsSubsequence("early", "late");
        assertThat(puts).noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void queuedWriteGetsItsLogIndexWhenItIsSent() {
        var puts = List.of(client.put("k"), client.put("queued"));
        client.calls
                .cluster()
                .features()
                .record(new ServerReport(
                        new ServerStatus("n1", "leader", 1, null, null, 9, 9, 9, ""), "", null, 9, 0, 0, false));
        client.next("/v1/kv/k").respond(Response.written(57));
        assertThat(client.next("/v1/kv/queued").id()).endsWith("@9");
        assertThat(puts.get(0)).isCompleted();
    }

    @Test
    void backlogAtAPausedServerTakesABoundedNumberOfSessions() {
        for (int i = 0; i < 9_500; i++) {
            assertThat(client.put("k", CallOption.deadline(Duration.ofMinutes(5))))
                    .isNotDone();
        }
        client.advanceMillis(30_000);
        List<Sent> sent = client.rest();
        assertThat(sent).hasSize(1 + BatchLane.SESSIONS_MAX / BatchLane.OPERATIONS_MAX);

        sent.get(1).respond(Response.html(502));
        assertThat(client.rest()).hasSize(1);
        client.advanceMillis(121_000);
        assertThat(client.rest()).as("overdue batches do not count").isNotEmpty();
    }

    @Test
    void leaderIsFoundOverALinkThatIsSlowerThanAQuerysTimeout() {
        try (ScriptedCalls fresh = new ScriptedCalls(true, ScriptedCalls.FIRST, ScriptedCalls.SECOND)) {
            var put = fresh.put("k");
            fresh.advanceMillis(1_200);
            List<Sent> queries = fresh.rest();
            queries.forEach(query -> query.respond(Response.status(7, ScriptedCalls.FIRST)));
            assertThat(fresh.rest()).extracting(Sent::id).endsWith("1@7");
            assertThat(put).isNotDone();
        }
    }
}
