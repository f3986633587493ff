package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.ClientObserver;
import io.balsa.client.FakeLocks;
import io.balsa.client.FakeServer;
import io.balsa.client.Held;
import io.balsa.client.LeaseLoss;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Deadlines are enforced although application code blocks or breaks the threads that normally do that. */
@Timeout(120)
final class DeadlineSupervisionTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final FakeLocks locks = new FakeLocks();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private final BlockingQueue<Held> terms = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    @AfterEach
    void unblock() {
        testEnded.complete(true);
    }

    private Held lead(BalsaClient client) throws InterruptedException {
        var _ = client.lock("job").ttl(Duration.ofSeconds(3)).elect(held -> {
            try {
                terms.add(held);
                new CountDownLatch(1).await();
            } finally {
                interrupted.complete(true);
            }
        });
        return terms.take();
    }

    private void blockTimer(BalsaClient client) {
        var _ = ClientInternals.parts(client).leases().schedule(Duration.ZERO, testEnded::join);
    }

    @Test
    void leaderTaskIsInterruptedOnLeaseExpiryEvenIfTheTimerThreadIsBlocked() throws Exception {
        try (FakeServer server = new FakeServer(locks);
                BalsaClient client = BalsaClient.connect(server.url())) {
            Held held = lead(client);
            blockTimer(client);
            assertThat(interrupted).succeedsWithin(LONG);
            assertThat(held.lost()).succeedsWithin(LONG).asString().startsWith("the lease was not renewed within");
        }
    }

    @Test
    void asyncCallTimesOutEvenIfTheTimerThreadIsBlocked() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole();
                BalsaClient client = BalsaClient.connect(FakeServer.url(hole))) {
            blockTimer(client);
            assertThat(client.getAsync("k", CallOption.deadline(Duration.ofMillis(100))))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContaining("timed out after 100 ms");
        }
    }

    @Test
    void leaderTaskIsInterruptedOnLockLossEvenIfAListenerBlocks() throws Exception {
        try (FakeServer server = new FakeServer(locks);
                BalsaClient client = BalsaClient.connect(server.url())) {
            Held held = lead(client);
            var _ = held.lost().thenRun(testEnded::join);
            locks.revoke(held.fence());
            assertThat(interrupted).succeedsWithin(LONG);
        }
    }

    @Test
    void leadershipLossIsReportedEvenIfTheObserverThrows() throws Exception {
        ClientObserver broken = new ClientObserver() {
            @Override
            public void lost(LeaseLoss loss) {
                throw new NoClassDefFoundError("a metrics library");
            }
        };
        try (FakeServer server = new FakeServer(locks);
                BalsaClient client = BalsaClient.builder()
                        .endpoints(server.url())
                        .observer(broken)
                        .build()) {
            Held held = lead(client);
            locks.revoke(held.fence());
            assertThat(held.lost()).succeedsWithin(LONG);
            assertThat(terms.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        }
    }
}
