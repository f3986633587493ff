package io.balsa.benchmarks.embedded;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.DiskWrites;
import io.balsa.benchmarks.cluster.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The measurements. Each uses new hosts, whose directory is kept only if it fails. */
final class Trials {
    static final int MANY_THREADS = 16;
    /** The warm-up runs in steps, so that no command exceeds the hosts' reply timeout. */
    private static final int WARM_UP_STEP_SECONDS = 30;

    private static final double KIB = 1024;
    private static final double MIB = 1024 * KIB;
    private static final double NANOS_PER_SECOND = 1e9;
    /** Time for the candidates to join the queue, and for a JVM to return freed heap to the operating system. */
    private static final long SETTLE_MILLIS = 1_000;

    private final Hosts.Launch launch;
    private final Path work;
    private final Durations durations;
    private final List<Sample> samples = new ArrayList<>();

    Trials(Hosts.Launch launch, Path work, Durations durations) {
        this.launch = launch;
        this.work = work;
        this.durations = durations;
    }

    /** Returns the measurements so far. Memory and CPU are totals, from which the report subtracts the empty host. */
    List<Sample> samples() {
        return List.copyOf(samples);
    }

    /** Measures the time to the first leader, then kills the leader of a second election. */
    void startAndFailOver(Library library, boolean killRaftLeader) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(work, library.id() + "-");
        long launched = System.nanoTime();
        try (Hosts hosts = new Hosts(library, launch, directory)) {
            add(library, Metric.FIRST_LEADER, (electLeader(hosts).nanos() - launched) / NANOS_PER_SECOND);

            int victim = (raftLeader(hosts) + (killRaftLeader ? 0 : 1)) % Hosts.COUNT;
            hosts.send(victim, "elect failover");
            hosts.await("elect");
            for (int i = 1; i < Hosts.COUNT; i++) {
                hosts.send((victim + i) % Hosts.COUNT, "elect failover");
            }
            // The crash happens at a random point between two renewals.
            long renewalMillis = TimeUnit.SECONDS.toMillis(launch.ttlSeconds()) / 4;
            Thread.sleep(SETTLE_MILLIS + ThreadLocalRandom.current().nextLong(renewalMillis));
            Metric metric = raftLeader(hosts) == victim ? Metric.FAILOVER_LEADER : Metric.FAILOVER_FOLLOWER;
            long killed = System.nanoTime();
            hosts.kill(victim);
            long elected = hosts.await("elect").nanos();
            if (elected - killed < 0) {
                throw new IOException("a leader lost its lock without a fault; the machine is too busy for this TTL");
            }
            add(library, metric, (elected - killed) / NANOS_PER_SECOND);
        }
        Cluster.delete(directory);
    }

    /** Measures hosts that only take part in an election, and then the same hosts under load. */
    void idleAndLoaded(Library library) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(work, library.id() + "-");
        try (Hosts hosts = new Hosts(library, launch, directory)) {
            if (library != Library.EMPTY) {
                electLeader(hosts);
                TimeUnit.SECONDS.sleep(durations.warmUpSeconds());
            } else {
                Thread.sleep(SETTLE_MILLIS);
            }
            idle(library, hosts, library == Library.EMPTY ? 1 : durations.idleSeconds());
            if (library != Library.EMPTY) {
                load(library, hosts);
            }
            collectGarbage(hosts);
            for (Usage usage : hosts.usage()) {
                add(library, Metric.ANONYMOUS_AFTER_LOAD, usage.anonymousBytes() / MIB);
                add(library, Metric.FILE_BACKED_AFTER_LOAD, usage.fileBytes() / MIB);
            }
        }
        Cluster.delete(directory);
    }

    private void idle(Library library, Hosts hosts, int duration) throws IOException, InterruptedException {
        List<Usage> before = hosts.usage();
        TimeUnit.SECONDS.sleep(duration);
        List<Usage> after = hosts.usage();
        for (int host = 0; host < Hosts.COUNT; host++) {
            add(
                    library,
                    Metric.IDLE_CPU,
                    100 * after.get(host).since(before.get(host)).cpuSeconds() / duration);
        }
        addResident(library, Metric.RESIDENT, hosts);
        for (long bytes : collectGarbage(hosts)) {
            add(library, Metric.HEAP, bytes / MIB);
        }
        addResident(library, Metric.RESIDENT_AFTER_GC, hosts);
    }

    private void load(Library library, Hosts hosts) throws IOException, InterruptedException {
        for (int left = durations.warmUpSeconds(); left > 0; left -= WARM_UP_STEP_SECONDS) {
            cycle(hosts, MANY_THREADS, Math.min(left, WARM_UP_STEP_SECONDS));
        }
        int seconds = durations.loadSeconds();
        add(library, Metric.PAIRS_MANY_THREADS, cycle(hosts, MANY_THREADS, seconds) / seconds);
        long before = writtenBytes(hosts);
        double pairs = cycle(hosts, 1, seconds);
        add(library, Metric.PAIRS_ONE_THREAD, pairs / seconds);
        add(library, Metric.WRITTEN, (writtenBytes(hosts) - before) / KIB / pairs);
    }

    private static Hosts.Reply electLeader(Hosts hosts) throws IOException, InterruptedException {
        for (int host = 0; host < Hosts.COUNT; host++) {
            hosts.send(host, "elect first");
        }
        return hosts.await("elect");
    }

    private static int raftLeader(Hosts hosts) throws IOException, InterruptedException {
        long[] leads = hosts.onAll("raft-leader");
        for (int host = 0; host < Hosts.COUNT; host++) {
            if (leads[host] == 1) {
                return host;
            }
        }
        throw new IOException("the cluster lost its Raft leader without a fault; the machine is too busy");
    }

    private static double cycle(Hosts hosts, int threads, int duration) throws IOException, InterruptedException {
        return (double)
                Arrays.stream(hosts.onAll("cycle " + threads + " " + duration)).sum();
    }

    private static long[] collectGarbage(Hosts hosts) throws IOException, InterruptedException {
        long[] liveBytes = hosts.onAll("heap");
        Thread.sleep(SETTLE_MILLIS);
        return liveBytes;
    }

    private long writtenBytes(Hosts hosts) throws IOException {
        return DiskWrites.of(work).bytes(hosts.usage().stream().reduce(Usage.NONE, Usage::plus));
    }

    private void addResident(Library library, Metric metric, Hosts hosts) throws IOException {
        hosts.usage().forEach(usage -> add(library, metric, usage.residentBytes() / MIB));
    }

    private void add(Library library, Metric metric, double value) {
        samples.add(new Sample(library, metric, value));
        System.err.printf(Locale.ROOT, "%-9s %-19s %.2f%n", library.id(), metric, value);
    }
}
