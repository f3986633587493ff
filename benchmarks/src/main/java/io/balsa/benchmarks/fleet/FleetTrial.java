package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.ServerMetrics;
import io.balsa.benchmarks.cluster.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Measures one fleet on one cluster. */
final class FleetTrial {
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
    /** The requests of a recovery are counted for at least this long, which also separates the faults. */
    private static final Duration RECOVERY_WINDOW = Duration.ofSeconds(15);

    private static final Duration EARLY = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofSeconds(8);
    private static final Duration OUTAGE = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 250;
    private static final int CHANGES = 7;
    private static final Pattern REQUESTS =
            Pattern.compile("(?m)^balsa_http_requests_seconds_count\\{.*route=\"/v1/.*} (\\S+)");

    /** What happens to the servers. */
    enum Fault {
        LEADER_KILL("Leader kill"),
        ROLLING_RESTART("Rolling restart"),
        PAUSE("Pause of all servers for 8 s"),
        FULL_RESTART("Restart of all servers"),
        OUTAGE("Outage of 20 s");

        private final String title;

        Fault(String title) {
            this.title = title;
        }

        /** Returns whether the fault may last so long that an application's leader must stop. */
        boolean interruptsLeaders() {
            return this != LEADER_KILL && this != ROLLING_RESTART;
        }
    }

    private final Cluster cluster;
    private final Fleet fleet;
    private final int size;
    private final Store store;
    private final BiConsumer<String, Number> results;
    private long latenessNanos;
    private int changes;

    /** Creates a trial that passes the name and the value of each figure to {@code results}. */
    FleetTrial(Cluster cluster, Fleet fleet, Store store, BiConsumer<String, Number> results) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.size = fleet.size;
        this.store = store;
        this.results = results;
    }

    /** Waits until the fleet has started and has closed its surplus connections. Throws if it does not start. */
    void settle(Duration rampUp, Duration settling) throws IOException, InterruptedException {
        Thread.sleep(rampUp.toMillis());
        awaitReady(System.nanoTime()); // An earlier confirmation may be of a lease that has expired since.
        if (settling.compareTo(EARLY) > 0 && !store.isEtcd()) {
            Thread.sleep(EARLY.toMillis());
            connections(EARLY.toSeconds() + " s after the start");
            Thread.sleep(settling.minus(EARLY).toMillis());
        } else {
            Thread.sleep(settling.toMillis());
        }
    }

    /** Measures the idle fleet, and then single changes. Returns whether it has lost nothing since its start. */
    boolean idle(Duration window) throws IOException, InterruptedException {
        double[] requests = requests();
        Usage before = cluster.usage();
        double compiler = cluster.compilerSeconds();
        double generator = fleet.cpuSeconds();
        long begin = System.nanoTime();
        Thread.sleep(window.toMillis());
        Usage usage = cluster.usage().since(before);
        double seconds = secondsSince(begin);
        add("Idle: servers' CPU, cores", usage.cpuSeconds() / seconds);
        add("Idle: of that, JIT compilation", Math.max(0, cluster.compilerSeconds() - compiler) / seconds);
        add("Idle: servers' anonymous memory, MiB", usage.anonymousBytes() / (double) (1 << 20));
        add("Idle: generator's CPU, cores", (fleet.cpuSeconds() - generator) / seconds);
        if (!store.isEtcd()) {
            add("Idle: requests/s per instance", requestsSince(requests) / secondsSince(begin) / size);
            connections("Idle");
        }
        boolean isIntact = reportLosses("Start and idle", new Census(0, 0, 0, 0, 0, 0, 0), false);
        for (int i = 0; i < CHANGES; i++) {
            add("One change reaches everyone, ms", changeMillis());
        }
        return isIntact;
    }

    /** Makes a change, and returns the time until every instance has received it. */
    private double changeMillis() throws IOException, InterruptedException {
        long sentAt = System.nanoTime();
        store.writeChange(++changes);
        Census reached = await(sentAt, changes, census -> census.changed() == size, "a change reached only");
        return (reached.changedAtNanos() - sentAt) / 1e6;
    }

    /** Returns the number of requests that each server has served since its start. */
    private double[] requests() throws IOException, InterruptedException {
        double[] served = new double[store.isEtcd() ? 0 : cluster.addresses().size()];
        for (int member = 0; member < served.length; member++) {
            served[member] = REQUESTS.matcher(store.metrics(cluster.addresses().get(member)))
                    .results()
                    .mapToDouble(line -> Double.parseDouble(line.group(1)))
                    .sum();
        }
        return served;
    }

    private double requestsSince(double[] before) throws IOException, InterruptedException {
        return Arrays.stream(requests()).sum() - Arrays.stream(before).sum();
    }

    private void connections(String phase) throws IOException, InterruptedException {
        double atLeader = 0;
        double atFollowers = 0;
        for (Address server : cluster.addresses()) {
            ServerMetrics metrics = new ServerMetrics(store.metrics(server));
            boolean leads = metrics.value("balsa_raft_is_leader") == 1;
            atLeader += leads ? metrics.value("balsa_http_connections") : 0;
            atFollowers += leads ? 0 : metrics.value("balsa_http_connections");
        }
        add(phase + ": connections per instance, leader", atLeader / size);
        add(phase + ": connections per instance, both followers", atFollowers / size);
    }

    /** Injects a fault and waits for the fleet's recovery. Returns whether the fleet has lost only what it must. */
    boolean survive(Fault fault) throws IOException, InterruptedException {
        Census before = census(0, 0);
        latenessNanos = 0;
        int leader = cluster.awaitLeader();
        double[] requests = requests();
        inject(fault, leader);
        long begin = System.nanoTime();
        try {
            awaitReady(begin);
            changeMillis(); // Shows that every watch has resumed.
            add(fault.title + ": all confirmed after, s", secondsSince(begin));
            if (fault == Fault.LEADER_KILL) {
                cluster.restart(leader);
            }
            cluster.awaitAllServing();
            TimeUnit.NANOSECONDS.sleep(RECOVERY_WINDOW.toNanos() - (System.nanoTime() - begin));
        } catch (IOException failure) {
            reportLosses(fault.title, before, false);
            throw failure;
        }
        if (!store.isEtcd()) {
            Arrays.setAll(
                    requests,
                    member -> fault == Fault.PAUSE || (fault == Fault.LEADER_KILL && member != leader)
                            ? requests[member]
                            : 0);
            add(fault.title + ": requests per instance", requestsSince(requests) / size);
        }
        return reportLosses(fault.title, before, fault.interruptsLeaders());
    }

    /** Returns as soon as the servers are allowed to recover. */
    private void inject(Fault fault, int leader) throws IOException, InterruptedException {
        int members = cluster.addresses().size();
        switch (fault) {
            case LEADER_KILL -> cluster.kill(leader);
            case ROLLING_RESTART -> {
                for (int i = 1; i <= members; i++) {
                    cluster.stop((leader + i) % members);
                    cluster.restart((leader + i) % members);
                    cluster.awaitAllServing();
                }
            }
            case PAUSE -> {
                for (int member = 0; member < members; member++) {
                    cluster.pause(member);
                }
                Thread.sleep(PAUSE.toMillis());
                for (int member = 0; member < members; member++) {
                    cluster.resume(member);
                }
            }
            case FULL_RESTART, OUTAGE -> {
                for (int member = 0; member < members; member++) {
                    cluster.kill(member);
                }
                Thread.sleep(fault == Fault.OUTAGE ? OUTAGE.toMillis() : 0);
                for (int member = 0; member < members; member++) {
                    cluster.restart(member);
                }
            }
        }
    }

    private boolean reportLosses(String phase, Census before, boolean mayLoseLeaders) throws IOException {
        Census after = census(0, 0);
        long leases = after.lostLeases() - before.lostLeases();
        long leaders = after.lostLeaderships() - before.lostLeaderships();
        results.accept(phase + ": registrations and positions lost", leases);
        results.accept(phase + ": leaders lost", leaders);
        add(phase + ": generator's greatest lateness, ms", latenessNanos / 1e6);
        return leases == 0 && (leaders == 0 || mayLoseLeaders);
    }

    /** Waits until the servers have confirmed every instance since the given time, and each election has one leader. */
    private void awaitReady(long sinceNanos) throws IOException, InterruptedException {
        await(
                sinceNanos,
                0,
                census -> census.ready() == size && census.leaders() == fleet.elections,
                "the fleet has only");
        long registered = store.countRegistered();
        if (registered != size) {
            throw new IOException("the instances are registered, but the servers have only " + registered + " keys");
        }
    }

    private Census await(long sinceNanos, int change, Predicate<Census> isDone, String failure)
            throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            Thread.sleep(POLL_MILLIS);
            Census census = census(sinceNanos, change);
            if (isDone.test(census)) {
                return census;
            }
            if (secondsSince(begin) > RECOVERY_MAX.toSeconds()) {
                throw new IOException("after " + RECOVERY_MAX.toSeconds() + " s, " + failure + " " + census);
            }
        }
    }

    private Census census(long sinceNanos, int change) throws IOException {
        Census census = fleet.census(sinceNanos, change);
        latenessNanos = Math.max(latenessNanos, census.latenessNanos());
        return census;
    }

    private void add(String name, double value) {
        results.accept(name, value);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
