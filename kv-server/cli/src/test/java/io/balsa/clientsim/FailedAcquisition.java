package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.testkit.LocalNode;
import java.time.Duration;
import java.util.List;

/**
 * An acquisition whose requests arrive, but get no response. After it has failed, its lock must be free within two TTLs.
 * Runs on the scenario's thread.
 */
final class FailedAcquisition {
    private static final Duration TTL = Duration.ofSeconds(3);

    /** The servers count time in steps. */
    private static final long SLACK_MILLIS = 2L * LeaseTime.STEP_MILLIS;

    private FailedAcquisition() {}

    static void run(World world, LeaseTime leaseTime, LocalNode server) {
        // With a stale address, a new client would start in another cluster.
        if (world.network.hasStaleName()) {
            return;
        }
        world.log("no response to a lock request");
        String name = world.prefix + Network.UNANSWERED;
        try (BalsaClient visitor = world.network.client(world.clients.size()).build();
                BalsaClient operator = Clusters.operator(server)) {
            world.visitors.add(visitor);
            world.network.losesLockResponses = true;
            world.finish(List.of(visitor.lock(name)
                    .ttl(TTL)
                    .acquireAsync(Duration.ofSeconds(1))
                    .exceptionally(failure -> null)));
            long endMillis = leaseTime.proposedMillis() + 2 * TTL.toMillis() + SLACK_MILLIS;
            world.time.runUntil(() -> leaseTime.proposedMillis() >= endMillis);
            DistributedLock lock = operator.lock(name);
            world.check(lock.holder().isEmpty(), Property.NOTHING_IS_ABANDONED, name + " is held for nobody");
            world.network.losesLockResponses = false;
            world.visitors.remove(visitor);
        }
    }
}
