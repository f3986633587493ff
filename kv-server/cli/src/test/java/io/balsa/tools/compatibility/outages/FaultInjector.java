package io.balsa.tools.compatibility.outages;

import io.balsa.client.BalsaClient;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Injects at most one {@link Fault} at a time into a cluster, and into the proxies in front of it. */
final class FaultInjector implements AutoCloseable {
    final ProcessCluster cluster;

    private final List<Proxies> proxies = new CopyOnWriteArrayList<>();
    private volatile Fault fault = Fault.HEALTHY;

    /** The server that was the leader when the fault began. */
    private volatile @Nullable ServerProcess victim;

    /** Configures the cluster without starting it. */
    FaultInjector(Build build, Path work, String timeouts) throws IOException {
        cluster = build.cluster(work).options(timeouts).build();
    }

    /** Returns a new set of proxies, which is closed with the servers. */
    Proxies newProxies() throws IOException {
        Proxies created = new Proxies(this);
        proxies.add(created);
        return created;
    }

    /** Waits for a leader that is not paused, and returns a client that is directly connected to it. */
    BalsaClient operator() {
        return BalsaClient.builder()
                .endpoints(awaitLeader().http().toString())
                .deadline(Duration.ofMinutes(1))
                .build();
    }

    private ServerProcess awaitLeader() {
        return cluster.awaitLeader(cluster.servers().stream()
                .filter(server -> !has(Fault.HUNG, server))
                .toList());
    }

    boolean has(Fault expected, ServerProcess server) {
        return fault == expected && server.equals(victim);
    }

    void begin(Fault next) {
        ServerProcess leader = awaitLeader();
        victim = leader;
        fault = next;
        switch (next) {
            case HUNG -> leader.pause();
            case KILLED -> kill(List.of(leader));
            case NO_QUORUM -> kill(cluster.othersThan(leader));
            case DOWN -> kill(cluster.servers());
            case HEALTHY, SLOW, CUT -> {}
        }
    }

    private void kill(List<ServerProcess> servers) {
        cluster.kill(servers);
        for (ServerProcess server : servers) {
            proxies.forEach(each -> each.closeConnections(server));
        }
    }

    /** Ends the fault, and returns as soon as there is a leader. Start all servers before the next fault. */
    void end() throws IOException {
        if (fault == Fault.HUNG) {
            Objects.requireNonNull(victim).resume();
        }
        // Only one follower returns at first, so that the former leader wins and commits the requests in its log.
        cluster.launch(cluster.servers().stream()
                .filter(server -> !server.isAlive())
                .limit(fault == Fault.NO_QUORUM ? 1 : Long.MAX_VALUE)
                .toList());
        awaitLeader();
        fault = Fault.HEALTHY;
    }

    @Override
    public void close() throws IOException {
        proxies.forEach(Proxies::close);
        cluster.close();
    }
}
