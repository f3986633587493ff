package io.balsa.benchmarks.elections;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One simulation of some nodes and their network. It runs on one thread, and a seed gives the same result on every JDK.
 * Faults have their own random number generator, so a seed injects the same ones for every algorithm, relative to
 * whichever node is the leader at that time.
 */
final class World {
    static final long SECOND = 1_000_000;

    /** How long the simulation runs after its first fault. */
    static final long WATCHED_MICROS = 8 * SECOND;

    private static final long CALM_MICROS = SECOND;
    private static final long FIRST_LEADER_MICROS_MAX = 60 * SECOND;
    private static final long BOOT_MICROS_MAX = 50_000;

    private final Scheduler scheduler = new Scheduler();
    private final Scenario scenario;
    private final SplittableRandom faults;
    private final Trace trace;
    private final Referee referee;
    private final Network network;
    private final Resource resource = new Resource();
    private final List<Machine> machines = new ArrayList<>();
    private final String name;
    private long messages;
    private long allMessages;

    World(Algorithm algorithm, Scenario scenario, int nodes, long seed, Trace trace) {
        this.scenario = scenario;
        this.trace = trace;
        this.name = algorithm + ", " + scenario + ", " + nodes + " nodes, seed " + seed;
        this.faults = new SplittableRandom(seed);
        SplittableRandom random = new SplittableRandom(~seed);
        this.network = new Network(nodes, random.split());
        this.referee = new Referee(nodes, scheduler, network, trace);
        for (int id = 1; id <= nodes; id++) {
            machines.add(new Machine(this, id, random.split(), algorithm::install));
        }
        for (Machine machine : machines) {
            scheduler.in(random.nextInt((int) BOOT_MICROS_MAX), machine::boot);
        }
    }

    /** Waits for a stable leader, injects the scenario's faults, and returns the measurements. */
    Findings run() {
        while (referee.wellForMicros() < CALM_MICROS) {
            if (scheduler.nowMicros() > FIRST_LEADER_MICROS_MAX) {
                throw new AssertionError("no leader was elected: " + name);
            }
            scheduler.runUntil(scheduler.nowMicros() + CALM_MICROS / 10);
        }
        long before = allMessages;
        scheduler.runUntil(scheduler.nowMicros() + SECOND);
        long idleMessages = allMessages - before;
        scheduler.runUntil(scheduler.nowMicros() + faults.nextInt((int) SECOND));
        trace.strikes(scheduler.nowMicros());
        referee.begin();
        resource.begin();
        messages = 0;
        long end = scheduler.nowMicros() + WATCHED_MICROS;
        scenario.strike(new Faults(this, faults));
        scheduler.runUntil(end);
        return referee.findings(resource, messages, idleMessages);
    }

    @Override
    public String toString() {
        return name;
    }

    int nodes() {
        return machines.size();
    }

    Machine machine(int id) {
        return machines.get(id - 1);
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Network network() {
        return network;
    }

    Referee referee() {
        return referee;
    }

    void note(int node, String what) {
        trace.note(scheduler.nowMicros(), node, what);
    }

    void send(int from, int to, Payload payload) {
        allMessages++;
        if (!payload.isRoutine()) {
            messages++;
        }
        long now = scheduler.nowMicros();
        long delayMicros = network.delayMicros(from, to);
        boolean isLost = delayMicros == Network.NEVER;
        trace.sent(now, from, to, payload, isLost ? Network.NEVER : now + delayMicros);
        if (!isLost) {
            scheduler.in(delayMicros, () -> machine(to).deliver(from, payload));
        }
    }

    /** Sends a leader's order to the resource, regardless of the links between the nodes. */
    void order(int from, long reign, long fence) {
        scheduler.in(network.delayToResourceMicros(), () -> resource.order(from, reign, fence));
    }
}
