package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.driver.DriverKind.Route;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Workload;
import io.balsa.cli.load.LoadEngine;
import java.io.IOException;
import java.time.Duration;

/** Puts through a client with ordinary timeouts and no retry loop around it, to count the calls that failovers fail. */
final class PlainCallers implements AutoCloseable {
    private static final int CALLERS = 16;
    private static final long PAUSE_MILLIS = 5;
    /** ZooKeeper's client has no default. */
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;
    /** The default of Balsa's client. The drivers for etcd and ZooKeeper set none. */
    private static final int DEADLINE_MILLIS = 5_000;

    private static final Duration CALL_MAX = Duration.ofMinutes(1);

    private final Ledger ledger;
    private final LoadEngine engine;

    /** Starts the callers, on keys that the {@link Ledger} of {@code otherClients} clients does not use. */
    PlainCallers(MeasuredSystem system, Cluster cluster, Settings settings, int otherClients)
            throws IOException, InterruptedException {
        Route route = Route.throughFailures(cluster.addresses(), SESSION_TIMEOUT_MILLIS, DEADLINE_MILLIS);
        Driver driver = system.open(route, CALLERS, new Values(settings.valueBytes()));
        ledger = new Ledger(new ThrottledDriver(driver, PAUSE_MILLIS), otherClients, CALLERS);
        Load load =
                new Load(Workload.named("put"), CALLERS, settings.keys(), Duration.ZERO, settings.measured(), CALL_MAX);
        engine = new DriverLoad(ledger, load, 0, new AckTimes(CALLERS)).startEngine();
    }

    /** Waits for the calls in flight, and describes the result. */
    String finish() throws InterruptedException {
        engine.stop(CALL_MAX);
        int failed = ledger.unacknowledged();
        return failed + " of " + (failed + ledger.acknowledged().size()) + " calls failed";
    }

    @Override
    public void close() {
        try {
            engine.stop(Duration.ZERO);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        ledger.close();
    }
}
