package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.DistributedLock;
import io.balsa.client.DistributedReadWriteLock;
import io.balsa.client.Held;
import io.balsa.client.HeldLocks;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Permit;
import io.balsa.client.PermitHolder;
import io.balsa.client.Semaphore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Locks, elections, read-write locks, semaphores and barriers. In each round, all clients contend for one of them. */
final class RecipeWorkload implements Workload {
    private static final Duration WAIT = Duration.ofSeconds(6);

    private final World world;
    private final List<Holding> holdings = new ArrayList<>();
    private final Map<String, Long> lastFences = new HashMap<>();
    private final Map<String, Set<BalsaClient>> arrivals = new ConcurrentHashMap<>();

    private record Holding(String resource, Lease lease, boolean isShared) {}

    RecipeWorkload(World world) {
        this.world = world;
    }

    @Override
    public void step(BalsaClient client, Random random) throws InterruptedException {
        // The name selects the recipe, so each round has a new one.
        String name = world.prefix + "/recipe/" + world.round;
        long millis = random.nextInt(1_500);
        DistributedLock lock = client.lock(name).ttl(World.TTL);
        DistributedReadWriteLock shared = client.readWriteLock(name).ttl(World.TTL);
        switch (Math.floorMod(name.hashCode(), 5)) {
            case 0 -> {
                if (random.nextInt(3) == 0) {
                    holdTwo(client, name, random.nextBoolean(), millis);
                } else {
                    hold(client, name, lock.tryAcquire().orElseGet(() -> lock.acquire(WAIT)), false, millis);
                }
            }
            case 1 -> campaign(client, lock, millis);
            case 2 -> holdPermit(client, name, random.nextBoolean(), millis);
            case 3 -> {
                boolean reads = random.nextBoolean();
                hold(client, name, reads ? shared.acquireRead(WAIT) : shared.acquireWrite(WAIT), reads, millis);
            }
            default -> meet(client, name);
        }
    }

    @Override
    public void check(BalsaClient operator) {
        for (String kind : List.of("", "semaphores/", "rwlocks/")) {
            world.checkNothingRemains(() -> operator.locks(kind + world.prefix + "/recipe/"));
        }
    }

    private void hold(BalsaClient client, String name, Lease lease, boolean isShared, long millis)
            throws InterruptedException {
        try (lease) {
            enter(client, name, lease, isShared);
            world.time.pause(millis);
            if (lease instanceof Held held) {
                client.put(name, "fenced", CallOption.fence(held));
            }
        }
    }

    private void holdTwo(BalsaClient client, String name, boolean isReversed, long millis) throws InterruptedException {
        List<String> names = List.of(name, name + "/second");
        try (HeldLocks both = client.multiLock(isReversed ? names.reversed() : names)
                .ttl(World.TTL)
                .acquire(WAIT)) {
            enter(client, names.getLast(), both.get(names.getLast()), false);
            hold(client, name, both.get(name), false, millis);
        }
    }

    private void holdPermit(BalsaClient client, String name, boolean triesFirst, long millis)
            throws InterruptedException {
        Semaphore semaphore = client.semaphore(name, 1).ttl(World.TTL);
        Optional<Permit> free = triesFirst ? semaphore.tryAcquire() : Optional.empty();
        try (Permit permit = free.orElseGet(() -> semaphore.acquire(WAIT))) {
            List<PermitHolder> holders = semaphore.holders();
            world.check(
                    holders.equals(List.of(new PermitHolder(permit.key(), permit.id()))) || !permit.isAlive(),
                    Property.EXCLUSION,
                    permit + " among " + holders);
            hold(client, name, permit, false, millis);
        }
    }

    private void campaign(BalsaClient client, DistributedLock lock, long millis) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        world.time.clock.arm(WAIT, ended::countDown);
        try (LeaderElection election = lock.elect(held -> {
            enter(client, lock.name(), held, false);
            ended.countDown();
            new CountDownLatch(1).await();
        })) {
            ended.await();
            if (!election.isLeader()) {
                throw new NotAppliedException("lock_held", "not elected: " + election.lastError());
            }
            world.time.pause(millis);
        }
    }

    private synchronized void enter(BalsaClient client, String name, Lease lease, boolean isShared) {
        // Exempt, by "Disaster recovery" in the guarantees: a restored cluster does not know the old one's holders.
        String resource = name + " in " + ClientInternals.clusterUuid(client);
        if (!lease.isAlive()) {
            return;
        }
        holdings.removeIf(other -> !other.lease().isAlive());
        for (Holding other : holdings) {
            world.check(
                    !other.resource().equals(resource) || (isShared && other.isShared()),
                    Property.EXCLUSION,
                    lease + " beside " + other);
        }
        holdings.add(new Holding(resource, lease, isShared));
        if (lease instanceof Held held) {
            Long last = lastFences.put(resource, held.fence());
            world.check(
                    last == null || last < held.fence(), Property.EXCLUSION, held + " after the fencing token " + last);
        }
    }

    private void meet(BalsaClient client, String name) {
        Set<BalsaClient> arrived = arrivals.computeIfAbsent(name, first -> ConcurrentHashMap.newKeySet());
        // A party that tried again could be counted twice, as its UnknownOutcomeException says.
        if (arrived.add(client)) {
            client.barrier(name, world.clients.size()).await(WAIT);
            world.check(arrived.size() == world.clients.size(), Property.EXCLUSION, "passed " + name + " alone");
        }
    }
}
