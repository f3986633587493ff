package io.balsa.benchmarks.operations;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Target;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Certificates;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A measured system: its servers, its client and its command line.
 *
 * @param clientJar the jar whose classes replace this build's client, if any
 * @param tls null for plain connections
 */
record Contender(
        ServerKind servers,
        Protocol protocol,
        @Nullable Path clientJar,
        String command,
        @Nullable Certificates tls) {
    String name() {
        return servers.name();
    }

    /** Returns what its clients connect to. The peers' clients get only the leader, which saves them the forwarding. */
    Target target(Cluster cluster) throws IOException {
        Address leader = cluster.addresses().get(cluster.awaitLeader());
        List<String> addresses = switch (protocol) {
            case BALSA ->
                cluster.addresses().stream().map(Address::clientHostAndPort).toList();
            case ETCD -> List.of(tls == null ? leader.clientHostAndPort() : EtcdServers.tlsHostAndPort(leader));
            case ZOOKEEPER -> List.of(leader.clientHostAndPort());
        };
        return new Target(protocol, addresses, tls == null ? null : tls.authority(), Store.TTL);
    }
}
