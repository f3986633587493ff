package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.BatchFixture;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.Consistency;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PutResult;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.routing.Endpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Every call ends in time, and a closed client leaves nothing behind. Tests with raw sockets turn sessions off, so that
 * the write is the first request.
 */
@Timeout(30)
final class DeadlineTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final ManualClock clock = new ManualClock();

    @Test
    void writeToAnUnresponsiveServerTimesOutWithUnknownOutcome() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient client =
                        clock.client(FakeServer.url(hole)).writeSessions(false).build()) {
            var write = client.putAsync("k", "v", CallOption.deadline(SHORT));
            Socket connection = awaitRequest(hole);
            try (connection) {
                assertEndsAfter(SHORT, write);
            }
            var failure = BatchFixture.failure(UnknownOutcomeException.class, write);
            assertThat(failure.code()).isEqualTo("deadline");
            assertThat(failure.attempts()).hasSize(1);
            assertThat(failure)
                    .hasMessageContaining(FakeServer.url(hole))
                    .hasMessageContaining("timed out after 300 ms");
        }
    }

    /** The timer and the waiting thread may both end it; the second one came while the first gave the attempt up. */
    @Test
    void timeoutErrorNamesTheServerEvenIfTheCallTimesOutTwiceConcurrently() {
        AtomicReference<Invocation<?>> call = new AtomicReference<>();
        HttpTransport.Exchange hanging = new HttpTransport.Exchange() {
            private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();

            @Override
            public void start() {}

            @Override
            public CompletableFuture<HttpTransport.Reply> reply() {
                return reply;
            }

            @Override
            public boolean maybeSent() {
                return true;
            }

            @Override
            public boolean abortUnsent(String why) {
                return false;
            }

            @Override
            public void abort() {
                Objects.requireNonNull(call.get()).end("deadline", "the second");
            }
        };
        HttpTransport noOther = new HttpTransport() {
            @Override
            public Exchange open(Endpoint endpoint, Request request) {
                return hanging;
            }

            @Override
            public Stream stream(Endpoint endpoint, Request request) {
                throw new AssertionError("nobody watches");
            }

            @Override
            public void close() {}
        };
        Endpoints one = Endpoints.only(new Endpoint("http://h:1"));

        Invocation<String> invocation = new Invocation<>(
                new Call<>(
                        new Operation<>(
                                "put",
                                null,
                                false,
                                false,
                                () -> Operation.getRequest(RequestTarget.path("/")),
                                null,
                                reply -> "done"),
                        new CallOptions(
                                Duration.ofSeconds(20), Consistency.LINEARIZABLE, null, null, null, () -> -1, false)),
                AttemptPolicy.ORDINARY,
                one,
                (endpoint, operation, cluster) -> hanging,
                ClientInternals.shared(one, noOther, clock));
        call.set(invocation);
        CompletableFuture<String> result = invocation.result();
        invocation.start();
        invocation.end("deadline", "the first");
        assertThatThrownBy(result::join)
                .hasCauseInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("the second")
                .hasMessageContaining("tried http://h:1 (no response yet)");
    }

    @Test
    void callFailsAtTheDeadlineAndNamesEveryUnreachableEndpoint() throws Exception {
        String one = FakeServer.refusedUrl();
        String two = FakeServer.refusedUrl();
        try (BalsaClient client =
                clock.client(one, two).deadline(LONG).discovery(false).build()) {
            var read = client.getAsync("k");
            Await.until(() -> ClientInternals.requestsInFlight(client) == 0);
            assertEndsAfter(LONG, read);
            var write = client.putAsync("k", "v");
            Await.until(() -> {
                if (ClientInternals.requestsInFlight(client) == 0) {
                    clock.advance(ManualClock.BACKOFF_MAX);
                }
                return write.isDone();
            });
            for (CompletableFuture<?> call : List.of(read, write)) {
                assertThat(BatchFixture.failure(NotAppliedException.class, call))
                        .hasMessageContainingAll(one, two, "connection refused");
            }
        }
    }

    @Test
    @Tag("extended")
    void readFailsOverFromAnUnresponsiveServer() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole();
                FakeServer alive = new FakeServer(request -> Response.found("k", "v", 57))) {
            for (int i = 0; i < 4; i++) {
                try (BalsaClient client = BalsaClient.connect(FakeServer.url(hole), alive.url())) {
                    assertThat(client.get("k", CallOption.deadline(Duration.ofSeconds(3))))
                            .isPresent();
                }
            }
        }
    }

    @Test
    void stalledResponseBodyFailsAtTheDeadline() throws Exception {
        try (ServerSocket half = FakeServer.blackHole();
                BalsaClient client =
                        clock.client(FakeServer.url(half)).writeSessions(false).build()) {
            CompletableFuture<?> result = client.putAsync("k", "v", CallOption.deadline(SHORT));
            try (var connection = awaitRequest(half)) {
                connection
                        .getOutputStream()
                        .write("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{".getBytes(StandardCharsets.US_ASCII));
                Await.gracePeriod();
                assertEndsAfter(SHORT, result);
                assertThatThrownBy(result::join)
                        .isInstanceOf(CompletionException.class)
                        .hasCauseInstanceOf(UnknownOutcomeException.class);
                // The connection is given up too: the other side sees its end.
                connection.setSoTimeout(5_000);
                assertThat(connection.getInputStream().readAllBytes()).isNotEmpty();
            }
        }
    }

    @Test
    void writeThatNeverGotAConnectionWasNotApplied() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient client = BalsaClient.builder()
                        .endpoints(List.of(FakeServer.url(hole)))
                        .writeSessions(false)
                        .connectionsPerEndpointMax(1)
                        .build()) {
            var running = client.putAsync("a", "v", CallOption.deadline(Duration.ofSeconds(10)));
            assertThatThrownBy(() -> client.put("b", "v", CallOption.deadline(SHORT)))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("no connection yet");
            assertThat(running).isNotDone();
        }
    }

    @Test
    void manyAsyncCallsShareFewConnectionsAndAllComplete() throws Exception {
        AtomicInteger atOnce = new AtomicInteger();
        AtomicInteger atOnceMost = new AtomicInteger();
        try (FakeServer server = new FakeServer(request -> {
                    atOnceMost.accumulateAndGet(atOnce.incrementAndGet(), Math::max);
                    TimeUnit.MILLISECONDS.sleep(1);
                    atOnce.decrementAndGet();
                    return Response.written(57);
                });
                BalsaClient client = BalsaClient.builder()
                        .endpoints(List.of(server.url()))
                        .connectionsPerEndpointMax(4)
                        .batching(false)
                        .deadline(Duration.ofSeconds(20))
                        .build()) {
            List<CompletableFuture<PutResult>> results = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                results.add(client.putAsync("k" + i, "v"));
            }
            for (CompletableFuture<PutResult> result : results) {
                assertThat(result.get().modRevision()).isEqualTo(57);
            }
            assertThat(atOnceMost.get()).isBetween(2, 4);
            assertThat(server.requests()).hasSize(500);
        }
    }

    @Test
    void asyncCallOverTheInFlightLimitFailsImmediatelyAsNotApplied() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient client = clock.client(FakeServer.url(hole))
                        .writeSessions(false)
                        .inFlightMax(1)
                        .build()) {
            var first = client.putAsync("a", "v");
            var failure = catchThrowableOfType(
                    NotAppliedException.class,
                    () -> ClientInternals.calls(client).join(client.putAsync("b", "v")));
            assertThat(failure.code()).isEqualTo("client_busy");
            assertThat(failure).hasMessageContaining("1 call").hasMessageContaining("inFlightMax");
            Socket cancelled = awaitRequest(hole);
            first.cancel(true);
            var next = client.putAsync("c", "v", CallOption.deadline(SHORT));
            Socket connection = awaitRequest(hole);
            try (cancelled;
                    connection) {
                assertEndsAfter(SHORT, next);
            }
            assertThatThrownBy(next::join).hasCauseInstanceOf(UnknownOutcomeException.class);
        }
    }

    @Test
    void interruptUnblocksTheCallerAndKeepsTheInterruptFlag() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient client = BalsaClient.builder()
                        .endpoints(FakeServer.url(hole))
                        .writeSessions(false)
                        .build()) {
            Thread caller = Thread.currentThread();
            Thread interrupter = new Thread(() -> {
                var _ = awaitRequest(hole);
                caller.interrupt();
            });
            interrupter.start();
            assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
            assertThat(Thread.interrupted()).isTrue();
            interrupter.join();
        }
    }

    @Test
    void waitingCallEndsInTimeEvenWhenACallbackBlocksTheTimer() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient client = BalsaClient.builder()
                        .endpoints(FakeServer.url(hole))
                        .writeSessions(false)
                        .build()) {

            CountDownLatch blocked = new CountDownLatch(1);
            ClientInternals.parts(client).leases().schedule(Duration.ZERO, () -> {
                blocked.countDown();
                awaitQuietly(release);
            });
            blocked.await();
            assertThatThrownBy(() -> client.put("b", "v", CallOption.deadline(SECOND)))
                    .isInstanceOf(UnknownOutcomeException.class);
            release.countDown();
        }
    }

    @Test
    void closeFailsInFlightCallsAndFreesThreadsAndConnections() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket hole = FakeServer.blackHole()) {
            BalsaClient client = BalsaClient.builder()
                    .endpoints(FakeServer.url(hole))
                    .writeSessions(false)
                    .build();
            var write = client.putAsync("k", "v");
            var read = client.getAsync("k");
            try (var one = awaitRequest(hole);
                    var two = awaitRequest(hole)) {
                assertThat(newThreadsOfClients(before)).isNotEmpty();
                client.close();
                assertThatThrownBy(write::join).hasCauseInstanceOf(UnknownOutcomeException.class);
                assertThatThrownBy(read::join).hasCauseInstanceOf(NotAppliedException.class);
                // Both connections are at their end.
                one.getInputStream().readAllBytes();
                two.getInputStream().readAllBytes();
            }
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("closed");
        }
        Await.until(() -> newThreadsOfClients(before).isEmpty());
    }

    /** Advances the clock, and checks that the call ends after exactly this time. */
    private void assertEndsAfter(Duration time, CompletableFuture<?> call) {
        clock.advance(time.minusNanos(1));
        assertThat(call).isNotDone();
        clock.advance(Duration.ofNanos(1));
        Await.until(call::isDone);
    }

    /** Accepts a connection, and waits for the first byte of a request on it. */
    private static Socket awaitRequest(ServerSocket hole) {
        try {
            Socket connection = hole.accept();
            connection.setSoTimeout(5_000);
            assertThat(connection.getInputStream().read()).isPositive();
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the threads of clients that are not in {@code before}, which has those of earlier tests. */
    private static List<String> newThreadsOfClients(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> name.startsWith("balsa-client"))
                .toList();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
