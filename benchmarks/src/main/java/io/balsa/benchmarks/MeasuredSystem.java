package io.balsa.benchmarks;

import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.driver.DriverKind;
import org.jspecify.annotations.Nullable;

/**
 * Servers, and one way to speak to them.
 *
 * @param name as on the command line and in every table
 * @param tool a load generator of another make that takes the driver's place; null: the one of this harness
 */
record MeasuredSystem(
        String name,
        ServerKind servers,
        DriverKind driver,
        @Nullable Tool tool) {
    /**
     * Whether it is measured with {@code --fail-over} alone. As a store of keys, Redis would be compared without its disk,
     * Kafka's controllers with what they are not for, and MongoDB through a driver whose calls need a thread each.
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
                    ETCD_HTTP,
                    LETTUCE,
                    ZOOKEEPER_ASYNC -> false;
        };
    }

    /** Load generators written in C, for raw puts at the leader. */
    enum Tool {
        WRK("wrk", "wrk"),
        /** wrk with few connections and many requests under way on each. */
        WRK_PIPELINED("wrk", "wrk"),
        /** With few connections and many streams on each, as gRPC is meant to be spoken. */
        H2LOAD("h2load", "nghttp2-client"),
        /** With a connection for each request under way, as {@link #WRK} has. */
        H2LOAD_APART("h2load", "nghttp2-client");

        final String command;
        final String debianPackage;

        Tool(String command, String debianPackage) {
            this.command = command;
            this.debianPackage = debianPackage;
        }
    }
}
