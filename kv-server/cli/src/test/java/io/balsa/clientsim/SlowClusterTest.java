package io.balsa.clientsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientObserver;
import io.balsa.client.LeaderElection;
import io.balsa.client.Registration;
import io.balsa.client.Watched;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The load of one instance, with a registration, a candidacy and a watch, on real servers. */
@Tag("slow")
final class SlowClusterTest {
    private static Clusters clusters;

    private final AtomicInteger connections = new AtomicInteger();

    private record Load(int requests, int connections) {}

    private record Instance(BalsaClient client, Registration registration, LeaderElection election) {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        clusters = new Clusters(directory);
        clusters.startHome();
        clusters.leaseTime.runOn(clusters.home);
    }

    @AfterAll
    static void stop() {
        clusters.close();
    }

    private Instance start(World world, BalsaClient operator) {
        var _ = operator.lock(world.prefix + "job")
                .ttl(Duration.ofHours(1))
                .tryAcquire()
                .orElseThrow();
        BalsaClient client = world.network
                .client(0)
                .writeSessions(true)
                .observer(new ClientObserver() {
                    @Override
                    public void connected(String server) {
                        connections.incrementAndGet();
                    }
                })
                .build();
        world.clients.add(client);
        Instance instance = new Instance(
                client,
                client.register(world.prefix + "a", "address"),
                client.elect(world.prefix + "job", "a", _ -> {}));
        var _ = client.watch(Watched.prefix(world.prefix + "config/").initial(), _ -> {});
        run(world, 3_000);
        assertThat(instance.registration.isConfirmed()).isTrue();
        return instance;
    }

    /** Advances no faster than real time, in which the servers send their heartbeats. */
    private static void run(World world, long millis) {
        long beginNanos = System.nanoTime();
        long beginMillis = world.time.millis();
        while (world.time.millis() - beginMillis < millis) {
            world.time.tick();
            LockSupport.parkNanos(beginNanos + (world.time.millis() - beginMillis) * 1_000_000 - System.nanoTime());
        }
    }

    /** Lets 30 seconds pass, with an action every three. */
    private Load measure(World world, Runnable action) {
        world.network.requests.set(0);
        connections.set(0);
        for (int i = 0; i < 10; i++) {
            action.run();
            run(world, 3_000);
        }
        return new Load(world.network.requests.get(), connections.get());
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 3_000})
    void lateResponsesAddFewRequestsAndConnections(long millis) throws Exception {
        try (World world = new World(millis, Network.Route.DIRECT, clusters);
                BalsaClient operator = Clusters.operator(clusters.home.getFirst())) {
            Instance instance = start(world, operator);
            Runnable put = () -> {
                var _ = instance.client.putAsync(world.prefix + "heartbeat", "x");
            };
            put.run();
            run(world, 1_000);

            world.network.latencyMillis = millis;
            Load slow = measure(world, put);
            world.network.latencyMillis = 0;

            assertThat(slow.requests)
                    .as("ten puts and eight renewals, and a quarter more")
                    .isBetween(17, 22);
            assertThat(slow.connections).isLessThanOrEqualTo(3);
            assertThat(instance.registration.isConfirmed()).isTrue();
        }
    }

    @Test
    void anInstanceHasThreeConnectionsAndNewLeadersCostItNoRequest() throws Exception {
        try (World world = new World(1, Network.Route.DIRECT, clusters);
                BalsaClient operator = Clusters.operator(clusters.home.getFirst())) {
            Instance instance = start(world, operator);
            assertThat(world.network.connections()).isEqualTo(3);

            AtomicInteger transfers = new AtomicInteger();
            Load load = measure(world, () -> {
                LocalNode next = clusters.home.get(transfers.incrementAndGet() % 3);
                var _ = operator.transferLeadership(next.id);
            });

            assertThat(load).as("a renewal every 3.75 s").isIn(new Load(7, 0), new Load(8, 0), new Load(9, 0));
            assertThat(instance.election.lastError()).isEmpty();
        }
    }
}
