package io.balsa.client;

import io.balsa.client.internal.recipe.RegisteredKey;
import io.balsa.client.internal.support.Utf8;
import java.util.Objects;
import java.util.Optional;

/**
 * A key that the client keeps present for as long as this process runs, such as the address of a service instance.
 * Instances are thread-safe, and only {@link #close} waits for a server.
 *
 * <pre>{@code
 * try (Registration registration = client.register("services/orders/10.0.0.7:8080", "10.0.0.7:8080")) {
 *     serve();
 * }
 * }</pre>
 *
 * <p>The key has a lease, so it disappears one TTL after the process has died. It stays through an outage of the
 * servers, after which the client renews the same lease. If the key or its lease is gone, the client writes it again.
 *
 * <p>A key that another writer has set is left alone until it is deleted. The only exception is a leased key with the
 * same value that exists at the start. That is taken over, so that a restarted process leaves no gap.
 *
 * <p>A registration excludes nobody, and two processes can both consider theirs confirmed for a short time. Use a
 * {@link LeaderElection} if only one may act.
 */
public final class Registration implements AutoCloseable {
    private final RegisteredKey key;

    Registration(RegisteredKey key) {
        this.key = key;
    }

    /** {@return whether the servers have the key with this value, and have recently renewed its lease} */
    public boolean isConfirmed() {
        return key.isConfirmed();
    }

    /**
     * Returns why the registration is not confirmed: an outage, a rejection such as a {@link ForbiddenException}, or a
     * {@link PreconditionFailedException} if another writer has set the key. The client logs it too, and keeps trying.
     *
     * @return the latest error, or empty if the registration is confirmed or nothing has failed yet
     */
    public Optional<BalsaException> lastError() {
        return key.lastError();
    }

    /**
     * Replaces the value in the background. The key keeps its lease, and is never absent meanwhile. {@link #isConfirmed} is
     * false until the servers have the new value. Of several quick updates, only the last may be written.
     *
     * @param value the new value
     * @throws IllegalStateException if the registration or its client is closed
     */
    public void update(String value) {
        key.update(Utf8.encode(Objects.requireNonNull(value, "value is null"), "value"));
    }

    /**
     * Removes the key, unless another writer has replaced it. It waits for the removal, but no longer than
     * {@link BalsaClient#close} would. If the servers are unreachable, the client retries until it is closed.
     */
    @Override
    public void close() {
        key.close();
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return key.toString();
    }
}
