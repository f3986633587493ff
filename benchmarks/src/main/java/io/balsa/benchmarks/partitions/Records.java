package io.balsa.benchmarks.partitions;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Partition;
import io.balsa.client.PartitionTask;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Processes numbered records, saves each offset with a fenced put, and notes what the handovers cost. Thread-safe. */
final class Records {
    private static final int RECORD_MILLIS = 100;

    /** The time from each task's return to the start of its successor. */
    final Queue<Double> pauseMillis = new ConcurrentLinkedQueue<>();

    final Queue<Double> commitMillis = new ConcurrentLinkedQueue<>();
    final AtomicInteger repeated = new AtomicInteger();
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> stoppedAtNanos = new ConcurrentHashMap<>();

    PartitionTask task(BalsaClient client) {
        return partition -> {
            Long stopped = stoppedAtNanos.get(partition.number());
            if (stopped != null) {
                pauseMillis.add(millisSince(stopped));
            }
            consume(client, partition);
            stoppedAtNanos.put(partition.number(), System.nanoTime());
        };
    }

    private void consume(BalsaClient client, Partition partition) throws InterruptedException {
        long offset = client.get(partition.name())
                .map(saved -> Long.parseLong(saved.valueText()))
                .orElse(0L);
        while (partition.isAlive()) {
            if (!processed.add(partition.name() + "@" + offset++)) {
                repeated.incrementAndGet();
            }
            Thread.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextInt(2 * RECORD_MILLIS)));
            long begin = System.nanoTime();
            client.put(partition.name(), Long.toString(offset), CallOption.fence(partition));
            commitMillis.add(millisSince(begin));
        }
    }

    static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
