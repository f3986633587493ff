package io.balsa.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that the client renews until it is closed. Attached keys are deleted when the lease expires or is revoked.
 * Instances are thread-safe, and no method waits for a server.
 *
 * <p>The client retries failed renewals. If none succeeds for two thirds of the time to live (TTL), the lease is
 * permanently lost. The application then has the last third of the TTL to stop its work before the servers delete the
 * keys.
 *
 * <pre>{@code
 * try (Lease lease = client.lease(Duration.ofSeconds(15))) {
 *     client.put("workers/7", "10.0.0.7:8080", CallOption.lease(lease));
 *     work();
 * }
 * }</pre>
 */
public interface Lease extends AutoCloseable {
    /** {@return the lease ID, which other clients can also use and which is greater for each new lease} */
    long id();

    /** {@return true until the lease is lost or closed, and false from then on} */
    boolean isAlive();

    /** {@return the time until the lease is considered lost unless it is renewed, or zero if it is lost or closed} */
    Duration remaining();

    /**
     * Returns a future that completes when the lease is lost. It never completes if the lease is closed first. Attached
     * callbacks run on a separate thread and may block.
     *
     * @return a future with the reason for the loss
     */
    CompletableFuture<String> lost();

    /**
     * Revokes the lease in the background, which deletes its keys. {@link BalsaClient#close} waits briefly for pending
     * revocations. If the servers are unreachable, the client retries until they respond or it is closed.
     * To wait for the revocation, first call {@link BalsaClient#endLease}.
     */
    @Override
    void close();
}
