package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.Holder;
import io.balsa.client.PartitionWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Makes the workers of one group join, leave, crash, pause and get stuck, one at a time, and checks which partitions move. Runs on
 * the scenario's thread.
 */
final class WorkerEvents {
    private static final int EVENTS = 4;
    private static final int FIRST_CLIENT = 2;

    private enum Kind {
        JOIN,
        LEAVE,
        CRASH,
        SHORT_PAUSE,
        LONG_PAUSE,
        STUCK_TASK
    }

    private record Worker(String name, int number, BalsaClient client, PartitionWorker worker) {}

    private final World world;
    private final BalsaClient operator;
    private final Random random;
    private final PartitionTasks tasks;
    private final SortedMap<String, Worker> active = new TreeMap<>();
    private final List<BalsaClient> clients = new ArrayList<>();
    private List<Holder> holders = List.of();

    WorkerEvents(World world, BalsaClient operator, Random random) {
        this.world = world;
        this.operator = operator;
        this.random = random;
        this.tasks = new PartitionTasks(world, "events", 1 + random.nextInt(16));
    }

    void run() {
        try {
            join();
            for (int i = 0; i < EVENTS && !world.hasFailed(); i++) {
                if (active.size() == 1) {
                    join();
                }
                runNext();
            }
        } finally {
            clients.forEach(BalsaClient::close);
            world.visitors.removeAll(clients);
            world.network.paused.clear();
        }
    }

    private void runNext() {
        Kind kind = List.of(Kind.values()).get(random.nextInt(Kind.values().length));
        Worker worker = List.copyOf(active.values()).get(random.nextInt(active.size()));
        world.log(kind + (kind == Kind.JOIN ? "" : " of " + worker.name));
        switch (kind) {
            case JOIN -> join();
            case LEAVE -> depart(worker, () -> world.finish(List.of(world.start(worker.worker::close))));
            case CRASH -> depart(worker, () -> pause(worker));
            case SHORT_PAUSE -> {
                pause(worker);
                world.time.run(1_000L + random.nextInt(3_000));
                resume(worker);
                world.time.run(PartitionTasks.TTL.toMillis());
                settle("nobody");
            }
            case LONG_PAUSE -> {
                depart(worker, () -> pause(worker));
                world.time.run(PartitionTasks.TTL.toMillis()); // Its registration expires, even if it owned nothing.
                arrive(worker, () -> resume(worker));
            }
            case STUCK_TASK -> drainWithAStuckTask(worker);
        }
        world.check(tasks.interruptedAtMillis.isEmpty(), Property.GRACEFUL_HANDOVER, "a task was interrupted");
    }

    /** Time does not wait for a paused client's requests. */
    private void pause(Worker worker) {
        world.network.paused.add(Network.token(worker.number));
        world.visitors.remove(worker.client);
    }

    private void resume(Worker worker) {
        world.network.paused.remove(Network.token(worker.number));
        world.visitors.add(worker.client);
    }

    private void join() {
        int number = FIRST_CLIENT + clients.size();
        BalsaClient client = world.network.client(number).build();
        clients.add(client);
        world.visitors.add(client);
        arrive(new Worker("w" + number, number, client, tasks.join(client, "w" + number)), () -> {});
    }

    private void arrive(Worker worker, Runnable cause) {
        active.put(worker.name, worker);
        cause.run();
        awaitAssignment(worker, true);
        settle(worker.name);
    }

    private void depart(Worker worker, Runnable cause) {
        active.remove(worker.name);
        cause.run();
        awaitAssignment(worker, false);
        settle(worker.name);
    }

    /** The locks cannot show this for a worker whose share is empty. */
    private void awaitAssignment(Worker worker, boolean isListed) {
        boolean isStored = world.time.runUntil(
                () -> isListed
                        == operator.get(tasks.prefix() + "group/assignment")
                                .filter(stored -> stored.valueText().contains('"' + worker.name + '"'))
                                .isPresent(),
                2 * PartitionTasks.TTL.toMillis());
        world.check(isStored, Property.EVEN_SHARES, "the assignment does not change for " + worker.name);
    }

    /** Waits for even shares, and checks that every partition that has changed its lock was or is that worker's. */
    private void settle(String changed) {
        List<Holder> before = holders;
        holders = tasks.awaitEven(operator, active.keySet());
        for (int i = 0; i < before.size() && !world.hasFailed(); i++) {
            Holder old = before.get(i);
            Holder now = holders.get(i);
            world.check(
                    old.fence() == now.fence()
                            || old.value().equals(changed)
                            || now.value().equals(changed),
                    Property.STICKY_SHARES,
                    old + " became " + now + " for " + changed);
        }
    }

    private void drainWithAStuckTask(Worker worker) {
        String drained = tasks.prefix() + "group/drained/" + worker.name;
        List<Holder> share =
                holders.stream().filter(it -> it.value().equals(worker.name)).toList();
        depart(worker, () -> {
            share.stream().limit(1).forEach(it -> tasks.stuck.put(it.fence(), new CompletableFuture<>()));
            long beginMillis = world.time.millis();
            operator.put(drained, "");
            world.time.run(PartitionTasks.GRACE.toMillis() + 4_000);
            List<Holder> now = operator.locks(tasks.prefix());
            Set<Long> kept = now.stream()
                    .filter(it -> it.value().equals(worker.name))
                    .map(Holder::fence)
                    .collect(Collectors.toSet());
            world.check(
                    now.size() == holders.size() && kept.equals(tasks.stuck.keySet()),
                    Property.GRACEFUL_HANDOVER,
                    "the stuck " + tasks.stuck.keySet() + " leave " + now);
            for (long fence : tasks.stuck.keySet()) {
                Long atMillis = tasks.interruptedAtMillis.remove(fence);
                world.check(
                        atMillis != null && atMillis - beginMillis >= PartitionTasks.GRACE.toMillis(),
                        Property.GRACEFUL_HANDOVER,
                        "drained at " + beginMillis + ", interrupted at " + atMillis);
            }
            List<CompletableFuture<Boolean>> ends = List.copyOf(tasks.stuck.values());
            tasks.stuck.clear();
            ends.forEach(end -> end.complete(true));
        });
        arrive(worker, () -> operator.delete(drained));
    }
}
