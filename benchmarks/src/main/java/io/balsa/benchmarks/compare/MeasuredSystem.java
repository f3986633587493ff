package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.client.JarClient;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.driver.Route;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Values;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A kind of server, combined with one way of accessing it.
 *
 * @param name the name on the command line and in the tables
 * @param usesWrk whether {@link Wrk} generates the load, and the driver only preloads the keys
 * @param jarClient the client for workloads and failovers, or null for that of {@code driver}
 */
record MeasuredSystem(
        String name,
        ServerKind servers,
        DriverKind driver,
        boolean usesWrk,
        @Nullable JarClient jarClient) {
    MeasuredSystem(String name, ServerKind servers, DriverKind driver) {
        this(name, servers, driver, false, null);
    }

    MeasuredSystem(String name, ServerKind servers, JarClient client) {
        this(name, servers, DriverKind.BALSA_CLIENT, false, client);
    }

    Driver open(Route route, Values values) throws IOException, InterruptedException {
        return jarClient == null ? driver.open(route, values) : driver.open(route, values, jarClient);
    }

    MeasuredSystem withFlushDelay(Duration delay) {
        return new MeasuredSystem(name, SlowDiskServers.unlessZero(servers, delay), driver, usesWrk, jarClient);
    }
}
