package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.client.Adapter.Leadership;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.driver.Route;
import io.balsa.benchmarks.light.Application;
import io.balsa.benchmarks.light.LightLoad;
import io.balsa.benchmarks.light.Sample;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Workload;
import io.balsa.cli.load.LoadEngine;
import io.balsa.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** One fresh cluster and its clients, for a single trial. */
final class Experiment implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration LONG_TTL = Duration.ofSeconds(15);
    private static final int WARM_UP_ROUNDS_MIN = 200;
    private static final double SETTLE_SECONDS = 0.5;
    private static final double HEALTHY_SECONDS = 2.5;
    private static final int STALL_PERCENT = 1;
    private static final long LEADER_POLL_MILLIS = 100;
    private static final Load FULL_LOAD =
            new Load(Workload.named("put"), 256, 10_000, Duration.ZERO, Duration.ZERO, Application.TIMEOUT);

    /** A measured system. {@code name} and {@code setup} identify it in the report. */
    record Subject(String name, String setup, ServerKind servers, DriverKind driver) {}

    private record Measurement(List<Sample> samples, double handoverSeconds) {}

    private final Subject subject;
    private final Fault fault;
    private final Cluster cluster;
    /** The holders of the short locks, then those of the long locks. */
    private final List<Application> clients = new ArrayList<>();

    private final LongAdder fullLoadPuts = new LongAdder();

    Experiment(Subject subject, Fault fault, Path work) throws IOException {
        this.subject = subject;
        this.fault = fault;
        // Intercepting flushes would reduce the full load.
        ServerKind servers =
                fault == Fault.FULL_LOAD ? subject.servers() : new SlowDiskServers(subject.servers(), Duration.ZERO);
        this.cluster = Cluster.start(servers, NODES, Tuning.DEFAULT, work);
    }

    Trial run(Duration warmUp, int seconds) throws Exception {
        cluster.awaitAllServing();
        startClients(SHORT_TTL);
        startClients(LONG_TTL);
        Leadership before = clients.getFirst().leadership();
        warmUp(warmUp);
        Measurement measured = measure(seconds);
        long shortLocksLost = lostLocks(clients.subList(0, NODES));
        long longLocksLost = lostLocks(clients.subList(NODES, clients.size()));
        Leadership after = clients.getFirst().leadership();
        Counts counts = new Counts(
                shortLocksLost,
                longLocksLost,
                after.changes() - before.changes(),
                after.transfers() - before.transfers());
        return new Trial(
                subject.name(),
                subject.setup(),
                fault,
                seconds,
                counts,
                measured.handoverSeconds(),
                fullLoadPuts.sum(),
                measured.samples());
    }

    private static long lostLocks(List<Application> holders) throws Exception {
        long lost = 0;
        for (Application holder : holders) {
            lost += holder.holdsLock() ? 0 : 1;
        }
        return lost;
    }

    /** Starts one client per server, with that server as its first endpoint. */
    private void startClients(Duration lockTtl) throws Exception {
        for (int first = 0; first < NODES; first++) {
            List<Address> endpoints = new ArrayList<>(cluster.addresses());
            Collections.rotate(endpoints, -first);
            clients.add(Application.start(subject.driver().target(endpoints, lockTtl), "client-" + clients.size()));
        }
    }

    /** Runs a closed loop, because the light load would leave the JVMs interpreting and inflate the healthy latency. */
    private void warmUp(Duration duration) throws Exception {
        long begin = System.nanoTime();
        for (int round = 0; round < WARM_UP_ROUNDS_MIN || System.nanoTime() - begin < duration.toNanos(); round++) {
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (Application client : clients) {
                calls.add(client.put());
                calls.add(client.get());
            }
            Store.await(CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)));
        }
    }

    private Measurement measure(int seconds) throws Exception {
        try (LightLoad load = new LightLoad(clients)) {
            load.await(0, SETTLE_SECONDS + HEALTHY_SECONDS);
            int leader = cluster.awaitLeader();
            double start = load.seconds();
            Runnable heal = inject(leader);
            try {
                double handover = fault.scope == Fault.Scope.LEADER
                        ? awaitSuccessor(leader, load, start + seconds) - start
                        : Analysis.NEVER;
                List<Sample> samples = load.await(start - HEALTHY_SECONDS, start + seconds).stream()
                        .map(sample -> sample.relativeTo(start))
                        .toList();
                return new Measurement(samples, handover);
            } finally {
                heal.run();
            }
        }
    }

    /** Returns the load's time at which another server leads, or {@link Analysis#NEVER}. */
    private double awaitSuccessor(int leader, LightLoad load, double endSeconds) throws InterruptedException {
        List<Address> followers = new ArrayList<>(cluster.addresses());
        followers.remove(leader);
        while (load.seconds() < endSeconds) {
            if (followers.stream().anyMatch(subject.servers()::isLeader)) {
                return load.seconds();
            }
            Thread.sleep(LEADER_POLL_MILLIS);
        }
        return Analysis.NEVER;
    }

    /** Starts the fault, and returns the action that ends it. */
    private Runnable inject(int leader) throws IOException, InterruptedException {
        List<SlowDisk> disks =
                cluster.addresses().stream().map(SlowDiskServers::disk).toList();
        SlowDisk follower = disks.get((leader + 1) % NODES);
        return switch (fault) {
            case LEADER_50, LEADER_150, LEADER_400 -> delay(List.of(disks.get(leader)));
            case LEADER_THROTTLED -> new Throttle(cluster.pid(leader))::close;
            case FOLLOWER_400 -> delay(List.of(follower));
            case FOLLOWER_HUNG -> {
                follower.hang();
                yield follower::heal;
            }
            case ALL_150, ALL_400 -> delay(disks);
            case RANDOM_STALLS -> {
                disks.forEach(disk -> disk.delay(Duration.ZERO, fault.flushDelay, STALL_PERCENT));
                yield () -> disks.forEach(SlowDisk::heal);
            }
            case FULL_LOAD -> saturate(leader);
        };
    }

    private Runnable delay(List<SlowDisk> disks) {
        disks.forEach(disk -> disk.delay(fault.flushDelay));
        return () -> disks.forEach(SlowDisk::heal);
    }

    private Runnable saturate(int leader) throws IOException, InterruptedException {
        Driver driver =
                subject.driver().open(Route.toLeader(cluster.addresses(), leader), new Values(Application.VALUE_BYTES));
        LoadEngine engine =
                new DriverLoad(driver, FULL_LOAD, 0, (client, nanos) -> fullLoadPuts.increment()).startEngine();
        return () -> {
            try (driver) {
                engine.stop(DriverLoad.DRAIN);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        };
    }

    @Override
    public void close() throws IOException {
        try (cluster) {
            clients.forEach(Application::close);
        }
    }
}
