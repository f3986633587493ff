package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.driver.Route;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.ThreadedDriver;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Workload;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a system's client open between the rounds of one load, as an application would. A new client takes rare paths,
 * such as connecting, and the JVM then compiles the usual paths again during the measurement.
 */
final class OpenDriver implements AutoCloseable {
    private record Use(Route route, Workload workload, int clients, int valueBytes) {}

    final MeasuredSystem system;
    private @Nullable Use use;
    private @Nullable Driver driver;

    OpenDriver(MeasuredSystem system) {
        this.system = system;
    }

    /**
     * Returns a driver that is prepared for the load, or null if the system does not support it. The previous driver
     * is reused unless the load or the route has changed.
     */
    @Nullable
    Driver get(Route route, Load load, int valueBytes) throws IOException, InterruptedException {
        Workload workload = load.workload();
        int clients = load.clients();
        Use next = new Use(route, workload, clients, valueBytes);
        if (driver == null || !next.equals(use)) {
            close();
            Driver opened = system.open(route, new Values(valueBytes));
            driver = workload.usesThreads() ? new ThreadedDriver(opened, clients) : opened;
            if (!workload.kinds().stream().allMatch(opened::supports)) {
                close();
                return null;
            }
            driver.prepare(load);
            use = next;
        }
        return driver;
    }

    @Override
    public void close() {
        if (driver != null) {
            driver.close();
            driver = null;
        }
    }
}
