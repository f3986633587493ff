package io.balsa.benchmarks.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The servers that a client connects to. Given a single server, it connects to no other. Given several, etcd's client
 * uses them in turn, as its Go client does.
 *
 * @param servers each as {@code host:port}
 * @param authority the CA file for TLS, or null for plain connections
 * @param ttl the TTL of the client's locks and registrations, which is its session timeout in ZooKeeper
 */
public record Target(
        Protocol protocol, List<String> servers, @Nullable Path authority, Duration ttl) {
    /** Reads the result of {@link #arguments}. */
    public static Target parse(List<String> arguments) {
        return new Target(
                Protocol.valueOf(arguments.getFirst()),
                List.of(arguments.get(1).split(",")),
                arguments.get(2).isEmpty() ? null : Path.of(arguments.get(2)),
                Duration.parse(arguments.get(3)));
    }

    /** Returns this target as the arguments of a process. */
    public List<String> arguments() {
        return List.of(protocol.name(), String.join(",", servers), Objects.toString(authority, ""), ttl.toString());
    }

    /** Creates a client as an application would. */
    public Adapter connect() throws Exception {
        return switch (protocol) {
            case BALSA -> new BalsaStore(this);
            case ETCD -> new EtcdStore(this).withLease();
            case ZOOKEEPER -> new ZooKeeperStore(this);
        };
    }

    /**
     * Creates a client that only puts and gets, and whose callbacks must not block.
     *
     * @param deadline the timeout of a call, in a library that has one
     */
    public KeyValues connectForLoad(Duration deadline) throws IOException, InterruptedException {
        return switch (protocol) {
            case BALSA -> new BalsaStore(this, deadline);
            case ETCD -> new EtcdStore(this);
            case ZOOKEEPER -> new ZooKeeperSession(this);
        };
    }

    public boolean hasOneServer() {
        return servers.size() == 1;
    }

    public List<String> urls() {
        return servers.stream()
                .map(server -> (authority == null ? "http://" : "https://") + server)
                .toList();
    }
}
