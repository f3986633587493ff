package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.grpc.LightEtcdDriver;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Values;
import io.balsa.client.BalsaClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** The client libraries and protocols through which the measured systems are accessed. */
public enum DriverKind {
    BALSA_CLIENT {
        @Override
        public Driver open(Route route, int clients, Values values) {
            return balsa(route, values);
        }

        @Override
        public Reader openReader(Route route) {
            return balsa(route, NOTHING);
        }
    },
    BALSA_FOLLOWER {
        @Override
        public Driver open(Route route, int clients, Values values) {
            Address follower = route.all()
                    .get((route.all().indexOf(route.preferred().getFirst()) + 1)
                            % route.all().size());
            return new BalsaDriver(
                    BalsaClient.builder().endpoints(follower.clientUrl()).discovery(false),
                    Duration.ofMillis(route.operationTimeoutMillis()),
                    values);
        }

        @Override
        public Reader openReader(Route route) {
            return balsa(route, NOTHING);
        }
    },
    JETCD {
        @Override
        public Driver open(Route route, int clients, Values values) {
            return new EtcdDriver(urls(route.preferred()), values);
        }

        @Override
        public Reader openReader(Route route) {
            return new EtcdDriver(urls(route.preferred()), NOTHING);
        }
    },
    LIGHT_GRPC {
        @Override
        public Driver open(Route route, int clients, Values values) throws IOException, InterruptedException {
            return light(route, route.preferred().getFirst().client(), values);
        }

        @Override
        public Reader openReader(Route route) throws IOException, InterruptedException {
            return JETCD.openReader(route);
        }
    },
    LIGHT_GRPC_ON_BALSA {
        @Override
        public Driver open(Route route, int clients, Values values) throws IOException, InterruptedException {
            return light(route, BalsaServers.etcdSocket(route.preferred().getFirst()), values);
        }

        @Override
        public Reader openReader(Route route) {
            return new EtcdDriver(
                    route.preferred().stream().map(BalsaServers::etcdUrl).toList(), NOTHING);
        }
    },
    ZOOKEEPER_ASYNC {
        @Override
        public Driver open(Route route, int clients, Values values) throws IOException, InterruptedException {
            return zooKeeper(route, values);
        }

        @Override
        public Reader openReader(Route route) throws IOException, InterruptedException {
            return zooKeeper(route, NOTHING);
        }
    };

    private static final Values NOTHING = new Values(0);

    public abstract Driver open(Route route, int clients, Values values) throws IOException, InterruptedException;

    /** Opens a reader for the keys that a driver of this kind has written. */
    public abstract Reader openReader(Route route) throws IOException, InterruptedException;

    /**
     * The servers that a driver connects to, and its timeouts.
     *
     * @param all the whole cluster
     * @param preferred where to send operations: only the leader if it must handle them all, otherwise every server
     * @param failOver whether servers will fail, so that a client tied to one server must also know the others
     * @param sessionTimeoutMillis the session timeout, for clients that have sessions
     * @param operationTimeoutMillis the operation timeout, for clients that support one
     */
    public record Route(
            List<Address> all,
            List<Address> preferred,
            boolean failOver,
            int sessionTimeoutMillis,
            int operationTimeoutMillis) {
        private static final int SESSION_TIMEOUT_MILLIS = 10_000;
        private static final int OPERATION_TIMEOUT_MILLIS = 10_000;

        public static Route toLeader(List<Address> all, int leader) {
            return new Route(all, List.of(all.get(leader)), false, SESSION_TIMEOUT_MILLIS, OPERATION_TIMEOUT_MILLIS);
        }

        public static Route toAll(List<Address> all) {
            return new Route(all, all, false, SESSION_TIMEOUT_MILLIS, OPERATION_TIMEOUT_MILLIS);
        }

        public static Route throughFailures(List<Address> all, int sessionTimeoutMillis, int operationTimeoutMillis) {
            return new Route(all, all, true, sessionTimeoutMillis, operationTimeoutMillis);
        }
    }

    private static BalsaDriver balsa(Route route, Values values) {
        return new BalsaDriver(
                BalsaClient.builder().endpoints(urls(route.all())),
                Duration.ofMillis(route.operationTimeoutMillis()),
                values);
    }

    private static Driver light(Route route, InetSocketAddress server, Values values)
            throws IOException, InterruptedException {
        if (route.failOver()) {
            throw new IOException("the light gRPC client does not reconnect, so it cannot measure failover");
        }
        return new LightEtcdDriver(server, values);
    }

    private static ZooKeeperDriver zooKeeper(Route route, Values values) throws IOException, InterruptedException {
        List<String> servers =
                route.preferred().stream().map(Address::clientHostAndPort).toList();
        List<String> connect = route.failOver()
                ? servers.stream().map(server -> String.join(",", servers)).toList()
                : servers;
        return new ZooKeeperDriver(connect, route.sessionTimeoutMillis(), values);
    }

    private static List<String> urls(List<Address> servers) {
        return servers.stream().map(Address::clientUrl).toList();
    }
}
