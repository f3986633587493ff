package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.identity.Servers;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.Wait;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * An outage that is shorter or longer than the TTL of {@link InstanceWorkload}, with the checks of what that workload keeps.
 * Runs on the scenario's thread.
 */
final class Outages {
    private static final long TTL_MILLIS = InstanceWorkload.TTL.toMillis();

    private enum Kind {
        SLOW_LEADER,
        /** The leader stops responding, and another server takes over. */
        HUNG_LEADER,
        /** The leader stops responding to the clients, but remains the leader. */
        CUT_LINK,
        NO_QUORUM,
        ALL_DOWN,
        /** The clients reach no server, while the cluster expires their leases. */
        PARTITION
    }

    private final World world;
    private final Network network;
    private final Events events;
    private final Clusters clusters;
    private final LeaseTime leaseTime;
    private final InstanceWorkload instances;
    private final Random random;

    Outages(World world, Events events, Clusters clusters, InstanceWorkload instances, Random random) {
        this.world = world;
        this.network = world.network;
        this.events = events;
        this.clusters = clusters;
        this.leaseTime = clusters.leaseTime;
        this.instances = instances;
        this.random = random;
    }

    void runNext() throws Exception {
        // A restored cluster has one server.
        List<Kind> kinds = events.hasRestored()
                ? List.of(Kind.SLOW_LEADER, Kind.ALL_DOWN, Kind.PARTITION)
                : List.of(Kind.values());
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        long millis =
                random.nextInt(3) == 0 ? 1_000L + random.nextInt(3_000) : TTL_MILLIS + 2_000 + random.nextInt(6_000);
        try (BalsaClient operator = Clusters.operator(events.server())) {
            if (!instances.settle(operator)) {
                return;
            }
            List<Long> entries = instances.queueEntries(operator);
            List<Long> before = entriesToKeep(entries.subList(1, entries.size()), operator);
            world.log(kind + " for " + millis + " ms");
            world.onlyFailoversSinceMillis = Long.MAX_VALUE;
            run(kind, millis, operator);
            world.log("  has ended");
            world.onlyFailoversSinceMillis = world.time.millis();
            if (keepsLeases(kind)) {
                world.time.run(TTL_MILLIS); // Every lease that is no longer renewed expires.
                List<Long> after = entriesToKeep(instances.queueEntries(operator), operator);
                world.check(after.containsAll(before), Property.OUTAGE_LOSES_NO_ENTRY, before + " became " + after);
            }
            instances.settle(operator);
        }
    }

    /** Returns the leases of the queue entries, followed by the revisions at which the registrations were created. */
    private List<Long> entriesToKeep(List<Long> queue, BalsaClient operator) {
        return Stream.concat(queue.stream(), instances.keys(operator).stream().map(KeyValue::createRevision))
                .toList();
    }

    private boolean keepsLeases(Kind kind) {
        return switch (kind) {
            case SLOW_LEADER, NO_QUORUM, ALL_DOWN -> true;
            // A proxy that picks servers at random can send every renewal to the one that does not respond.
            case HUNG_LEADER, CUT_LINK -> network.route == Network.Route.DIRECT || network.route == Network.Route.NAME;
            case PARTITION -> false;
        };
    }

    private void run(Kind kind, long millis, BalsaClient operator) throws Exception {
        Wait.until("a leader", () -> leaseTime.leader().isPresent());
        LocalNode leader = leaseTime.leader().orElse(events.server());
        List<LocalNode> followers =
                events.servers().stream().filter(node -> !node.equals(leader)).toList();
        switch (kind) {
            case SLOW_LEADER -> {
                network.slow = leader;
                world.time.run(millis);
                network.slow = null;
            }
            case HUNG_LEADER, CUT_LINK -> {
                network.hung.add(leader);
                if (kind == Kind.HUNG_LEADER) {
                    events.transfer(followers.get(0));
                }
                world.time.run(millis);
                network.hung.remove(leader);
            }
            case NO_QUORUM -> withoutQuorum(leader, followers, millis);
            case ALL_DOWN -> {
                leaseTime.runOn(List.of());
                network.leadTo(List.of());
                world.time.run(millis);
                checkNoHolder(millis);
            }
            case PARTITION -> partition(millis, operator);
        }
        leaseTime.runOn(events.servers());
        if (kind == Kind.ALL_DOWN || kind == Kind.PARTITION) {
            network.leadTo(events.servers());
        }
    }

    /** The leader accepts writes in the first half, and has stepped down in the second. */
    private void withoutQuorum(LocalNode leader, List<LocalNode> followers, long millis) throws Exception {
        leaseTime.runOn(List.of());
        followers.forEach(LocalNode::kill);
        world.time.areServersStalled = true;
        world.time.run(millis / 2);
        Wait.until(
                "the leader steps down",
                () -> Servers.send(leader, "GET /v1/status", "").responseBody().contains("\"leader\":null"));
        world.time.run(millis / 2);
        world.time.areServersStalled = false;
        checkNoHolder(millis);
        for (LocalNode follower : followers) {
            clusters.startMember(follower);
        }
        events.servers().forEach(LocalNode::awaitReady);
    }

    private void partition(long millis, BalsaClient operator) {
        network.leadTo(List.of());
        long begin = leaseTime.proposedMillis();
        world.time.run(millis);
        checkNoHolder(millis);
        if (leaseTime.proposedMillis() - begin > TTL_MILLIS + LeaseTime.STEP_MILLIS) {
            world.check(
                    world.time.runUntil(
                            () -> entriesToKeep(instances.queueEntries(operator), operator)
                                    .isEmpty(),
                            3_000),
                    Property.UNRENEWED_LEASE_ENDS,
                    "no expiry of " + entriesToKeep(instances.queueEntries(operator), operator));
        }
    }

    private void checkNoHolder(long millis) {
        world.check(
                millis < TTL_MILLIS || !instances.hasHolder(),
                Property.UNRENEWED_LEASE_ENDS,
                "a holder has outlasted its TTL");
    }
}
