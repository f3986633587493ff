package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.report.Lifecycle;
import io.balsa.benchmarks.report.Results;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Runs the workload {@code lifecycle}, which measures servers whose code has not been compiled yet. An unrecorded round on
 * separate clusters warms up the load generator.
 */
final class Lifecycles {
    static final String NAME = "lifecycle";

    private static final int NODES = 3;

    private final Settings settings;
    private final Duration light;
    private final Results results;
    private final PrintStream out;

    /** @param light the duration of the light load */
    Lifecycles(Settings settings, Duration light, Results results, PrintStream out) {
        this.settings = settings;
        this.light = light;
        this.results = results;
        this.out = out;
    }

    void run(Rounds.Step afterEach) throws IOException, InterruptedException {
        List<MeasuredSystem> systems = settings.systems();
        for (int round = 0; round <= settings.rounds(); round++) {
            for (int i = 0; i < systems.size(); i++) {
                if (settings.outOfTime()) {
                    results.note("time limit reached in round " + round + " of " + NAME);
                    return;
                }
                measure(systems.get((i + round) % systems.size()), round);
                afterEach.run();
            }
        }
    }

    private void measure(MeasuredSystem system, int round) throws InterruptedException {
        out.println((round == 0 ? "warming up the load generator: " : "round " + round + ": ") + system.name());
        try (Cluster cluster = Cluster.start(system.servers(), NODES, Tuning.DEFAULT, settings.work())) {
            LifecycleRun phases = new LifecycleRun(settings, system, cluster);
            if (round == 0) {
                phases.warmUpGenerator();
                return;
            }
            Lifecycle run = phases.run(round, light);
            results.add(run);
            out.printf(
                    Locale.ROOT,
                    "  start %.1f s  light put %.2f ms  burst %,.0f ops/s  after failover %,.0f ops/s%n",
                    run.startSeconds(),
                    run.light().early().putMillis(),
                    run.first().perSecondFrom(0),
                    run.afterFailover().perSecondFrom(0));
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (Exception failure) { // The client libraries declare Exception.
            results.fail(system.name() + " failed in round " + round + " of " + NAME);
            out.println("FAILED: " + system.name() + ": " + failure);
        }
    }
}
