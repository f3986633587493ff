package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.ClientInternals;
import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the events and workloads of one seed share: the clients, their network, and the record of what happened. */
final class World implements AutoCloseable {
    /** Much longer than any outage. {@link InstanceWorkload} has the leases that can expire. */
    static final Duration TTL = Duration.ofMinutes(3);

    final List<BalsaClient> clients = new ArrayList<>();

    /** Temporary clients, which run no workload. */
    final List<BalsaClient> visitors = new ArrayList<>();

    final SimulatedTime time;
    final Network network;
    final String prefix;

    /** Increases with each event. */
    volatile int round;

    /** Since when the only faults have been killed servers and transfers; in the future during other faults. */
    volatile long onlyFailoversSinceMillis;

    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("application"));
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final Map<Property, String> violations = new ConcurrentSkipListMap<>();

    /** Application code. */
    interface Task {
        void run() throws Exception;
    }

    World(long seed, Network.Route route, Clusters clusters) throws IOException {
        prefix = "seed" + seed + "/";
        time = new SimulatedTime(this::isBusy, this::hasHungProbe, clusters.leaseTime);
        network = new Network(route, clusters, time, new Random(seed));
    }

    private boolean isBusy() {
        return Stream.concat(clients.stream(), visitors.stream())
                        .mapToInt(ClientInternals::requestsInFlight)
                        .sum()
                > network.withheld();
    }

    private boolean hasHungProbe() {
        return network.hasHungProbe();
    }

    Future<?> start(Task task) {
        return threads.submit(() -> {
            try {
                task.run();
            } catch (BalsaException failure) {
                check(false, Property.WORKS_AGAIN, failure);
            } catch (Exception | AssertionError failure) {
                check(false, Property.NO_UNEXPECTED_EXCEPTION, failure + " at " + List.of(failure.getStackTrace()));
            }
        });
    }

    /** Lets time pass until the tasks have ended. */
    void finish(List<Future<?>> tasks) {
        check(
                time.runUntil(() -> tasks.stream().allMatch(Future::isDone)),
                Property.WORKS_AGAIN,
                "an operation does not end");
    }

    void log(String step) {
        steps.add(String.format(Locale.ROOT, "%7d ms  %s", time.millis(), step));
    }

    /** Records the first violation of each property. */
    void check(boolean holds, Property property, Object detail) {
        if (!holds && violations.putIfAbsent(property, detail.toString()) == null) {
            log("VIOLATED " + property + ": " + detail);
        }
    }

    /** Gives the clients time to remove what they no longer use, but far less than {@link #TTL}. */
    void checkNothingRemains(Supplier<List<?>> entries) {
        check(time.runUntil(() -> entries.get().isEmpty(), 10_000), Property.NOTHING_IS_ABANDONED, entries.get());
    }

    boolean hasFailed() {
        return !violations.isEmpty();
    }

    String steps() {
        return String.join("\n", steps);
    }

    static long clientThreads() {
        Thread[] all = new Thread[2 * Thread.activeCount()];
        return Arrays.stream(all, 0, Thread.enumerate(all))
                .filter(thread -> thread.getName().startsWith("balsa-client"))
                .count();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.forEach(BalsaClient::close);
        network.close();
    }
}
