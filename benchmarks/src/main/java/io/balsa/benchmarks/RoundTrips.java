package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.RoundTripCount;
import io.balsa.benchmarks.report.Spread;
import io.balsa.benchmarks.store.StoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Counts the round trips between servers that a call costs, by timing it on links with a simulated delay. */
final class RoundTrips {
    private static final int NODES = 3;
    private static final int SAMPLES = 9;
    private static final int DELAY_STEPS = 10;
    private static final Duration LOCK_TTL = Duration.ofMinutes(10);

    private enum Call {
        PUT,
        GET,
        LOCK
    }

    private final Settings settings;
    private final Duration roundTrip;
    private final Results results;

    RoundTrips(Settings settings, Duration roundTrip, Results results) {
        this.settings = settings;
        this.roundTrip = roundTrip;
        this.results = results;
    }

    void run(MeasuredSystem system) throws Exception {
        StoreClient.Factory clients = Lifecycles.lightClients(system);
        try (Cluster cluster = Cluster.startWithProxies(system.servers(), NODES, settings.work())) {
            cluster.awaitAllServing();
            int leader = cluster.awaitLeader();
            List<Address> servers = cluster.addresses();
            try (StoreClient atLeader = clients.create(List.of(servers.get(leader)), "leader", LOCK_TTL);
                    StoreClient atFollower =
                            clients.create(List.of(servers.get((leader + 1) % NODES)), "follower", LOCK_TTL)) {
                warmUp(atLeader);
                warmUp(atFollower);
                // A sudden delay would look like a missed heartbeat.
                for (int step = 1; step <= DELAY_STEPS; step++) {
                    cluster.delayLinks(roundTrip.multipliedBy(step).dividedBy(DELAY_STEPS));
                    Thread.sleep(roundTrip.toMillis());
                }
                for (Call call : Call.values()) {
                    RoundTripCount count = new RoundTripCount(
                            system.name(),
                            call.name().toLowerCase(Locale.ROOT),
                            count(atLeader, call),
                            count(atFollower, call));
                    if (cluster.awaitLeader() != leader) {
                        throw new IOException("the leader changed during the measurement");
                    }
                    results.add(count);
                }
            }
        }
    }

    private void warmUp(StoreClient client) throws Exception {
        client.start();
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < settings.warmUp().toNanos()) {
            for (Call call : Call.values()) {
                var _ = nanos(client, call);
            }
        }
    }

    private Spread count(StoreClient client, Call call) throws Exception {
        List<Double> counts = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            // Lets the previous call's messages arrive, and varies the position between two heartbeats.
            Thread.sleep(roundTrip.toMillis() * (SAMPLES + i) / SAMPLES);
            counts.add((double) nanos(client, call) / roundTrip.toNanos());
        }
        return Spread.of(counts);
    }

    private static long nanos(StoreClient client, Call call) throws Exception {
        AutoCloseable release = () -> {};
        long begin = System.nanoTime();
        switch (call) {
            case PUT -> StoreClient.await(client.put());
            case GET -> StoreClient.await(client.get());
            case LOCK -> release = client.lock();
        }
        long nanos = System.nanoTime() - begin;
        release.close();
        return nanos;
    }
}
