package io.balsa.clientsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientObserver;
import io.balsa.client.LeaderElection;
import io.balsa.client.Registration;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The load of one instance, with a registration, a candidacy and a cache, on real servers and in simulated time. */
@Tag("extended")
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
        var _ = client.cached(world.prefix + "config/");
        assertThat(world.time.runUntil(instance.registration::isConfirmed)).isTrue();
        world.time.run(10_000);
        return instance;
    }

    /** Lets 30 seconds pass, with an action every three. */
    private Load measure(World world, Runnable action) {
        world.network.requests.set(0);
        connections.set(0);
        for (int i = 0; i < 10; i++) {
            action.run();
            world.time.run(3_000);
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
            var _ = measure(world, put);
            Load healthy = measure(world, put);

            world.network.latencyMillis = millis;
            Load slow = measure(world, put);
            world.network.latencyMillis = 0;

            assertThat(slow.requests).isLessThanOrEqualTo(healthy.requests * 5 / 4);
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
