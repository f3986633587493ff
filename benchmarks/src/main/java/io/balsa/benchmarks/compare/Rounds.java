package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.Route;
import io.balsa.benchmarks.load.Acks;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.load.Preload;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.ColdStart;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Run;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Runs the workloads in rounds, on one system at a time and each time on a fresh cluster. The order of the systems
 * rotates between rounds, so that background activity does not always affect the same one.
 */
final class Rounds {
    private static final long PRELOAD_SECONDS_MAX = 1_800;
    private static final int PRELOAD_CLIENTS = 256;

    private final Settings settings;
    private final Results results;
    private final PrintStream out;

    Rounds(Settings settings, Results results, PrintStream out) {
        this.settings = settings;
        this.results = results;
        this.out = out;
    }

    /** Runs all rounds. Calls {@code afterEach} after each system's round, to save the results so far. */
    void run(Step afterEach) throws IOException, InterruptedException {
        List<MeasuredSystem> systems = settings.systems();
        for (int round = 1; round <= settings.rounds(); round++) {
            for (int nodes : settings.nodes()) {
                for (int i = 0; i < systems.size(); i++) {
                    if (settings.outOfTime()) {
                        results.note("time limit reached in round " + round + ": rounds are incomplete");
                        return;
                    }
                    MeasuredSystem system = systems.get((i + round - 1) % systems.size());
                    try {
                        measure(system, round, nodes);
                    } catch (IOException e) {
                        failed(system, round, e);
                    }
                    afterEach.run();
                }
            }
        }
    }

    /**
     * Starts all clusters at once, and runs each workload on them in turn while the others idle. The compared runs are
     * then only seconds apart, so a change in the machine's speed affects all systems alike.
     */
    void runTogether(Step afterEach) throws IOException, InterruptedException {
        for (int nodes : settings.nodes()) {
            List<Started> started = new ArrayList<>();
            try {
                for (MeasuredSystem system : settings.systems()) {
                    started.add(new Started(new OpenDriver(system), start(system, nodes)));
                }
                inTurns(started);
            } catch (IOException e) {
                results.fail("the --together run failed: " + firstLine(e));
                out.println("FAILED: --together: " + e.getMessage());
            } finally {
                for (Started each : started) {
                    each.driver.close();
                    each.cluster.close();
                }
            }
            afterEach.run();
        }
    }

    private record Started(OpenDriver driver, Cluster cluster) {}

    private void inTurns(List<Started> started) throws IOException, InterruptedException {
        Set<Started> settledAlone = new HashSet<>();
        Set<Started> settledConcurrently = new HashSet<>();
        for (Workload workload : settings.workloads()) {
            for (int clients : settings.clientsFor(workload)) {
                // A single caller forms no batches, so its calls run other code, which needs its own warm-up.
                Set<Started> settled = clients == 1 ? settledAlone : settledConcurrently;
                for (int round = 1; round <= settings.rounds(); round++) {
                    if (settings.outOfTime()) {
                        results.note("time limit reached in round " + round + " of " + workload.name() + " with "
                                + clients + " clients: loads are incomplete");
                        return;
                    }
                    for (int i = 0; i < started.size(); i++) {
                        Started next = started.get((i + round - 1) % started.size());
                        Duration settle = settled.contains(next) ? Duration.ZERO : settings.settle();
                        if (one(next.driver, next.cluster, round, workload, clients, 0, settle)) {
                            settled.add(next);
                        }
                    }
                }
            }
        }
    }

    /** An action that may throw {@link IOException}. */
    interface Step {
        void run() throws IOException;
    }

    private void failed(MeasuredSystem system, int round, IOException e) {
        results.fail(system.name() + " failed in round " + round + ": " + firstLine(e));
        out.println("FAILED: " + system.name() + ": " + e.getMessage());
    }

    private static String firstLine(IOException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    /** Starts a cluster and preloads its keys. */
    private Cluster start(MeasuredSystem system, int nodes) throws IOException, InterruptedException {
        Cluster cluster = Cluster.start(system.servers(), nodes, Tuning.DEFAULT, settings.work());
        try {
            preload(system, cluster);
            return cluster;
        } catch (IOException | RuntimeException | InterruptedException e) {
            cluster.close();
            throw e;
        }
    }

    private void measure(MeasuredSystem system, int round, int nodes) throws IOException, InterruptedException {
        out.printf(Locale.ROOT, "round %d: %s, %d nodes%n", round, system.name(), nodes);
        try (Cluster cluster = start(system, nodes)) {
            double coldStart = cluster.coldStart().toNanos() / 1e9;
            out.printf(Locale.ROOT, "  cold start %.2f s%n", coldStart);
            results.add(new ColdStart(system.servers().name(), nodes, coldStart));
            Duration settle = settings.settle();
            for (Workload workload : settings.workloads()) {
                for (int clients : settings.clientsFor(workload)) {
                    boolean ran = one(system, cluster, round, workload, clients, 0, settle);
                    settle = ran ? Duration.ZERO : settle;
                }
                for (double rate : settings.rates()) {
                    int clients = settings.mostClients();
                    boolean ran = one(system, cluster, round, workload, clients, rate, settle);
                    settle = ran ? Duration.ZERO : settle;
                }
            }
        }
    }

    private void preload(MeasuredSystem system, Cluster cluster) throws IOException, InterruptedException {
        Route route = Route.toLeader(cluster.addresses(), cluster.awaitLeader());
        try (Driver driver = system.open(route, new Values(settings.valueBytes()))) {
            Preload.run(driver, Kind.PUT, PRELOAD_CLIENTS, settings.keys(), PRELOAD_SECONDS_MAX);
        }
    }

    /**
     * Runs one workload on a running cluster, and prints and records the result.
     *
     * @param settle additional warm-up time
     * @return false if the run was skipped because it is unsupported or the time limit has passed
     */
    private boolean one(
            MeasuredSystem system,
            Cluster cluster,
            int round,
            Workload workload,
            int clients,
            double rate,
            Duration settle)
            throws IOException, InterruptedException {
        try (OpenDriver driver = new OpenDriver(system)) {
            return one(driver, cluster, round, workload, clients, rate, settle);
        }
    }

    private boolean one(
            OpenDriver open, Cluster cluster, int round, Workload workload, int clients, double rate, Duration settle)
            throws IOException, InterruptedException {
        if (settings.outOfTime()) {
            return false;
        }
        MeasuredSystem system = open.system;
        Duration warmUp = settings.warmUp().plus(settle);
        Load load = new Load(
                workload,
                clients,
                workload.keysOf(settings.keys()),
                warmUp,
                settings.measured(),
                Settings.OPERATION_TIMEOUT);
        int valueBytes = workload.valueBytesOr(settings.valueBytes());
        Probe probe = new Probe(cluster);
        LoadResult result;
        if (system.usesWrk()) {
            if (!workload.name().equals("put") || rate > 0) {
                return false;
            }
            Wrk wrk = new Wrk(
                    system.servers().name(),
                    cluster.addresses().get(cluster.awaitLeader()),
                    load,
                    valueBytes,
                    cluster.directory());
            result = wrk.run(probe);
        } else {
            Route route = Route.toLeader(cluster.addresses(), cluster.awaitLeader());
            Driver driver = open.get(route, load, valueBytes);
            if (driver == null) {
                results.note(system.name() + " does not support the workload " + workload.name());
                return false;
            }
            result = new DriverLoad(driver, load, rate, Acks.IGNORED).run(probe);
        }
        Run run = new Run(
                system.name(),
                round,
                workload.name(),
                clients,
                cluster.addresses().size(),
                workload.keysOf(settings.keys()),
                valueBytes,
                rate,
                result,
                probe.servers(),
                probe.generator(),
                probe.generatorCompilerSeconds());
        results.add(run);
        if (!settle.isZero()) {
            out.printf(Locale.ROOT, "  %s settled for %.1f s%n", system.name(), settle.toMillis() / 1e3);
        }
        print(run);
        return true;
    }

    private void print(Run run) {
        LoadResult result = run.result();
        out.printf(
                Locale.ROOT,
                "  %-10s %4d clients%s %,9.0f ops/s  p50 %.2f  p99 %.2f (raw %.2f)  p99.9 %.1f ms"
                        + "  cpu %.2f s/10k  generator %.2f s/10k (JIT %.2f)"
                        + "  %.0f MiB anonymous  %.0f MiB files"
                        + "  %,.0f B/op%s%s%n",
                run.workload(),
                run.clients(),
                run.offeredPerSecond() > 0 ? String.format(Locale.ROOT, " @%.0f/s", run.offeredPerSecond()) : "",
                result.donePerSecond(),
                result.latencies().p50(),
                result.latencies().p99(),
                result.latencies().rawP99(),
                result.latencies().p999(),
                run.serverCpuPer10k(),
                run.generatorCpuPer10k(),
                run.generatorCompilerCpuPer10k(),
                run.servers().anonymousBytes() / 1024.0 / 1024.0,
                run.servers().fileBytes() / 1024.0 / 1024.0,
                run.writtenBytesPerOperation(),
                result.conflicts() > 0 ? "  conflicts " + result.conflicts() : "",
                result.failures().isEmpty() ? "" : "  FAILURES " + result.failures());
    }
}
