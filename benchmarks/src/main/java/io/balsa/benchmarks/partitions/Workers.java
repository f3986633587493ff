package io.balsa.benchmarks.partitions;

import io.balsa.client.BalsaClient;
import io.balsa.client.PartitionTask;
import io.balsa.client.PartitionWorker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** The workers of a new group, each with its own client. */
final class Workers implements AutoCloseable {
    static final Function<BalsaClient, PartitionTask> IDLE = _ -> partition -> partition.awaitStop(Duration.ofDays(1));

    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(20);

    final String group = UUID.randomUUID().toString();
    private final List<String> endpoints;
    private final int partitions;
    private final List<BalsaClient> clients = new ArrayList<>();
    private final List<PartitionWorker> workers = new ArrayList<>();

    Workers(List<String> endpoints, int partitions) {
        this.endpoints = endpoints;
        this.partitions = partitions;
    }

    static void await(String subject, Callable<Boolean> condition) throws Exception {
        long begin = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - begin > WAIT_MAX.toNanos()) {
                throw new IOException("timed out waiting for " + subject);
            }
            Thread.sleep(POLL);
        }
    }

    /** Creates the clients of later workers, so that their start is not timed. */
    void connect(int count) {
        while (clients.size() < count) {
            clients.add(BalsaClient.builder().endpoints(endpoints).build());
        }
    }

    void join(Function<BalsaClient, PartitionTask> task) {
        connect(workers.size() + 1);
        BalsaClient client = clients.get(workers.size());
        workers.add(client.partitions(group, partitions).join("w" + workers.size(), task.apply(client)));
    }

    /** Closes the newest worker, and keeps its client for the next. */
    void leave() {
        workers.removeLast().close();
    }

    /** Waits until every partition is owned, and the shares are even. */
    void awaitEven() throws Exception {
        await("even shares", () -> {
            IntSummaryStatistics shares =
                    workers.stream().mapToInt(worker -> worker.owned().size()).summaryStatistics();
            return shares.getSum() == partitions && shares.getMax() - shares.getMin() <= 1;
        });
    }

    @Override
    public void close() {
        try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
            workers.forEach(worker -> closing.execute(worker::close));
        }
        clients.forEach(BalsaClient::close);
    }
}
