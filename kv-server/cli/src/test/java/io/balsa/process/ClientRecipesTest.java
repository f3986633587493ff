package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.ListQuery;
import io.balsa.client.Permit;
import io.balsa.client.Semaphore;
import io.balsa.testkit.ProcessCluster;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Semaphores and barriers of the Java client against real servers. */
@Timeout(300)
@Tag("slow")
final class ClientRecipesTest {
    private static final Duration LATE_MAX = Duration.ofSeconds(90);
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final int PERMITS = 2;
    private static final int PARTIES = 4;
    private static final int BARRIERS = 20;

    @Test
    void semaphoreAdmitsAsManyClientsAsItHasPermits() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("recipes");
                BalsaClient client = client(cluster)) {
            Semaphore pool = client.semaphore("pool", PERMITS).ttl(TTL);
            AtomicInteger inside = new AtomicInteger();
            AtomicInteger most = new AtomicInteger();
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (int i = 0; i < 3 * PERMITS; i++) {
                all.add(CompletableFuture.runAsync(
                        () -> {
                            try (Permit permit = pool.acquire(LATE_MAX)) {
                                most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                                assertThat(client.get(permit.key())).isPresent();
                                inside.decrementAndGet();
                            }
                        },
                        task -> new Thread(task).start()));
            }
            for (CompletableFuture<Void> one : all) {
                one.get(LATE_MAX.toSeconds(), TimeUnit.SECONDS);
            }
            assertThat(most.get()).isBetween(1, PERMITS);
            try (Permit first = pool.acquire(LATE_MAX);
                    Permit second = pool.acquire(LATE_MAX)) {
                assertThat(first.key()).isNotEqualTo(second.key());
                assertThat(client.leaseInfo(first.id()).ttl()).isEqualTo(TTL);
                assertThatThrownBy(() -> pool.acquire(Duration.ofMillis(200)))
                        .hasMessageContaining("permits were in use");
            }
            assertThatThrownBy(() -> client.barrier("start", PARTIES).await(Duration.ofMillis(200)))
                    .hasMessageContaining("parties arrived within");
            assertThat(client.count(ListQuery.prefix("barriers/")).keys()).isZero();
            for (int i = 0; i < BARRIERS; i++) {
                barrier(client, "start-" + i);
            }
            // What is left is the lease with which one knows for a day that the barrier is open, whoever opened it.
            URI leader = cluster.awaitLeader().http();
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(
                                    cluster.kv().read(leader, "/metrics").body())
                            .contains("\nbalsa_leases " + BARRIERS + ".0\n"));
        }
    }

    private static void barrier(BalsaClient client, String name) throws Exception {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < PARTIES; i++) {
            assertThat(all).noneMatch(CompletableFuture::isDone);
            all.add(CompletableFuture.runAsync(
                    () -> client.barrier(name, PARTIES).await(LATE_MAX), task -> new Thread(task).start()));
        }
        for (CompletableFuture<Void> one : all) {
            one.get(LATE_MAX.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return BalsaClient.builder()
                .endpoints(cluster.servers().stream()
                        .map(server -> server.http().toString())
                        .toList())
                .deadline(Duration.ofSeconds(30))
                .build();
    }
}
