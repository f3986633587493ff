package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientInternals;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.LockInfo;
import io.balsa.client.Registration;
import io.balsa.testkit.Terms;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Each client registers a key, and queues for one lock both as a candidate and with {@code acquireAsync}, with a TTL that faults
 * can exceed. Its steps are acquisitions of other locks, which the faults make fail.
 */
final class InstanceWorkload implements Workload {
    static final Duration TTL = Duration.ofSeconds(15);

    /** Outlasts a seed, so that no expiry hides an abandoned entry. */
    private static final Duration ATTEMPT_TTL = Duration.ofHours(1);

    private final World world;
    private final String services;
    private final String shared;
    private final String attempts;
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final AtomicInteger attemptCount = new AtomicInteger();

    /** By cluster. Exempt, by "Disaster recovery" in the guarantees: a restored cluster does not know the old one's holders. */
    private final Map<String, Terms> terms = new ConcurrentHashMap<>();

    InstanceWorkload(World world) {
        this.world = world;
        services = world.prefix + "services/";
        shared = world.prefix + "instances";
        attempts = world.prefix + "attempts/";
    }

    @Override
    public void open(BalsaClient client) {
        registrations.add(client.register(services + registrations.size(), "up", TTL));
        client.lock(shared).ttl(TTL).elect(held -> {
            begin(client, held);
            new CountDownLatch(1).await();
        });
        queue(client);
    }

    /** Holds the lock until it is lost, and then queues again. */
    private void queue(BalsaClient client) {
        var _ = client.lock(shared)
                .ttl(TTL)
                .acquireAsync(ChronoUnit.FOREVER.getDuration())
                .thenCompose(held -> {
                    begin(client, held);
                    return held.lost().thenRun(held::close);
                })
                .whenComplete((lost, failure) -> world.time.clock.arm(Duration.ofMillis(100), () -> queue(client)));
    }

    private void begin(BalsaClient client, Held held) {
        terms.computeIfAbsent(ClientInternals.clusterUuid(client), first -> new Terms())
                .begin(held.fence(), held::isAlive);
    }

    @Override
    public void step(BalsaClient client, Random random) {
        hasHolder();
        DistributedLock lock =
                client.lock(attempts + attemptCount.incrementAndGet()).ttl(ATTEMPT_TTL);
        if (random.nextBoolean()) {
            lock.tryAcquire().ifPresent(Held::close);
        } else {
            lock.acquire(Duration.ofSeconds(1)).close();
        }
    }

    /** Returns whether a client considers itself the holder, and checks all terms so far. */
    boolean hasHolder() {
        boolean isHeld = false;
        for (Terms ofCluster : terms.values()) {
            isHeld |= ofCluster.poll();
            List<String> violations = ofCluster.violations();
            world.check(violations.isEmpty(), Property.EXCLUSION, violations);
        }
        return isHeld;
    }

    /** Returns whether every registration and queue entry exists, and has been renewed recently. */
    boolean isSettled(BalsaClient operator) {
        List<Duration> remaining = Stream.concat(
                        operator.lock(shared).info().stream()
                                .flatMap(info -> Stream.concat(
                                        Stream.of(info.holder().remaining()),
                                        info.queue().stream().map(LockInfo.QueueEntry::remaining))),
                        keys(operator).stream()
                                .map(key -> operator.leaseInfoAsync(key.lease())
                                        .handle((lease, ended) -> lease == null ? Duration.ZERO : lease.remaining())
                                        .join()))
                .toList();
        return hasHolder()
                && registrations.stream().allMatch(Registration::isConfirmed)
                && remaining.size() == 3 * world.clients.size()
                && remaining.stream().allMatch(left -> left.toMillis() > 0.6 * TTL.toMillis());
    }

    List<KeyValue> keys(BalsaClient operator) {
        return operator.list(ListQuery.prefix(services)).toList();
    }

    /** Returns the leases of the shared lock's holder and waiters. */
    List<Long> queueEntries(BalsaClient operator) {
        return operator.lock(shared).info().stream()
                .flatMap(info -> Stream.concat(
                        Stream.of(info.holder().fence()), info.queue().stream().map(LockInfo.QueueEntry::lease)))
                .toList();
    }

    /** Lets time pass until the workload {@link #isSettled}, and returns whether it has. */
    boolean settle(BalsaClient operator) {
        boolean isSettled = world.time.runUntil(() -> isSettled(operator), 2 * TTL.toMillis());
        world.check(
                isSettled,
                Property.WORKS_AGAIN,
                "the instances have the keys " + keys(operator) + ", the errors "
                        + registrations.stream().map(Registration::lastError).toList() + " and the lock "
                        + operator.lock(shared).info());
        return isSettled;
    }

    @Override
    public void check(BalsaClient operator) {
        world.checkNothingRemains(() -> operator.locks(attempts));
        operator.delete(services + 0);
        settle(operator);
        registrations.forEach(Registration::close);
        world.checkNothingRemains(() -> keys(operator));
    }
}
