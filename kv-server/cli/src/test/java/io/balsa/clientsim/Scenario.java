package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/**
 * One seed. It fixes the route, the workloads, the events and their durations. The clients' threads are real, so the
 * order of their requests varies, and a failure may need a few runs of its seed.
 */
final class Scenario {
    private static final int CLIENTS = 2;
    private static final int EVENTS = 4;
    private static final int CONNECTIONS_MAX = 150;
    private static final int THREADS_MAX = 100;
    private static final int REQUESTS_PER_SECOND_MAX = 500;

    private final World world;
    private final Events events;
    private final Random random;
    private final Clusters clusters;
    private final InstanceWorkload instances;
    private final List<Workload> workloads = new ArrayList<>();
    private final List<Held> longHeld = new CopyOnWriteArrayList<>();
    private final long threadsBefore = World.clientThreads();
    private volatile boolean hasFaults = true;

    private Scenario(World world, Events events, Random random, Clusters clusters) {
        this.world = world;
        this.events = events;
        this.random = random;
        this.clusters = clusters;
        this.instances = new InstanceWorkload(world);
    }

    /** Runs a seed, and returns its steps if it has violated a property. Consecutive seeds take different routes. */
    static Optional<String> run(long seed, Clusters clusters) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        // The last route needs more loopback addresses than other systems have.
        Network.Route route = List.of(Network.Route.values()).get(Math.floorMod(seed, OS.LINUX.isCurrentOs() ? 4 : 3));
        try (World world = new World(seed, route, clusters);
                Events events = new Events(world, clusters, random)) {
            new Scenario(world, events, random, clusters).play(new Random(new SplittableRandom(~seed).nextLong()));
            return world.hasFailed() ? Optional.of("seed " + seed + " failed:\n" + world.steps()) : Optional.empty();
        }
    }

    /** The hindrance and the outage have a separate generator, so a new kind does not change the events of recorded seeds. */
    private void play(Random forHindrance) throws Exception {
        int hinderedRound = 1 + forHindrance.nextInt(EVENTS);
        openClients();
        List<Future<?>> applications = forEachPair(this::workDuringFaults);
        for (int i = 1; i <= EVENTS && !world.hasFailed(); i++) {
            world.round = i;
            runEvent(events::runNext);
            if (i == hinderedRound) {
                runEvent(new Hindrances(world, forHindrance)::runNext);
            }
        }
        if (!world.hasFailed()) {
            runEvent(new Outages(world, events, clusters, instances, forHindrance)::runNext);
        }
        hasFaults = false;
        world.log("the faults have ended");
        if (!world.hasFailed()) {
            world.finish(applications);
            checkRecovery();
        }
        if (!world.hasFailed()) {
            FailedAcquisition.run(world, clusters.leaseTime, events.server());
        }
        // With a stale address, a new client would start in another cluster.
        if (!world.hasFailed() && !world.network.hasStaleName()) {
            try (BalsaClient operator = Clusters.operator(events.server())) {
                new WorkerEvents(world, operator, forHindrance).run();
            }
        }
    }

    private void openClients() {
        world.network.hasSessions = random.nextInt(4) > 0;
        workloads.add(new KeyWorkload(world));
        Stream.of(new ListWorkload(world), new RecipeWorkload(world), new CacheWorkload(world))
                .filter(workload -> random.nextInt(4) > 0)
                .forEach(workloads::add);
        workloads.add(new PlannedMove(world, events::hasRestored));
        workloads.add(instances);
        workloads.add(new PartitionWorkload(world));
        world.log(world.network.route
                + (world.network.hasSessions ? " with write sessions and " : " with ")
                + workloads.stream()
                        .map(workload -> workload.getClass().getSimpleName())
                        .toList());
        for (int i = 0; i < CLIENTS; i++) {
            BalsaClient client =
                    world.network.client(i).batching(random.nextInt(4) > 0).build();
            world.clients.add(client);
            String name = world.prefix + "long/" + i;
            world.finish(List.of(world.start(() -> {
                longHeld.add(client.lock(name).ttl(World.TTL).acquire(World.TTL));
                workloads.forEach(workload -> workload.open(client));
            })));
        }
    }

    private interface Application {
        void run(Workload workload, BalsaClient client, Random choices) throws InterruptedException;
    }

    private List<Future<?>> forEachPair(Application application) {
        List<Future<?>> started = new ArrayList<>();
        for (Workload workload : workloads) {
            for (BalsaClient client : world.clients) {
                // A separate seed keeps the events of recorded seeds.
                boolean isSeparate = workload instanceof PlannedMove
                        || workload instanceof InstanceWorkload
                        || workload instanceof PartitionWorkload;
                Random choices = new Random(isSeparate ? world.prefix.hashCode() : random.nextLong());
                started.add(world.start(() -> application.run(workload, client, choices)));
            }
        }
        return started;
    }

    private void workDuringFaults(Workload workload, BalsaClient client, Random choices) throws InterruptedException {
        while (hasFaults) {
            try {
                workload.step(client, choices);
            } catch (BalsaException allowed) {
                // The workload has recorded the outcome.
            }
            world.time.pause(choices.nextInt(1_000));
        }
    }

    private void runEvent(World.Task event) throws Exception {
        long begin = world.time.millis();
        world.network.requests.set(0);
        event.run();
        int connections = world.network.connections();
        world.check(connections <= CONNECTIONS_MAX, Property.BOUNDED_CONNECTIONS, connections);
        world.time.run(1_500);
        long rate = 1_000L * world.network.requests.get() / (world.time.millis() - begin);
        world.check(rate <= REQUESTS_PER_SECOND_MAX, Property.BOUNDED_REQUESTS, rate + " per second");
        long threads = World.clientThreads() - threadsBefore;
        world.check(threads <= THREADS_MAX, Property.BOUNDED_THREADS, threads);
        // Exempt, by "Another cluster" in the client's guide: a restore ends every lock.
        longHeld.forEach(
                held -> world.check(held.isAlive() != events.hasRestored(), Property.SHORT_OUTAGE_LOSES_NO_LOCK, held));
    }

    private void checkRecovery() {
        world.time.run(6_000); // Late requests and responses arrive.
        events.checkCluster();
        world.round = EVENTS + 1;
        world.finish(forEachPair(Workload::step));
        longHeld.forEach(Held::close);
        world.finish(longHeld.stream()
                .<Future<?>>map(held -> world.start(() -> world.clients
                        .get(0)
                        .lock(held.name())
                        .ttl(World.TTL)
                        .acquire(World.TTL)
                        .close()))
                .toList());
        try (BalsaClient operator = Clusters.operator(events.server())) {
            workloads.forEach(workload -> workload.check(operator));
        }
        switch (random.nextInt(4)) {
            case 0 -> Crowds.ofListeners(world);
            case 1 -> Crowds.ofReaders(world);
            default -> {}
        }
    }
}
