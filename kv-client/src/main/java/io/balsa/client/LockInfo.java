package io.balsa.client;

import java.time.Duration;
import java.util.List;

/**
 * A held lock or an election, with its queue.
 *
 * @param holder the holder or leader
 * @param queue the first waiters, in the order in which they will get the lock
 * @param queueIsLonger whether further waiters follow
 */
public record LockInfo(Holder holder, List<QueueEntry> queue, boolean queueIsLonger) {
    /**
     * Creates an instance from its components.
     *
     * @param holder the holder or leader
     * @param queue the first waiters, in the order in which they will get the lock
     * @param queueIsLonger whether further waiters follow
     */
    public LockInfo {
        queue = List.copyOf(queue);
    }

    /**
     * A client that waits for the lock.
     *
     * @param lease the ID of the waiter's lease, which will be its fencing token
     * @param value the value that the waiter published, such as its address
     * @param ttl the time to live of the lease
     * @param remaining the time until the lease expires unless it is renewed
     */
    public record QueueEntry(long lease, String value, Duration ttl, Duration remaining) {}
}
