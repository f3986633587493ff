package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking calls of a client whose only slot is taken. */
@Timeout(60)
final class CallSlotsTest {
    private final CountDownLatch mayRespond = new CountDownLatch(1);
    private FakeServer server;
    private BalsaClient client;

    private record Waiting(Thread thread, CompletableFuture<String> outcome) {}

    @BeforeEach
    void takeTheSlot() throws Exception {
        server = new FakeServer(request -> {
            mayRespond.await();
            return Response.written(57);
        });
        client = new ManualClock()
                .client(server.url())
                .deadline(Duration.ofHours(1))
                .inFlightMax(1)
                .build();
        var _ = client.putAsync("first", "v");
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void callProceedsWhenTheSlotIsFree() throws Exception {
        Waiting call = waitingPut();
        mayRespond.countDown();
        assertThat(call.outcome().get()).isEqualTo("ok");
    }

    @Test
    void callIsRejectedOnlyAtItsDeadline() {
        Duration deadline = Duration.ofMillis(200);
        long start = System.nanoTime();
        assertThat(put(CallOption.deadline(deadline))).isEqualTo("client_busy");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(deadline);
    }

    @Test
    void interruptAndCloseEndTheWait() throws Exception {
        Waiting first = waitingPut();
        Waiting second = waitingPut();
        Waiting third = waitingPut();
        first.thread().interrupt();
        assertThat(first.outcome().get()).isEqualTo("interrupted");
        client.close();
        assertThat(second.outcome().get()).isEqualTo("closed");
        assertThat(third.outcome().get()).isEqualTo("closed");
    }

    private Waiting waitingPut() {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Thread thread = new Thread(() -> outcome.complete(put()));
        thread.start();
        Await.until(() -> thread.getState() == Thread.State.TIMED_WAITING || outcome.isDone());
        return new Waiting(thread, outcome);
    }

    private String put(CallOption... options) {
        try {
            client.put("k", "v", options);
            return "ok";
        } catch (NotAppliedException failure) {
            return failure.code();
        }
    }
}
