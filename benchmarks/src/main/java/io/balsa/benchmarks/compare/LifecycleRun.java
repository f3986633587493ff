package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.driver.Route;
import io.balsa.benchmarks.light.Application;
import io.balsa.benchmarks.light.LightLoad;
import io.balsa.benchmarks.light.Sample;
import io.balsa.benchmarks.load.Acks;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.load.Preload;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Window;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.Lifecycle;
import io.balsa.benchmarks.report.Spread;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Takes one new cluster through a light load, a burst, the loss of its leader, and the same burst on the successor. */
final class LifecycleRun {
    private static final int LIGHT_CLIENTS = 3;
    private static final long LOCK_PAUSE_MILLIS = 100;
    private static final Duration READY_MAX = Duration.ofMinutes(1);

    /** Preloading more keys would be a burst of its own, and would warm up the servers. */
    private static final long KEYS_MAX = 1_000;

    private final Settings settings;
    private final MeasuredSystem system;
    private final Cluster cluster;
    private final Load load;

    LifecycleRun(Settings settings, MeasuredSystem system, Cluster cluster) {
        this.settings = settings;
        this.system = system;
        this.cluster = cluster;
        this.load = new Load(
                Workload.named("mix"),
                settings.mostClients(),
                Math.min(KEYS_MAX, settings.keys()),
                Duration.ZERO,
                settings.measured(),
                Settings.OPERATION_TIMEOUT);
    }

    /** Runs each kind of call often enough for this JVM to compile it. The cluster cannot be measured afterwards. */
    void warmUpGenerator() throws Exception {
        prepare();
        try (Application client = startApplication("warm-up")) {
            long begin = System.nanoTime();
            while (System.nanoTime() - begin < settings.warmUp().toNanos()) {
                Store.await(client.put());
                Store.await(client.get());
                client.lockBriefly();
            }
        }
        var _ = burst();
    }

    Lifecycle run(int round, Duration lightDuration) throws Exception {
        prepare();
        Lifecycle.Light light = light((int) lightDuration.toSeconds());
        Lifecycle.Burst first = burst();
        cluster.kill(cluster.awaitLeader());
        awaitServing(cluster.awaitLeader());
        return new Lifecycle(
                system.name(), Lifecycles.NAME, round, cluster.coldStart().toNanos() / 1e9, light, first, burst());
    }

    private void prepare() throws IOException, InterruptedException {
        cluster.awaitAllServing();
        try (Driver driver = openDriver()) {
            Preload.run(driver, Kind.PUT, load.clients(), load.keys(), READY_MAX.toSeconds());
        }
    }

    private void awaitServing(int member) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (!cluster.serves(member)) {
            if (System.nanoTime() - begin > READY_MAX.toNanos()) {
                throw new IOException(cluster.addresses().get(member).id() + " accepts no writes");
            }
            Thread.sleep(10);
        }
    }

    private Lifecycle.Light light(int seconds) throws Exception {
        List<Application> clients = new ArrayList<>();
        try {
            for (int i = 0; i < LIGHT_CLIENTS; i++) {
                clients.add(startApplication("client-" + i));
            }
            return measure(clients, seconds);
        } finally {
            clients.forEach(Application::close);
        }
    }

    private Application startApplication(String name) throws Exception {
        return Application.start(system.driver().target(cluster.addresses(), Store.TTL), name);
    }

    private static Lifecycle.Light measure(List<Application> clients, int seconds) throws Exception {
        try (LightLoad light = new LightLoad(clients)) {
            NavigableMap<Double, Double> locks = new TreeMap<>();
            do {
                double begin = light.seconds();
                clients.get(locks.size() % clients.size()).lockBriefly();
                locks.put(begin, (light.seconds() - begin) * 1e3);
                Thread.sleep(LOCK_PAUSE_MILLIS);
            } while (light.seconds() < seconds);
            List<Sample> calls = light.await(0, seconds).stream()
                    .filter(sample -> sample.series() != Sample.Series.CACHE)
                    .toList();
            return new Lifecycle.Light(
                    seconds,
                    (calls.size() + locks.size()) / (double) seconds,
                    calls.stream()
                            .filter(call -> call.outcome() != Sample.Outcome.OK)
                            .count(),
                    medians(light, locks, 0, Math.min(seconds, Lifecycle.Light.EARLY_SECONDS)),
                    medians(light, locks, Math.min(seconds, Lifecycle.Light.RUNNING_SECOND), seconds));
        }
    }

    /** Returns the medians between two seconds of the load. {@code locks} maps each lock's start to its latency. */
    private static Lifecycle.Medians medians(
            LightLoad light, NavigableMap<Double, Double> locks, double from, double to) throws InterruptedException {
        List<Sample> samples = light.await(from, to);
        return new Lifecycle.Medians(
                median(samples, Sample.Series.PUT),
                median(samples, Sample.Series.GET),
                Spread.of(locks.subMap(from, to).values()).median());
    }

    private static double median(List<Sample> samples, Sample.Series series) {
        return Spread.of(samples.stream()
                        .filter(sample -> sample.series() == series)
                        .map(Sample::effectiveMillis)
                        .toList())
                .median();
    }

    private Lifecycle.Burst burst() throws IOException, InterruptedException {
        AtomicLongArray completed = new AtomicLongArray((int) load.measured().toSeconds());
        try (Driver driver = openDriver()) {
            Usage before = cluster.usage();
            double compilerBefore = cluster.compilerSeconds();
            long begin = System.nanoTime();
            Acks counter = (client, nanos) -> {
                long second = TimeUnit.NANOSECONDS.toSeconds(nanos - begin);
                if (second < completed.length()) {
                    completed.incrementAndGet((int) second);
                }
            };
            LoadResult result = new DriverLoad(driver, load, 0, counter).run(Window.IGNORED);
            return new Lifecycle.Burst(
                    IntStream.range(0, completed.length())
                            .mapToObj(completed::get)
                            .toList(),
                    result.failed(),
                    (cluster.compilerSeconds() - compilerBefore)
                            / cluster.usage().since(before).cpuSeconds());
        }
    }

    private Driver openDriver() throws IOException, InterruptedException {
        return system.open(
                Route.toLeader(cluster.addresses(), cluster.awaitLeader()), new Values(settings.valueBytes()));
    }
}
