package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientInternals;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.Key;
import io.balsa.client.ManualClock;
import io.balsa.client.PutResult;
import io.balsa.client.internal.request.KeyCalls;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which thread runs what callers attach to futures. */
@Timeout(60)
final class CallbackExecutorTest {
    /** The first call is answered when something is attached to its future: else the caller would run that itself. */
    private final Semaphore attached = new Semaphore(0);

    private FakeServer server;

    @BeforeEach
    void start() throws Exception {
        server = new FakeServer(request -> {
            if (request.target().endsWith("first")) {
                attached.acquireUninterruptibly();
            }
            return Response.written(57);
        });
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void callbacksRunOnAClientThreadByDefault() throws Exception {
        try (BalsaClient client = BalsaClient.connect(server.url())) {
            assertThat(threadOf(client)).startsWith("balsa-client-");
        }
        try (BalsaClient client = builder().callbackExecutor(Runnable::run).build()) {
            assertThat(threadOf(client)).startsWith("balsa-client-callbacks-");
        }
    }

    @Test
    void customExecutorRunsCallbacksAndIsNotShutDown() throws Exception {
        ExecutorService given = Executors.newSingleThreadExecutor(task -> new Thread(task, "given"));
        try {
            try (BalsaClient client = builder().callbackExecutor(given).build()) {
                assertThat(threadOf(client)).isEqualTo("given");
            }
            assertThat(given.isShutdown()).isFalse();
        } finally {
            given.shutdownNow();
        }
    }

    /** It would wait for itself until its deadline. */
    @Test
    void blockingCallOnTheEventLoopIsRejectedWithoutSending() throws Exception {
        try (BalsaClient client = builder().callbackExecutor(Runnable::run).build()) {
            var onIoThread = ClientInternals.calls(client)
                    .startInternal(KeyCalls.get(
                            Key.of("first"), ClientInternals.calls(client).defaults()))
                    .thenApply(found -> catchThrowable(() -> client.put("second", "v")));
            attached.release();
            Throwable refused = onIoThread.get();
            assertThat(refused)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("put second: not applied")
                    .hasMessageContaining("I/O thread");
            assertThat(server.requests()).hasSize(1);
            CompletableFuture<PutResult> next = onAnswer(client, () -> client.putAsync("third", "v"));
            assertThat(next.get(5, TimeUnit.SECONDS).modRevision()).isEqualTo(57);
            client.put("fourth", "v"); // From elsewhere it may.
            assertThat(server.requests()).hasSize(4);
        }
    }

    @Test
    void busyExecutorDelaysOnlyFutures() throws Exception {
        BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
        try (BalsaClient client = builder()
                .deadline(Duration.ofSeconds(50))
                .inFlightMax(1)
                .callbackExecutor(queued::add)
                .build()) {
            CompletableFuture<PutResult> future = client.putAsync("a", "v");
            assertThat(client.put("b", "v").modRevision()).isEqualTo(57);
            assertThat(future).isNotDone();
            queued.take().run();
            assertThat(future).isCompleted();
        }
    }

    @Test
    void resultThatTheExecutorNeverRunsArrivesAfterTheDeadlineOrOnClose() throws Exception {
        ManualClock clock = new ManualClock();
        Semaphore dropped = new Semaphore(0);
        CompletableFuture<PutResult> last;
        try (BalsaClient client = clock.client(server.url())
                .callbackExecutor(task -> dropped.release())
                .build()) {
            CompletableFuture<PutResult> future = client.putAsync("a", "v");
            dropped.acquire();
            clock.advance(Duration.ofMinutes(1));
            assertThat(future.get().modRevision()).isEqualTo(57);
            last = client.putAsync("b", "v");
            dropped.acquire();
        }
        assertThat(last).isCompleted();
    }

    @Test
    void callbackThatTheExecutorRejectsStaysOffTheEventLoop() throws Exception {
        ExecutorService rejecting = Executors.newSingleThreadExecutor();
        rejecting.shutdown();
        try (BalsaClient client = builder().callbackExecutor(rejecting).build()) {
            assertThat(threadOf(client)).matches("balsa-client-[0-9]+");
        }
    }

    @Test
    void directCallbackCanMakeABlockingCall() throws Exception {
        try (BalsaClient client =
                builder().inFlightMax(1).callbackExecutor(Runnable::run).build()) {
            assertThat(onAnswer(client, () -> client.put("second", "v")).modRevision())
                    .isEqualTo(57);
        }
    }

    @Test
    void blockedExecuteDelaysOnlyFuturesAndRetainsNoDeliveredResult() throws Exception {
        ManualClock clock = new ManualClock();
        Semaphore capacity = new Semaphore(0);
        try (BalsaClient client = clock.client(server.url())
                .deadline(Duration.ofSeconds(30))
                .callbackExecutor(task -> capacity.acquireUninterruptibly())
                .build()) {
            var result = client.putAsync("a", "v").thenApply(WeakReference::new);
            Await.until(capacity::hasQueuedThreads);
            assertThat(client.put("b", "v").modRevision()).isEqualTo(57);
            assertThat(result).isNotDone();

            clock.advance(Duration.ofMinutes(1));
            WeakReference<PutResult> delivered = result.get();
            Await.until(() -> {
                System.gc();
                return delivered.get() == null;
            });
        } finally {
            capacity.release();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"delivered", "cancelled", "overdue"})
    void undeliveredResultCountsAgainstTheLimitUntilItsFutureCompletes(String end) throws Exception {
        ManualClock clock = new ManualClock();
        BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
        try (BalsaClient client = clock.client(server.url())
                .inFlightMax(1)
                .callbackExecutor(queued::add)
                .build()) {
            CompletableFuture<PutResult> future = client.putAsync("a", "v");
            Runnable delivery = queued.take();
            assertThat(client.putAsync("b", "v"))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withMessageContaining("inFlightMax");

            var next =
                    future.handle((result, failure) -> client.putAsync("c", "v").isCompletedExceptionally());
            switch (end) {
                case "delivered" -> delivery.run();
                case "cancelled" -> future.cancel(false);
                default -> clock.advance(Duration.ofMinutes(1));
            }
            assertThat(next.get()).as("a call from the callback is rejected").isFalse();
        }
    }

    private ClientBuilder builder() {
        return BalsaClient.builder().endpoints(server.url());
    }

    private String threadOf(BalsaClient client) throws Exception {
        return onAnswer(client, () -> Thread.currentThread().getName());
    }

    private <T> T onAnswer(BalsaClient client, Supplier<T> code) throws Exception {
        CompletableFuture<T> done = new CompletableFuture<>();
        CompletableFuture<PutResult> call = client.putAsync("first", "v");
        var _ = call.thenRun(() -> done.complete(code.get()));
        attached.release();
        return done.get(5, TimeUnit.SECONDS);
    }
}
