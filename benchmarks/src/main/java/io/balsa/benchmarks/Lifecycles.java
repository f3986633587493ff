package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.Lifecycle;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.store.BalsaStoreClient;
import io.balsa.benchmarks.store.EtcdStoreClient;
import io.balsa.benchmarks.store.StoreClient;
import io.balsa.benchmarks.store.ZooKeeperStoreClient;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Runs the lifecycle workloads, which measure servers whose code has not been compiled yet. An unrecorded round on
 * separate clusters warms up the load generator.
 */
final class Lifecycles {
    /** The load during the bursts of each lifecycle workload. */
    static final Map<String, Workload> BURSTS =
            Map.of("lifecycle", Workload.named("mix"), "lifecycle-kubernetes", Workload.named("kubernetes"));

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

    void run(String workload, Rounds.Step afterEach) throws IOException, InterruptedException {
        List<MeasuredSystem> systems = settings.systems();
        for (int round = 0; round <= settings.rounds(); round++) {
            for (int i = 0; i < systems.size(); i++) {
                if (settings.outOfTime()) {
                    results.note("time limit reached in round " + round + " of " + workload);
                    return;
                }
                measure(systems.get((i + round) % systems.size()), workload, round);
                afterEach.run();
            }
        }
    }

    private void measure(MeasuredSystem system, String workload, int round) throws InterruptedException {
        out.println((round == 0 ? "warming up the load generator: " : "round " + round + ": ") + system.name());
        try (Cluster cluster = Cluster.start(system.servers(), NODES, Tuning.DEFAULT, settings.work())) {
            LifecycleRun phases =
                    new LifecycleRun(settings, system, cluster, Objects.requireNonNull(BURSTS.get(workload)));
            if (round == 0) {
                phases.warmUpGenerator(lightClients(system));
                return;
            }
            Lifecycle run = phases.run(workload, round, lightClients(system), light);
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
            results.fail(system.name() + " failed in round " + round + " of " + workload);
            out.println("FAILED: " + system.name() + ": " + failure);
        }
    }

    static StoreClient.Factory lightClients(MeasuredSystem system) throws IOException {
        return switch (system.driver()) {
            case BALSA_CLIENT -> BalsaStoreClient::application;
            case JETCD, LIGHT_GRPC -> EtcdStoreClient.at(Address::clientUrl);
            case LIGHT_GRPC_ON_BALSA -> EtcdStoreClient.at(BalsaServers::etcdUrl);
            case ZOOKEEPER_ASYNC -> ZooKeeperStoreClient::application;
            default -> throw new IOException("its client does not support this measurement");
        };
    }
}
