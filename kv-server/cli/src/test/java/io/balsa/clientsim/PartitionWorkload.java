package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.ListQuery;
import io.balsa.client.PartitionWorker;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/** Each client is a worker, which leaves and joins again during the faults. {@link WorkerEvents} has the workers' own faults. */
final class PartitionWorkload implements Workload {
    private final World world;
    private final PartitionTasks tasks;
    private final Map<String, PartitionWorker> workers = new ConcurrentHashMap<>();

    PartitionWorkload(World world) {
        this.world = world;
        this.tasks = new PartitionTasks(world, "faults", 5);
    }

    private String name(BalsaClient client) {
        return "w" + world.clients.indexOf(client);
    }

    @Override
    public void open(BalsaClient client) {
        workers.put(name(client), tasks.join(client, name(client)));
    }

    @Override
    public void step(BalsaClient client, Random random) {
        if (random.nextInt(20) == 0) {
            Objects.requireNonNull(workers.remove(name(client))).close();
            open(client);
        }
    }

    @Override
    public void check(BalsaClient operator) {
        tasks.awaitEven(operator, workers.keySet());
        world.finish(workers.values().stream()
                .<Future<?>>map(worker -> world.start(worker::close))
                .toList());
        world.checkNothingRemains(() -> operator.locks(tasks.prefix()));
        world.checkNothingRemains(() -> operator.list(ListQuery.prefix(tasks.prefix() + "group/members/"))
                .toList());
    }
}
