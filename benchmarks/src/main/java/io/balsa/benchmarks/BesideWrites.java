package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.report.CallLatency;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Spread;
import io.balsa.benchmarks.store.BalsaStoreClient;
import io.balsa.benchmarks.store.StoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Times gets and puts while other writes keep the disks flushing. */
final class BesideWrites {
    private static final int NODES = 3;
    private static final Duration LOCK_TTL = Duration.ofMinutes(10);
    /** Calls at a shorter mean interval would measure the CPU instead of the disk. */
    private static final Duration INTERVAL_MIN = Duration.ofMillis(10);

    /**
     * One kind of call.
     *
     * @param isBackToBack whether each call follows the previous response, instead of starting at a random time
     */
    private record Caller(String name, Supplier<CompletableFuture<?>> call, boolean isBackToBack) {}

    private final Settings settings;
    private final Duration flush;
    private final Results results;

    BesideWrites(Settings settings, Duration flush, Results results) {
        this.settings = settings;
        this.flush = flush;
        this.results = results;
    }

    void run(MeasuredSystem system) throws Exception {
        StoreClient.Factory clients = system.driver() == DriverKind.BALSA_CLIENT
                ? BalsaStoreClient::withoutBatching
                : Lifecycles.lightClients(system);
        try (Cluster cluster = Cluster.start(system.servers(), NODES, Tuning.DEFAULT, settings.work())) {
            cluster.awaitAllServing();
            int leader = cluster.awaitLeader();
            List<Address> servers = cluster.addresses();
            List<Address> atLeader = List.of(servers.get(leader));
            List<Address> atFollower = List.of(servers.get((leader + 1) % NODES));
            // Separate clients, so that no get is queued behind a put in its own session.
            try (StoreClient leaderWriter = clients.create(atLeader, "leader-writer", LOCK_TTL);
                    StoreClient followerWriter = clients.create(atFollower, "follower-writer", LOCK_TTL);
                    StoreClient leaderReader = clients.create(atLeader, "leader-reader", LOCK_TTL);
                    StoreClient followerReader = clients.create(atFollower, "follower-reader", LOCK_TTL)) {
                warmUp(servers, List.of(leaderWriter, followerWriter, leaderReader, followerReader));
                measure(
                        system,
                        List.of(
                                new Caller("put at the leader", leaderWriter::put, false),
                                new Caller("put at a follower", followerWriter::put, false),
                                new Caller("get at the leader", leaderReader::get, false),
                                new Caller("get at a follower", followerReader::get, false)));
                measure(
                        system,
                        List.of(
                                new Caller("put of one writer that never pauses", leaderWriter::put, true),
                                new Caller("get beside that writer", leaderReader::get, false)));
            }
            if (cluster.awaitLeader() != leader) {
                throw new IOException("the leader changed during the measurement");
            }
        }
    }

    /** Warms up without the delay, which would allow too few calls for JIT compilation. */
    private void warmUp(List<Address> servers, List<StoreClient> clients) throws Exception {
        servers.forEach(server -> SlowDiskServers.disk(server).heal());
        for (StoreClient client : clients) {
            client.connect();
        }
        long end = System.nanoTime() + settings.warmUp().plus(settings.settle()).toNanos();
        do {
            for (StoreClient client : clients) {
                StoreClient.await(client.put());
                StoreClient.await(client.get());
            }
        } while (System.nanoTime() - end < 0);
        servers.forEach(server -> SlowDiskServers.disk(server).delay(flush));
    }

    private void measure(MeasuredSystem system, List<Caller> callers) throws Exception {
        List<Callable<CallLatency>> tasks = new ArrayList<>();
        callers.forEach(caller -> tasks.add(() -> time(system, caller)));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<CallLatency> latency : threads.invokeAll(tasks)) {
                results.add(latency.get());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private CallLatency time(MeasuredSystem system, Caller caller) {
        SplittableRandom random = new SplittableRandom(caller.name().hashCode());
        double intervalNanos =
                (double) Collections.max(List.of(flush, INTERVAL_MIN)).toNanos();
        List<CompletableFuture<Double>> calls = new ArrayList<>();
        long end = System.nanoTime() + settings.measured().toNanos();
        while (System.nanoTime() - end < 0) {
            long begin = System.nanoTime();
            CompletableFuture<Double> call = caller.call()
                    .get()
                    .orTimeout(StoreClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .handle((result, failure) -> failure == null ? (System.nanoTime() - begin) / 1e6 : Double.NaN);
            calls.add(call);
            if (caller.isBackToBack()) {
                call.join();
            } else {
                LockSupport.parkNanos((long) (random.nextExponential() * intervalNanos));
            }
        }
        List<Double> millis = calls.stream().map(CompletableFuture::join).toList();
        long failed = millis.stream().filter(each -> each.isNaN()).count();
        return new CallLatency(
                system.name(),
                caller.name(),
                millis.size(),
                failed,
                Spread.of(millis).median(),
                flush.toMillis());
    }
}
