package io.balsa.client;

import java.util.Objects;

/**
 * Describes a lease, lock or leadership that this client has lost.
 *
 * @param kind the type of the lost resource
 * @param name the name of the lock or election, or the lease ID
 * @param reason a human-readable reason
 */
public record LeaseLoss(Kind kind, String name, String reason) {
    /** The type of a lost resource. */
    public enum Kind {
        /** A lease, including the lease of a semaphore permit or barrier party. */
        LEASE,
        /** A distributed lock. */
        LOCK,
        /** The leadership of an election. */
        LEADERSHIP
    }

    /**
     * Creates an instance from its components.
     *
     * @param kind the type of the lost resource
     * @param name the name of the lock or election, or the lease ID
     * @param reason a human-readable reason
     */
    public LeaseLoss {
        Objects.requireNonNull(kind, "kind is null");
        Objects.requireNonNull(name, "name is null");
        Objects.requireNonNull(reason, "reason is null");
    }
}
