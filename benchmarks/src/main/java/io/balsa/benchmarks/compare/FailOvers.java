package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.Reader;
import io.balsa.benchmarks.driver.Route;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.Outage;
import io.balsa.benchmarks.report.Results;
import io.balsa.cli.load.LoadEngine;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Measures failovers: injects a fault into the leader under a light load of puts, and records the longest time without
 * an acknowledged write. Clients abandon an operation after half a second and continue through any server. Once the
 * cluster has recovered, all acknowledged writes are read back, and missing ones are counted as lost.
 */
final class FailOvers {
    /** The fault injected into the leader. */
    enum Fault {
        /** SIGKILL: its connections close immediately. */
        KILL,
        /** SIGSTOP: it stops responding, but its connections stay open. */
        STOP,
        /** A leadership transfer, as before a planned restart. */
        TRANSFER
    }

    private static final int MEMBERS = 3;
    private static final int CLIENTS = 12;
    private static final long PAUSE_MILLIS = 5;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(500);
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SESSION_TIMEOUT_TIGHT = Duration.ofMillis(500);
    private static final long STEADY_MILLIS = 1_500;
    private static final long WATCH_MILLIS = 3_000;
    private static final long HEALED_MILLIS = 1_000;
    private static final long OUTAGE_MAX_MILLIS = 60_000;
    private static final long POLL_MILLIS = 20;

    private final Settings settings;
    private final Results results;
    private final PrintStream out;

    FailOvers(Settings settings, Results results, PrintStream out) {
        this.settings = settings;
        this.results = results;
        this.out = out;
    }

    /** Measures {@code times} failovers. Throws {@link IOException} if the cluster does not recover from one. */
    void run(MeasuredSystem system, Tuning tuning, Fault fault, int times) throws IOException, InterruptedException {
        String setting = tuning.name().toLowerCase(Locale.ROOT);
        String faultName = fault.name().toLowerCase(Locale.ROOT);
        if (fault == Fault.TRANSFER && !system.servers().canTransfer()) {
            results.note("SKIPPED: " + system.name() + " does not support leadership transfer");
            return;
        }
        out.printf(Locale.ROOT, "fail-over: %s, timeouts %s, %s%n", system.name(), setting, faultName);
        Duration session = tuning == Tuning.TIGHT ? SESSION_TIMEOUT_TIGHT : SESSION_TIMEOUT;
        try (Cluster cluster = Cluster.start(system.servers(), MEMBERS, tuning, settings.work())) {
            awaitServing(cluster);
            Route route = Route.throughFailures(cluster.addresses(), session, ATTEMPT_TIMEOUT);
            Values values =
                    new Values(Math.max(settings.valueBytes(), roundName(times).length()));
            Driver driver = new ThrottledDriver(system.open(route, values), PAUSE_MILLIS);
            try (Ledger ledger = new Ledger(driver, CLIENTS)) {
                for (int attempt = 1; attempt <= times && !settings.outOfTime(); attempt++) {
                    values.beginWith(roundName(attempt));
                    ledger.clear();
                    Gap gap = breakUnderLoad(system, fault, cluster, ledger);
                    awaitServing(cluster);
                    List<Long> acknowledged = ledger.acknowledged();
                    int lost;
                    try (Reader reader = system.driver().openReader(route)) {
                        lost = Ledger.lost(acknowledged, reader, roundName(attempt));
                    }
                    results.add(new Outage(
                            system.name(),
                            setting,
                            faultName,
                            attempt,
                            gap.millis(),
                            gap.slowestClientMillis(),
                            acknowledged.size(),
                            lost));
                    out.printf(
                            Locale.ROOT,
                            "  %2d: %.0f ms (slowest client %.0f ms), lost %d of %d writes%n",
                            attempt,
                            gap.millis(),
                            gap.slowestClientMillis(),
                            lost,
                            acknowledged.size());
                }
            }
        }
    }

    /** Returns the prefix of this round's values. It identifies the round, because all rounds use the same keys. */
    private static String roundName(int attempt) {
        return String.format(Locale.ROOT, "round-%04d-", attempt);
    }

    private record Gap(double millis, double slowestClientMillis) {}

    /** Measures one failover. The load continues after the repair, because a resumed leader may still accept writes. */
    private Gap breakUnderLoad(MeasuredSystem system, Fault fault, Cluster cluster, Ledger ledger)
            throws IOException, InterruptedException {
        AckTimes acks = new AckTimes(CLIENTS);
        LoadEngine engine = new DriverLoad(ledger, load(), 0, acks).startEngine();
        try {
            awaitSteady(acks);
            Gap gap = breakOnce(system, fault, cluster, acks);
            Thread.sleep(HEALED_MILLIS);
            return gap;
        } finally {
            engine.stop(DriverLoad.DRAIN);
        }
    }

    private Load load() {
        return new Load(
                Workload.named("put"), CLIENTS, settings.keys(), Duration.ZERO, settings.measured(), ATTEMPT_TIMEOUT);
    }

    private static Gap breakOnce(MeasuredSystem system, Fault fault, Cluster cluster, AckTimes acks)
            throws IOException, InterruptedException {
        int leader = cluster.awaitLeader();
        long broken = System.nanoTime();
        injectFault(fault, cluster, leader);
        try {
            awaitRecovery(system, acks, broken);
            long recovered = System.nanoTime();
            return new Gap(acks.longestGapMillis(broken, recovered), acks.slowestClientGapMillis(broken, recovered));
        } finally {
            heal(fault, cluster, leader);
        }
    }

    private static void injectFault(Fault fault, Cluster cluster, int leader) throws IOException, InterruptedException {
        switch (fault) {
            case KILL -> cluster.kill(leader);
            case STOP -> cluster.pause(leader);
            case TRANSFER -> cluster.transfer(leader);
        }
    }

    private static void heal(Fault fault, Cluster cluster, int leader) throws IOException, InterruptedException {
        switch (fault) {
            case KILL -> cluster.restart(leader);
            case STOP -> cluster.resume(leader);
            case TRANSFER -> {}
        }
    }

    /** Waits until writes have been acknowledged for a while without a gap. */
    private static void awaitSteady(AckTimes acks) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        long steadySince = begin;
        while ((System.nanoTime() - steadySince) / 1_000_000 < STEADY_MILLIS) {
            if (acks.millisSinceLast() > ATTEMPT_TIMEOUT.toMillis()) {
                steadySince = System.nanoTime();
            }
            if ((System.nanoTime() - begin) / 1_000_000 > OUTAGE_MAX_MILLIS) {
                throw new IOException("no steady acknowledgements for " + OUTAGE_MAX_MILLIS + " ms");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Waits until the observation period has passed and writes are acknowledged steadily again. */
    private static void awaitRecovery(MeasuredSystem system, AckTimes acks, long brokenNanos)
            throws IOException, InterruptedException {
        long steadySince = brokenNanos;
        while (true) {
            long now = System.nanoTime();
            if (acks.millisSinceLast() > ATTEMPT_TIMEOUT.toMillis()) {
                steadySince = now;
            }
            long passed = (now - brokenNanos) / 1_000_000;
            if (passed > WATCH_MILLIS && (now - steadySince) / 1_000_000 > STEADY_MILLIS) {
                return;
            }
            if (passed > OUTAGE_MAX_MILLIS) {
                throw new IOException(system.name() + " did not recover in " + OUTAGE_MAX_MILLIS + " ms");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Waits until all members are healthy. */
    private static void awaitServing(Cluster cluster) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (int member = 0; member < MEMBERS; member++) {
            while (!cluster.serves(member)) {
                if ((System.nanoTime() - begin) / 1_000_000 > OUTAGE_MAX_MILLIS) {
                    throw new IOException("a member did not become healthy within " + OUTAGE_MAX_MILLIS + " ms");
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }
}
