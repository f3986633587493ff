package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.partition.Assignment;
import io.balsa.client.internal.partition.GroupKeys;
import io.balsa.client.internal.partition.GroupMember;
import io.balsa.client.internal.partition.WorkerSpec;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.recipe.OwnersWatch;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * A fixed number of partitions that a group of workers shares. This class is immutable and thread-safe.
 *
 * <pre>{@code
 * PartitionWorker worker = client.partitions("orders", 64).join("10.0.0.7:8080", partition -> {
 *     while (partition.isAlive()) {
 *         processNextRecord(partition.number(), CallOption.fence(partition));
 *     }
 * });
 * }</pre>
 *
 * <p>The workers' shares differ by at most one. A join moves only the partitions that the new worker gets, and a departure only
 * those that the leaving worker had. Each partition has a lock, so it has at most one owner at a time; see {@link Held} for the
 * behavior during pauses and network partitions.
 */
public final class Partitions {
    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(10);

    private final ClientParts parts;
    private final WorkerSpec spec;

    Partitions(ClientParts parts, String group, int count) {
        this(parts, new WorkerSpec(new GroupKeys(group), count, Leases.DEFAULT_TTL, DEFAULT_GRACE, null));
        if (!Assignment.isValidCount(count)) {
            throw new IllegalArgumentException(
                    "the number of partitions must be from 1 to " + Assignment.PARTITIONS_MAX + ", not " + count);
        }
    }

    private Partitions(ClientParts parts, WorkerSpec spec) {
        this.parts = parts;
        this.spec = spec;
    }

    /**
     * Sets how long a worker that has crashed keeps its partitions. The default is 15 seconds.
     *
     * @param ttl the time to live of the worker's registration and locks, from 1 second to 365 days
     * @return a copy with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public Partitions ttl(Duration ttl) {
        var _ = Lifetime.text(ttl);
        return new Partitions(parts, new WorkerSpec(spec.keys(), spec.partitions(), ttl, spec.grace(), spec.threads()));
    }

    /**
     * Sets how long a task may take to stop in a handover, before it is interrupted. The default is 10 seconds.
     *
     * @param grace the grace period
     * @return a copy with the new grace period
     * @throws IllegalArgumentException if it is negative
     */
    public Partitions gracePeriod(Duration grace) {
        if (Objects.requireNonNull(grace, "grace is null").isNegative()) {
            throw new IllegalArgumentException("the grace period must not be negative: " + grace);
        }
        Duration bounded = TimeLimit.min(grace, TimeLimit.FOREVER);
        return new Partitions(
                parts, new WorkerSpec(spec.keys(), spec.partitions(), spec.ttl(), bounded, spec.threads()));
    }

    /**
     * Sets the factory of the tasks' threads. The default is virtual threads. Use platform threads for tasks that compute for long
     * without blocking, because those would keep all other virtual threads from running.
     *
     * @param threads creates a thread for each run of a task
     * @return a copy with the new factory
     */
    public Partitions threadFactory(ThreadFactory threads) {
        Objects.requireNonNull(threads, "threads is null");
        return new Partitions(parts, new WorkerSpec(spec.keys(), spec.partitions(), spec.ttl(), spec.grace(), threads));
    }

    /**
     * Joins the group as a worker. This method does not wait: the worker starts in the background, also during an outage. See
     * {@link PartitionWorker#lastError} for what can keep it out.
     *
     * @param name a name of up to 200 bytes that is unique in the group, such as the address that requests are routed to
     * @param task the task to run for each of the worker's partitions
     * @return the worker; close it to hand its partitions over
     * @throws IllegalArgumentException if the name is empty or too long
     * @throws NotAppliedException if the client is closed
     */
    public PartitionWorker join(String name, PartitionTask task) {
        return new PartitionWorker(new GroupMember(parts, spec, name, task));
    }

    /**
     * Reports the owner of each partition, and then every change of an owner, like {@link BalsaClient#watchLocks}. The client need
     * not be a worker.
     *
     * @param listener first receives all owned partitions by number, even if there are none. Each later call has the partitions
     *     that have changed, with an empty owner for one that has become free. An owner's value is the worker's name
     * @return the watch, which the caller must close
     * @throws NotAppliedException if the client is closed
     */
    public Watch watchOwners(Consumer<Map<Integer, Optional<LockOwner>>> listener) {
        Objects.requireNonNull(listener, "listener is null");
        return OwnersWatch.open(parts, spec.keys().lockPrefix(), locks -> {
            Map<Integer, Optional<LockOwner>> owners = new TreeMap<>();
            locks.forEach((lock, owner) -> spec.keys().partition(lock).ifPresent(number -> owners.put(number, owner)));
            listener.accept(Collections.unmodifiableMap(owners));
        });
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return spec.keys().toString();
    }
}
