package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.client.JarClient;
import io.balsa.benchmarks.client.KeyValues;
import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.client.Retry;
import io.balsa.benchmarks.client.Target;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.grpc.LightEtcdDriver;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Values;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The client libraries and protocols through which the measured systems are accessed. */
public enum DriverKind {
    BALSA_CLIENT(Protocol.BALSA),
    /** Balsa's client, connected only to a follower. */
    BALSA_FOLLOWER(Protocol.BALSA),
    JETCD(Protocol.ETCD),
    LIGHT_GRPC(Protocol.ETCD),
    LIGHT_GRPC_ON_BALSA(Protocol.ETCD),
    ZOOKEEPER(Protocol.ZOOKEEPER);

    /** The node whose children are the keys in ZooKeeper. */
    private static final String DIRECTORY = "bench";

    public final Protocol protocol;

    DriverKind(Protocol protocol) {
        this.protocol = protocol;
    }

    /** Returns what the Java client of this kind's protocol needs to connect to these servers. */
    public Target target(List<Address> servers, Duration ttl) {
        List<String> addresses = servers.stream()
                .map(this == LIGHT_GRPC_ON_BALSA ? Address::electionHostAndPort : Address::clientHostAndPort)
                .toList();
        return new Target(protocol, addresses, null, ttl);
    }

    public Driver open(Route route, Values values) throws IOException, InterruptedException {
        if (this != LIGHT_GRPC && this != LIGHT_GRPC_ON_BALSA) {
            return openAdapters(route, values);
        }
        if (route.preferred().size() > 1) {
            throw new IOException("the light gRPC client does not reconnect, so it cannot measure failover");
        }
        Address leader = route.preferred().getFirst();
        return new LightEtcdDriver(this == LIGHT_GRPC ? leader.client() : BalsaServers.etcdSocket(leader), values);
    }

    /** Opens a driver with the client in another jar of Balsa. */
    public Driver open(Route route, Values values, JarClient jar) throws IOException {
        return new AdapterDriver(List.of(jar.connectForLoad(target(route), route.deadline())), "", values);
    }

    /** Opens a reader for the keys that a driver of this kind has written. */
    public Reader openReader(Route route) throws IOException, InterruptedException {
        return (this == BALSA_FOLLOWER ? BALSA_CLIENT : this).openAdapters(route, new Values(0));
    }

    private Target target(Route route) {
        List<Address> servers = switch (this) {
            case BALSA_CLIENT -> route.all();
            case BALSA_FOLLOWER -> List.of(route.follower());
            case JETCD, LIGHT_GRPC, LIGHT_GRPC_ON_BALSA, ZOOKEEPER -> route.preferred();
        };
        return target(servers, route.sessionTimeout());
    }

    /** Opens one client. A session of ZooKeeper uses one server at a time, so there is one for each preferred server. */
    private AdapterDriver openAdapters(Route route, Values values) throws IOException, InterruptedException {
        if (this != ZOOKEEPER) {
            return new AdapterDriver(List.of(target(route).connectForLoad(route.deadline())), "", values);
        }
        List<KeyValues> sessions = new ArrayList<>();
        try {
            while (sessions.size() < route.preferred().size()) {
                sessions.add(target(route).connectForLoad(route.deadline()));
            }
            Retry.createDirectory(sessions.getFirst(), DIRECTORY);
            return new AdapterDriver(sessions, DIRECTORY + "/", values);
        } catch (Exception failure) { // The client libraries declare Exception.
            sessions.forEach(KeyValues::close);
            if (failure instanceof InterruptedException interrupted) {
                throw interrupted;
            }
            throw new IOException(failure.getMessage(), failure);
        }
    }
}
