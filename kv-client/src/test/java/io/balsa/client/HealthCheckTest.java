package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TransferQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A candidate campaigns only while it is healthy, and an unhealthy leader stops its task before it releases the lock. */
@Timeout(60)
final class HealthCheckTest {
    private static final Duration INSTANT = Duration.ofMillis(1);

    private final FakeLocks locks = new FakeLocks();
    private final TransferQueue<Boolean> results = new LinkedTransferQueue<>();
    private final HealthCheck scripted =
            HealthCheck.of(results::take).interval(INSTANT).timeout(Duration.ofHours(1));
    private final BlockingQueue<Held> terms = new LinkedBlockingQueue<>();
    private FakeServer server;
    private BalsaClient client;

    @BeforeEach
    void connect() throws IOException {
        server = new FakeServer(locks);
        client = BalsaClient.connect(server.url());
    }

    @AfterEach
    void disconnect() {
        client.close();
        server.close();
    }

    private void work(Held held) throws InterruptedException {
        terms.add(held);
        new CountDownLatch(1).await();
    }

    /** Supplies the results of the next probes, and waits until the election has seen them. */
    private void probes(boolean... passes) throws InterruptedException {
        for (boolean passed : passes) {
            results.transfer(passed);
        }
        Await.until(results::hasWaitingConsumer);
    }

    private long renewals(Lease lease) {
        return server.requests().stream()
                .filter(seen -> seen.target().contains(lease.id() + "/keepalive"))
                .count();
    }

    @Test
    void candidateIsQueuedOnlyWhileItsCheckPasses() throws Exception {
        locks.enqueue();
        LeaderElection election = client.elect("job", "", scripted, this::work);
        probes(false);
        Await.gracePeriod();
        assertThat(server.requests()).isEmpty();
        assertThat(election.checkFailure()).contains("it returned false");
        probes(true);
        assertThat(election.checkFailure()).isEmpty();
        Await.until(() -> locks.queue().size() == 2);
        probes(false, false, false);
        Await.until(() -> locks.queue().size() == 1);
        assertThat(election.lastError()).isEmpty();
        election.close();
        Await.until(() -> !results.hasWaitingConsumer());
    }

    @Test
    void leaderStepsDownAfterConsecutiveFailuresAndRejoinsWhenHealthy() throws Exception {
        LeaderElection election = client.elect("job", "", scripted, this::work);
        probes(true);
        Held first = terms.take();
        probes(false, false, true, false, false);
        assertThat(election.isLeader()).isTrue();
        probes(false);
        assertThat(election.isLeader()).isFalse();
        assertThat(first.lost().get()).isEqualTo("the health check failed: it returned false");
        Await.until(() -> locks.queue().isEmpty());
        probes(true);
        assertThat(terms.take().fence()).isGreaterThan(first.fence());
    }

    @Test
    void lockOfATaskThatIgnoresTheInterruptIsNeitherReleasedNorRenewed() throws Exception {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        client.elect("job", "", scripted.failureThreshold(1), held -> {
            terms.add(held);
            unblocked.join();
        });
        probes(true);
        Held stuck = terms.take();
        probes(false, true);
        try (Lease control = client.keepAlive(locks.enqueue())) {
            long before = renewals(stuck);
            Await.until(() -> renewals(control) >= 3);
            assertThat(renewals(stuck)).isEqualTo(before);
            assertThat(locks.queue()).containsExactly(stuck.fence(), control.id());
            unblocked.complete(true);
            Await.until(() ->
                    locks.queue().indexOf(control.id()) == 0 && locks.queue().size() == 2);
        }
    }

    @Test
    void hungProbeKeepsFailingWithoutBeingCalledAgain() throws Exception {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        AtomicInteger hung = new AtomicInteger();
        HealthCheck check = HealthCheck.of(() -> {
            if (terms.isEmpty()) {
                return true;
            }
            hung.incrementAndGet();
            return unblocked.join();
        });
        LeaderElection election =
                client.elect("job", "", check.interval(INSTANT).timeout(Duration.ofMillis(100)), this::work);
        Await.until(() -> hung.get() > 0
                && election.checkFailure().isPresent()
                && locks.queue().isEmpty());
        assertThat(election.checkFailure()).contains("it timed out after 100 ms");
        assertThat(hung).hasValue(1);
        unblocked.complete(true);
        Await.until(election::isLeader);
    }

    @Test
    void exceptionSuppliesTheReason() {
        HealthCheck check = HealthCheck.of(() -> {
            throw new IOException("no database");
        });
        LeaderElection election = client.elect("job", "", check, this::work);
        Await.until(() -> election.checkFailure().isPresent());
        assertThat(election.checkFailure()).contains("no database");
    }

    @Test
    void closingTheClientInterruptsTheProbe() {
        client.elect("job", "", scripted, this::work);
        Await.until(results::hasWaitingConsumer);
        client.close();
        Await.until(() -> !results.hasWaitingConsumer());
    }

    @Test
    void settingsMustBePositive() {
        assertThatIllegalArgumentException().isThrownBy(() -> scripted.interval(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> scripted.timeout(INSTANT.negated()));
        assertThatIllegalArgumentException().isThrownBy(() -> scripted.failureThreshold(0));
    }

    @Test
    void blockedLogDoesNotKeepAnUnhealthyLeader() throws Exception {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        Logger log = Logger.getLogger(LeaderElection.class.getName());
        log.setFilter(entry -> unblocked.join());
        try {
            LeaderElection election = client.elect("job", "", scripted.failureThreshold(1), this::work);
            probes(false, true);
            Held term = terms.take();
            probes(false);
            assertThat(term.isAlive()).isFalse();
            election.close();
        } finally {
            unblocked.complete(false);
            log.setFilter(null);
        }
    }
}
