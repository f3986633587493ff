package io.balsa.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that the client keeps alive until it is closed; the keys that were written with it end with it. Thread-safe, and no method
 * waits for a server.
 *
 * <p>Whatever keeps the client from renewing it, it tries on. When two thirds of the ttl have passed since the last success, the lease is
 * lost for good: what is done under it has the last third to stop before the servers end its keys.
 *
 * <pre>{@code
 * try (Lease lease = client.lease(Duration.ofSeconds(15))) {
 *     client.put("workers/7", "10.0.0.7:8080", CallOption.lease(lease));
 *     work();
 * }
 * }</pre>
 */
public interface Lease extends AutoCloseable {
    /** Its number, by which others can use it, too; that of each new lease is larger. */
    long id();

    /** False once it was lost or closed; it never becomes true again. */
    boolean isAlive();

    /** How long it stays alive if it cannot be renewed any more; zero when it is not alive. */
    Duration remaining();

    /**
     * Completed once the lease is lost, with the reason; never when it is closed first. What is attached may block: it runs on a thread
     * that nobody waits for.
     */
    CompletableFuture<String> lost();

    /**
     * Has the servers end it, with all its keys. This does not wait for them; {@link BalsaClient#close} does, briefly. If they are
     * unreachable, the client retries for as long as the ttl; after that the lease is left to expire.
     */
    @Override
    void close();
}
