package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.driver.DriverKind;
import org.jspecify.annotations.Nullable;

/**
 * A kind of server, combined with one way of accessing it.
 *
 * @param name the name on the command line and in the tables
 * @param tool an external load generator to use instead of the driver, or null
 */
record MeasuredSystem(
        String name,
        ServerKind servers,
        DriverKind driver,
        @Nullable Tool tool) {
    /**
     * Returns whether the system is measured only with {@code --fail-over}. A throughput comparison would be unfair:
     * Redis does not flush writes, Kafka's controllers are not meant as a key-value store, and MongoDB's driver needs a
     * thread per call.
     */
    boolean failOverOnly() {
        return switch (driver) {
            case JEDIS, KAFKA_ADMIN, MONGODB_SYNC -> true;
            case BALSA_CLIENT,
                    BALSA_CLIENT_TLS,
                    BALSA_FOLLOWER,
                    BALSA_HTTP,
                    JETCD,
                    JETCD_ON_BALSA,
                    JETCD_TLS,
                    LIGHT_GRPC,
                    LIGHT_GRPC_ON_BALSA,
                    ETCD_HTTP,
                    LETTUCE,
                    ZOOKEEPER_ASYNC -> false;
        };
    }

    /** Load generators written in C, which send requests directly to the leader. */
    enum Tool {
        WRK("wrk", "wrk"),
        /** wrk with few connections and many requests in flight on each. */
        WRK_PIPELINED("wrk", "wrk"),
        /** h2load with few connections and many streams on each, as gRPC is normally used. */
        H2LOAD("h2load", "nghttp2-client"),
        /** h2load with one connection per request in flight, like {@link #WRK}. */
        H2LOAD_APART("h2load", "nghttp2-client");

        final String command;
        final String debianPackage;

        Tool(String command, String debianPackage) {
            this.command = command;
            this.debianPackage = debianPackage;
        }
    }
}
