package io.balsa.benchmarks.report;

import io.balsa.benchmarks.cluster.ZooKeeperServers;

/** Translates the systems' command-line names for readers. */
final class SystemNames {
    private SystemNames() {}

    static String of(String system) {
        if (system.startsWith(ZooKeeperServers.WITH_FLUSH_DELAY)) {
            return "ZooKeeper, delay " + system.substring(ZooKeeperServers.WITH_FLUSH_DELAY.length());
        }
        return switch (system) {
            case "balsa" -> "Balsa";
            case "balsa-history" -> "Balsa, history";
            case "balsa-etcd-light" -> "Balsa, gRPC";
            case "etcd-light" -> "etcd, gRPC";
            case "balsa-wrk" -> "Balsa, HTTP";
            case "etcd-wrk" -> "etcd, HTTP";
            case "zookeeper" -> "ZooKeeper";
            default -> system;
        };
    }
}
