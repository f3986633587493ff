package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.lock.OrderedAcquisition;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.List;

/**
 * Several {@linkplain DistributedLock locks} that are acquired in one call: all of them or none. This class is immutable
 * and thread-safe.
 *
 * <pre>{@code
 * try (HeldLocks locks = client.multiLock("from", "to").acquire(Duration.ofMinutes(1))) {
 *     Txn txn = Txn.when(Txn.held(locks.get("from")), Txn.held(locks.get("to"))).then(move);
 *     boolean moved = client.commit(txn).succeeded();       // false if a lock was lost
 * }
 * }</pre>
 *
 * <p>The locks are acquired one after another, in the order of {@link String#compareTo}, so these calls cannot deadlock
 * with each other. A caller holds the earlier locks while it waits for a later one. Code that nests single locks must use
 * the same order.
 */
public final class MultiLock {
    private final ClientParts parts;
    /** Sorted by name. */
    private final List<DistributedLock> locks;

    MultiLock(ClientParts parts, List<DistributedLock> locks) {
        this.parts = parts;
        this.locks = locks;
    }

    /**
     * Sets how long each lock remains held after its last renewal. The default is 15 seconds.
     *
     * @param newTtl the time to live, from 1 second to 365 days
     * @return a copy with the new TTL
     * @throws IllegalArgumentException if the TTL is out of range
     */
    public MultiLock ttl(Duration newTtl) {
        return new MultiLock(parts, locks.stream().map(lock -> lock.ttl(newTtl)).toList());
    }

    /**
     * Sets the value that other clients see while the locks are held, such as the holder's address.
     *
     * @param newValue the value, of up to 1,024 bytes
     * @return a copy with the new value
     */
    public MultiLock value(String newValue) {
        return new MultiLock(
                parts, locks.stream().map(lock -> lock.value(newValue)).toList());
    }

    /**
     * Acquires all the locks, waiting if necessary. If one is lost during the wait for another, the call releases all and
     * starts again. If the call fails, it releases all in the background.
     *
     * @param wait the maximum time to wait for all locks together; zero acquires them only if each is free
     * @return the held locks, which are all alive; close the result to release them
     * @throws NotAppliedException as for {@link DistributedLock#acquire}
     * @throws IllegalArgumentException if the wait is negative
     */
    public HeldLocks acquire(Duration wait) {
        List<LockSpec> order = locks.stream().map(DistributedLock::spec).toList();
        return new HeldLocks(
                OrderedAcquisition.acquire(parts.locks(), order, toString(), DistributedLock.checked(wait)));
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return "locks "
                + OneLine.of(locks.stream().map(DistributedLock::name).toList().toString());
    }
}
