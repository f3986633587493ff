package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The usual way to elect a leader with each system. */
enum Recipe {
    /** {@code client.lock(name).acquire}. */
    BALSA {
        @Override
        Session open(List<String> servers, Duration ttl) {
            BalsaClient client = BalsaClient.builder()
                    .endpoints(
                            servers.stream().map(server -> "http://" + server).toList())
                    .build();
            return new BalsaSession(client, ttl);
        }
    },
    /** The servers' election service, which works like Go's {@code concurrency.Election}. */
    ETCD {
        @Override
        Session open(List<String> servers, Duration ttl) {
            return new EtcdSession(servers, ttl);
        }
    },
    /** Curator's {@code LeaderLatch}. */
    ZOOKEEPER {
        @Override
        Session open(List<String> servers, Duration ttl) {
            return new ZooKeeperSession(servers, ttl);
        }
    };

    /** Opens a client of {@code servers}, which are addresses such as {@code 127.0.0.1:2379}. */
    abstract Session open(List<String> servers, Duration ttl);

    static String servers(List<Address> addresses) {
        return addresses.stream().map(Address::clientHostAndPort).collect(Collectors.joining(","));
    }
}
