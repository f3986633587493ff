import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaderElection;
import io.balsa.client.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;

/** Processes a share of the partitions, which changes as workers join and leave. See docs/using/partitions.md. */
final class Worker implements AutoCloseable {
    /** All workers must use the same number. */
    private static final int PARTITIONS = 6;

    /** Your work. It is interrupted when the worker gives up or loses the partition. */
    interface Processor {
        void process(int partition, long offset) throws Exception;
    }

    private final BalsaClient client;
    private final String name;
    private final Processor processor;
    private final CachedPrefix workers;
    private final Registration registration;
    private final Map<Integer, LeaderElection> elections = new HashMap<>();
    private volatile boolean isClosed;

    Worker(BalsaClient client, String name, Processor processor) {
        this.client = client;
        this.name = name;
        this.processor = processor;
        workers = client.cached("workers/");
        registration = client.register("workers/" + name, name);
        workers.onChange(_ -> rebalance());
    }

    /** Requests the partitions that are assigned to this worker, and waits until it has released all others. */
    private synchronized void rebalance() {
        List<String> live = workers.snapshot().values().stream().map(KeyValue::valueText).toList();
        int position = isClosed ? -1 : live.indexOf(name);
        // Closing an election waits for its task, so several are closed in parallel.
        try (var closing = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                if (position >= 0 && partition % live.size() == position) {
                    elections.computeIfAbsent(partition, this::request);
                } else if (elections.remove(partition) instanceof LeaderElection election) {
                    closing.execute(election::close);
                }
            }
        }
    }

    private LeaderElection request(int partition) {
        return client.elect("partitions/" + partition, name, held -> consume(partition, held));
    }

    /** Runs while this worker holds the partition's lock. If it throws, the client releases the lock and requests it again. */
    private void consume(int partition, Held held) throws Exception {
        String key = "progress/" + partition;
        long offset = client.get(key).map(saved -> Long.parseLong(saved.valueText())).orElse(0L);
        System.out.println(name + " starts partition " + partition + " at offset " + offset);
        try {
            while (held.isAlive()) {
                processor.process(partition, offset++);
                // Unlike put, join ignores the interrupt of a handover, so the progress of a finished record is saved.
                client.putAsync(key, Long.toString(offset), CallOption.fence(held)).join();
            }
        } finally {
            System.out.println(name + " stops partition " + partition);
        }
    }

    /** Hands all partitions over, so that the other workers need not wait for the TTL. */
    @Override
    public void close() {
        isClosed = true;
        registration.close();
        rebalance();
        workers.close();
    }
}
