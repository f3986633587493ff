package io.balsa.benchmarks.holds;

import java.time.Duration;
import java.util.List;

/** The client libraries. */
enum Library {
    BALSA,
    /** The client and servers of another build of Balsa. */
    OTHER,
    ETCD,
    ZOOKEEPER;

    /** Connects to servers, which are given as {@code host:port} with the leader first. */
    Recipes connect(List<String> servers, Duration ttl) throws Exception {
        return switch (this) {
            case BALSA, OTHER -> new BalsaRecipes(servers, ttl);
            case ETCD -> new EtcdRecipes(servers.getFirst(), ttl);
            case ZOOKEEPER -> new CuratorRecipes(servers.getFirst(), ttl);
        };
    }
}
