package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.Holder;
import io.balsa.client.Lease;
import io.balsa.client.Partition;
import io.balsa.client.PartitionWorker;
import io.balsa.client.internal.call.LeaseView;
import io.balsa.testkit.Terms;
import java.time.Duration;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The tasks of one group of workers. They process records, and check that each handover is exclusive and graceful. */
final class PartitionTasks {
    static final Duration TTL = Duration.ofSeconds(15);
    static final Duration GRACE = Duration.ofSeconds(8);

    private static final long RECORD_MILLIS = 2_000;

    /** The runs that do not stop, by fencing token, until their futures complete. */
    final Map<Long, CompletableFuture<Boolean>> stuck = new ConcurrentHashMap<>();

    /** When each run was interrupted although it had its lock. */
    final Map<Long, Long> interruptedAtMillis = new ConcurrentHashMap<>();

    private final World world;
    private final String group;
    private final int partitions;
    /** By cluster and lock. Exempt, by "Disaster recovery" in the guarantees: a restored cluster has other holders. */
    private final Map<String, Terms> terms = new ConcurrentHashMap<>();
    /** The offset at which the last run has stopped, unless that has failed. */
    private final Map<String, Long> handedOver = new ConcurrentHashMap<>();

    PartitionTasks(World world, String name, int partitions) {
        this.world = world;
        this.group = world.prefix.replace("/", "-") + name;
        this.partitions = partitions;
    }

    String prefix() {
        return "partitions/" + group + "/";
    }

    PartitionWorker join(BalsaClient client, String name) {
        return client.partitions(group, partitions).ttl(TTL).gracePeriod(GRACE).join(name, it -> run(client, it));
    }

    private void run(BalsaClient client, Partition partition) {
        String subject = ClientInternals.clusterUuid(client) + partition.name();
        Lease lock = ((LeaseView) partition).lease();
        AtomicBoolean isRunning = new AtomicBoolean(true);
        Terms ofLock = terms.computeIfAbsent(subject, _ -> new Terms());
        ofLock.begin(partition.fence(), () -> isRunning.get() && lock.isAlive());
        world.check(ofLock.violations().isEmpty(), Property.EXCLUSION, ofLock.violations());
        try {
            consume(client, partition, subject, lock);
        } catch (BalsaException | InterruptedException stopped) {
            if ((Thread.interrupted() || stopped instanceof InterruptedException) && lock.isAlive()) {
                interruptedAtMillis.put(partition.fence(), world.time.millis());
            }
        } finally {
            stuck.getOrDefault(partition.fence(), CompletableFuture.completedFuture(true))
                    .join();
            isRunning.set(false);
        }
    }

    private void consume(BalsaClient client, Partition partition, String subject, Lease lock)
            throws InterruptedException {
        Long expected = handedOver.remove(subject);
        long offset = client.get(partition.name())
                .map(it -> Long.parseLong(it.valueText()))
                .orElse(0L);
        world.check(
                expected == null || expected == offset || !lock.isAlive(),
                Property.GRACEFUL_HANDOVER,
                partition + " starts at " + offset + " instead of " + expected);
        while (partition.isAlive() || stuck.containsKey(partition.fence())) {
            world.time.pause(RECORD_MILLIS);
            client.put(partition.name(), Long.toString(++offset), CallOption.fence(partition));
        }
        if (lock.isAlive()) {
            handedOver.put(subject, offset);
        }
    }

    /** Lets time pass until these workers share all partitions evenly, and returns the holders. */
    List<Holder> awaitEven(BalsaClient operator, Collection<String> workers) {
        boolean isEven = world.time.runUntil(() -> isEven(operator.locks(prefix()), workers), 4 * TTL.toMillis());
        List<Holder> holders = operator.locks(prefix());
        world.check(isEven, Property.EVEN_SHARES, workers + " have " + holders);
        return holders;
    }

    private boolean isEven(List<Holder> holders, Collection<String> workers) {
        IntSummaryStatistics shares = workers.stream()
                .mapToInt(worker -> (int)
                        holders.stream().filter(it -> it.value().equals(worker)).count())
                .summaryStatistics();
        return shares.getSum() == partitions && shares.getMax() - shares.getMin() <= 1;
    }
}
