package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.store.BalsaStoreClient;
import io.balsa.benchmarks.store.EtcdStoreClient;
import io.balsa.benchmarks.store.Session;
import io.balsa.benchmarks.store.StoreClient;
import io.balsa.benchmarks.store.ZooKeeperStoreClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The usual way to elect a leader with each system. */
enum Recipe {
    /** {@code client.lock(name).acquire}. */
    BALSA(DriverKind.BALSA_CLIENT),
    /** The servers' election service, which works like Go's {@code concurrency.Election}. */
    ETCD(DriverKind.JETCD),
    /** Curator's {@code LeaderLatch}. */
    ZOOKEEPER(DriverKind.ZOOKEEPER_ASYNC);

    /** The TTL of leases whose expiry is not being measured. */
    static final Duration LONG_TTL = Duration.ofHours(1);

    private static final Duration WARM_UP_TTL = Duration.ofSeconds(3);

    final DriverKind driver;

    Recipe(DriverKind driver) {
        this.driver = driver;
    }

    /** Opens a client of {@code servers}, which are comma-separated addresses such as {@code 127.0.0.1:2379}. */
    Session open(String servers, Duration ttl) {
        List<String> addresses = List.of(servers.split(",", -1));
        return switch (this) {
            case BALSA -> BalsaStoreClient.session(addresses, ttl);
            case ETCD -> EtcdStoreClient.session(addresses, ttl);
            case ZOOKEEPER -> ZooKeeperStoreClient.session(addresses, ttl);
        };
    }

    /** Leads one election for several renewals, so that class loading does not use up a short TTL afterwards. */
    void warmUp(String servers) throws Exception {
        try (Session session = open(servers, WARM_UP_TTL)) {
            session.campaign("warm-up-" + ProcessHandle.current().pid()).get(Session.TIMEOUT_SECONDS, TimeUnit.SECONDS);
            Thread.sleep(WARM_UP_TTL.toMillis());
        }
    }

    StoreClient.Factory holders() {
        return switch (this) {
            case BALSA -> BalsaStoreClient::application;
            case ETCD -> EtcdStoreClient.at(Address::clientUrl);
            case ZOOKEEPER -> ZooKeeperStoreClient::application;
        };
    }

    /** Returns the TTL that the servers grant: at least 1.5 election timeouts in etcd, 2 to 20 ticks in ZooKeeper. */
    int grantedSeconds(int requested, Tuning tuning) {
        return switch (this) {
            case BALSA -> requested;
            case ETCD -> tuning == Tuning.TIGHT ? requested : Math.max(2, requested);
            case ZOOKEEPER -> tuning == Tuning.TIGHT ? Math.min(4, requested) : Math.clamp(requested, 4, 40);
        };
    }

    static String servers(List<Address> addresses) {
        return addresses.stream().map(Address::clientHostAndPort).collect(Collectors.joining(","));
    }
}
