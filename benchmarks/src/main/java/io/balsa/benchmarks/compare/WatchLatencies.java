package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.client.Store.Recipe;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.ServerMetrics;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Spread;
import io.balsa.benchmarks.report.WatchLatency;
import io.balsa.benchmarks.watch.WatchTrial;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Keeps a cluster of each system running, and times their watches and handoffs in rotating order. */
final class WatchLatencies {
    private static final int NODES = 3;

    private interface Measurement {
        List<Double> millis(WatchTrial trial) throws Exception;
    }

    private final Settings settings;
    private final Results results;
    private final PrintStream out;
    private final List<WatchTrial> trials = new ArrayList<>();

    WatchLatencies(Settings settings, Results results, PrintStream out) {
        this.settings = settings;
        this.results = results;
        this.out = out;
    }

    void run(List<Integer> watcherCounts) throws Exception {
        List<Cluster> clusters = new ArrayList<>();
        try {
            for (MeasuredSystem system : settings.systems()) {
                Cluster cluster = Cluster.start(system.servers(), NODES, Tuning.DEFAULT, settings.work());
                clusters.add(cluster);
                trials.add(warmUp(system, cluster));
            }
            Address first = clusters.getFirst().addresses().getFirst();
            ServerMetrics before = ServerMetrics.scrape(first);
            for (int watchers : watcherCounts) {
                String who = watchers == 1 ? "one watcher" : "last of " + watchers + " watchers";
                measure("Put to event at the leader, " + who, trial -> trial.events(true, watchers));
                measure("Put to event at a follower, " + who, trial -> trial.events(false, watchers));
            }
            measure("Lock handoff", trial -> trial.handoffs(Recipe.LOCK));
            measure("Semaphore handoff", trial -> trial.handoffs(Recipe.SEMAPHORE));
            noteFlushTime(before, ServerMetrics.scrape(first));
        } finally {
            for (Cluster cluster : clusters) {
                cluster.close();
            }
        }
    }

    /** Warms up without any flush delay, which would allow too few calls for JIT compilation. */
    private WatchTrial warmUp(MeasuredSystem system, Cluster cluster) throws Exception {
        cluster.awaitAllServing();
        WatchTrial trial = new WatchTrial(cluster, system.servers(), system.driver());
        if (system.servers() instanceof SlowDiskServers) {
            cluster.addresses().forEach(server -> SlowDiskServers.disk(server).heal());
        }
        trial.warmUp(settings.warmUp().plus(settings.settle()));
        if (system.servers() instanceof SlowDiskServers slow) {
            cluster.addresses().forEach(server -> SlowDiskServers.disk(server).delay(slow.delay()));
        }
        return trial;
    }

    private void measure(String name, Measurement measurement) throws Exception {
        for (int round = 0; round < settings.rounds(); round++) {
            for (int i = 0; i < trials.size(); i++) {
                int next = (i + round) % trials.size();
                String system = settings.systems().get(next).name();
                List<Double> millis = measurement.millis(trials.get(next));
                results.add(new WatchLatency(system, name, millis));
                out.printf("  %s, %s: %s ms%n", name, system, Markdown.spread(Spread.of(millis)));
            }
        }
    }

    private void noteFlushTime(ServerMetrics before, ServerMetrics after) {
        String sum = "balsa_log_commit_seconds_sum";
        String count = "balsa_log_commit_seconds_count";
        double millis = 1e3 * (after.value(sum) - before.value(sum)) / (after.value(count) - before.value(count));
        if (!Double.isNaN(millis)) {
            results.note("While watches were timed, a flush took " + Markdown.number(millis) + " ms on average.");
        }
    }
}
