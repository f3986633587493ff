package io.balsa.clientsim;

import io.balsa.client.ClientInternals;
import io.balsa.identity.Servers;
import io.balsa.testkit.LocalNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Makes things happen to the network and the servers, one at a time. Runs on the scenario's thread. */
final class Events implements AutoCloseable {
    enum Kind {
        FAULTY_REQUESTS,
        OUTAGE,
        HUNG_SERVER,
        KILLED_SERVER,
        TRANSFER,
        /** For a while, only a server without a leader responds. */
        LEFTOVER,
        /** For a second, only another cluster responds. */
        BRIEF_STRANGER,
        /** Another cluster serves beside the own one, and then during an outage of that. */
        SECOND_CLUSTER,
        /** With a host name: another cluster gets the old addresses. */
        MOVE,
        RESTORE,
        /** After a restore, only the old cluster responds for a while. */
        OLD_CLUSTER_RETURNS
    }

    private final World world;
    private final Network network;
    private final Clusters clusters;
    private final Random random;
    private List<LocalNode> own;
    private String uuid;

    Events(World world, Clusters clusters, Random random) {
        this.world = world;
        this.network = world.network;
        this.clusters = clusters;
        this.random = random;
        this.own = clusters.home;
        this.uuid = Servers.uuid(server());
        clusters.leaseTime.runOn(own);
    }

    /** Returns a server of the cluster that the clients should use. */
    LocalNode server() {
        return own.get(0);
    }

    List<LocalNode> servers() {
        return own;
    }

    boolean hasRestored() {
        return !own.equals(clusters.home);
    }

    private boolean isPossible(Kind kind) {
        return switch (kind) {
            case KILLED_SERVER, TRANSFER, RESTORE -> !hasRestored();
            case OLD_CLUSTER_RETURNS -> hasRestored();
            case MOVE -> network.route == Network.Route.NAME;
            default -> true;
        };
    }

    void runNext() throws Exception {
        // Faulty requests come in six kinds, so they are drawn more often.
        Kind kind = random.nextInt(4) == 0
                ? Kind.FAULTY_REQUESTS
                : any(Stream.of(Kind.values()).filter(this::isPossible).toList());
        long millis = 1_000L + random.nextInt(7_000);
        LocalNode node = any(own);
        world.log(kind + ", with " + node.id + " and " + millis + " ms");
        if (kind != Kind.KILLED_SERVER && kind != Kind.TRANSFER) {
            world.onlyFailoversSinceMillis = Long.MAX_VALUE;
        }
        switch (kind) {
            case FAULTY_REQUESTS -> faultyRequests(millis);
            case OUTAGE -> only(List.of(), millis);
            case HUNG_SERVER -> hang(node, millis);
            case KILLED_SERVER -> kill(node, millis);
            case TRANSFER -> transfer(node);
            case LEFTOVER -> only(List.of(clusters.leftover()), millis);
            case BRIEF_STRANGER -> only(List.of(clusters.stranger()), 1_000);
            case SECOND_CLUSTER -> secondCluster(millis);
            case MOVE -> {
                network.move(clusters.stranger());
                world.time.run(millis);
            }
            case RESTORE -> restore();
            case OLD_CLUSTER_RETURNS -> only(clusters.home, millis);
        }
        world.onlyFailoversSinceMillis = Math.min(world.onlyFailoversSinceMillis, world.time.millis());
        checkCluster();
    }

    void checkCluster() {
        world.check(
                areClientsInOwnCluster(), Property.STAYS_IN_ITS_CLUSTER, "a client uses another cluster than " + uuid);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean areClientsInOwnCluster() {
        return world.clients.stream().map(ClientInternals::clusterUuid).allMatch(uuid::equals);
    }

    private void faultyRequests(long millis) {
        network.fault = any(List.copyOf(EnumSet.complementOf(EnumSet.of(Network.Fault.NONE))));
        world.log("  " + network.fault);
        world.time.run(millis);
        network.fault = Network.Fault.NONE;
    }

    private void only(List<LocalNode> servers, long millis) {
        network.leadTo(servers);
        world.time.run(millis);
        network.leadTo(own);
    }

    private void hang(LocalNode node, long millis) {
        network.hung.add(node);
        world.time.run(millis);
        network.hung.remove(node);
    }

    private void kill(LocalNode node, long millis) throws Exception {
        // No time limit: in this JVM, a killed server keeps its directory until its own shutdown has ended or timed
        // out.
        Future<?> killed = world.start(node::kill);
        while (!killed.isDone()) {
            world.time.tick();
        }
        world.time.run(millis);
        clusters.startMember(node);
        own.forEach(LocalNode::awaitReady);
    }

    void transfer(LocalNode target) {
        world.finish(List.of(world.start(
                () -> Servers.send(target, "POST /v1/cluster/leader", "{\"target\":\"" + target.id + "\"}"))));
    }

    private void secondCluster(long millis) throws Exception {
        LocalNode stranger = clusters.stranger();
        network.leadTo(List.of(stranger, server(), own.get(own.size() - 1)));
        // Counts only from here, because that call can cut off a response of the stranger.
        Set<String> rejected = ConcurrentHashMap.newKeySet();
        network.tap = (request, server) -> {
            if (server.equals(stranger) && !request.header("Raft-Cluster").isEmpty()) {
                rejected.add(request.header("Authorization"));
            }
        };
        world.time.run(millis);
        // Member discovery probes without a token, which is not a further client.
        boolean haveAllMetIt =
                rejected.stream().filter(token -> !token.isEmpty()).count() == world.clients.size();
        world.time.run(2_000);
        // Exempt, by "Another cluster" in the client's guide: a client that has not seen both would follow.
        only(haveAllMetIt ? List.of(stranger) : own, 5_000);
    }

    private void restore() throws Exception {
        own = List.of(clusters.restored());
        uuid = Servers.uuid(server());
        clusters.leaseTime.runOn(own);
        network.leadTo(own);
        world.check(
                world.time.runUntil(this::areClientsInOwnCluster),
                Property.WORKS_AGAIN,
                "a client does not follow the restore");
    }

    @Override
    public void close() {
        if (hasRestored()) {
            server().kill();
        }
    }
}
