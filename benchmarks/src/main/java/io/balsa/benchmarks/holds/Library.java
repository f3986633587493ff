package io.balsa.benchmarks.holds;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.client.Target;
import java.time.Duration;
import java.util.List;

/** The client libraries. */
enum Library {
    BALSA(Protocol.BALSA),
    /** The client and servers of another build of Balsa. */
    OTHER(Protocol.BALSA),
    ETCD(Protocol.ETCD),
    ZOOKEEPER(Protocol.ZOOKEEPER);

    private final Protocol protocol;

    Library(Protocol protocol) {
        this.protocol = protocol;
    }

    /** Returns the target for servers that are given as {@code host:port} with the leader first. The peers use only that one. */
    Target target(List<String> servers, Duration ttl) {
        return new Target(protocol, protocol == Protocol.BALSA ? servers : List.of(servers.getFirst()), null, ttl);
    }
}
