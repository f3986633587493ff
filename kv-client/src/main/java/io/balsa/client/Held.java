package io.balsa.client;

/**
 * An acquired lock or leadership, which the client renews until it is closed. Instances are thread-safe.
 *
 * <p>No other client holds the lock while {@link #isAlive} returns true. The client considers the lock lost when two
 * thirds of the time to live (TTL) have passed on its own clock since the last successful renewal. The servers wait for
 * the full TTL before they grant the lock to the next waiter, which leaves one third of the TTL to stop working.
 *
 * <pre>
 *   renewed         2/3 of the TTL          full TTL
 *      |─────── alive ──────|── stop working ──|── another client may hold the lock
 * </pre>
 *
 * <p>Compared with leader election in Kubernetes' client-go, the TTL corresponds to {@code LeaseDuration}, two thirds
 * of it to {@code RenewDeadline}, and a quarter of it to {@code RetryPeriod}.
 *
 * <ul>
 *   <li>If the process or machine is paused for too long, {@link #isAlive} returns false afterwards and {@link #lost}
 *       completes. A delayed write is rejected only if it carries the fencing token: see
 *       {@link CallOption#fence(Held)}.
 *   <li>If the client cannot reach the servers, it keeps the lock provided that a renewal succeeds in time.
 *   <li>A leader change, stall or restart of the servers never makes the lease expire early.
 *   <li>A loss is permanent. To continue, acquire the lock again.
 * </ul>
 */
public interface Held extends Lease {
    /** {@return the lock name} */
    String name();

    /**
     * Returns the fencing token, which is greater than that of every previous holder. External systems can use it to
     * reject requests from former holders.
     *
     * @return the fencing token, which equals {@link #id}
     */
    default long fence() {
        return id();
    }
}
