package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.driver.DriverKind;
import java.time.Duration;

/**
 * A kind of server, combined with one way of accessing it.
 *
 * @param name the name on the command line and in the tables
 * @param usesWrk whether {@link Wrk} generates the load, and the driver only preloads the keys
 */
record MeasuredSystem(String name, ServerKind servers, DriverKind driver, boolean usesWrk) {
    MeasuredSystem(String name, ServerKind servers, DriverKind driver) {
        this(name, servers, driver, false);
    }

    MeasuredSystem withFlushDelay(Duration delay) {
        return delay.isZero() ? this : new MeasuredSystem(name, new SlowDiskServers(servers, delay), driver, usesWrk);
    }

    /**
     * Returns whether the system is measured only with {@code --fail-over}. A throughput comparison would be unfair:
     * Redis does not flush writes, Kafka's controllers are not meant as a key-value store, and MongoDB's driver needs a
     * thread per call.
     */
    boolean failOverOnly() {
        return switch (driver) {
            case JEDIS, KAFKA_ADMIN, MONGODB_SYNC -> true;
            case BALSA_CLIENT, BALSA_FOLLOWER, JETCD, LIGHT_GRPC, LIGHT_GRPC_ON_BALSA, LETTUCE, ZOOKEEPER_ASYNC ->
                false;
        };
    }
}
