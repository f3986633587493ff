package io.balsa.client.internal.call;

import io.balsa.client.BalsaException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.routing.Cluster;
import java.util.Set;

/** Classifies request failures for locks, semaphores and barriers, to decide whether a wait continues. */
public final class FailureCodes {
    private static final Set<String> TRANSIENT =
            Set.of("deadline", "no_answer", "unreachable", "leader_changed", "tls_failed", "client_busy");
    private static final Set<String> ENTRY_LOST =
            Set.of("lease_not_found", "lease_lost", "fence_lost", "idempotency_key_forgotten");
    private static final Set<String> AFTER_CLOSE = Set.of("closed", "lease_lost", "fence_lost");

    private FailureCodes() {}

    /** Returns whether the same request may succeed later. */
    public static boolean isTransient(Throwable failure) {
        return TRANSIENT.contains(code(failure));
    }

    /**
     * Returns whether a failure of a wait's first request shows that the client is misconfigured. Later in the wait,
     * the same failure is transient, because certificates may be in rotation.
     */
    public static boolean isMisconfiguration(Throwable failure) {
        return code(failure).equals("tls_failed");
    }

    /**
     * Returns whether the waiter must create a new lease, because its old one is gone or cannot be identified, for
     * example after a long outage or a restore.
     */
    public static boolean isEntryLost(Throwable failure) {
        // With the outcome "not applied", this code means that the client may not follow, so rejoining is futile.
        return ENTRY_LOST.contains(code(failure))
                || (failure instanceof UnknownOutcomeException && code(failure).equals(Cluster.REPLACED));
    }

    /** Returns whether the call has ended with a response that is not Balsa's, such as a proxy's denial. */
    public static boolean isFromProxy(Throwable failure) {
        return code(failure).startsWith("http_");
    }

    /** Returns whether closing the client, which also gives up its leases, explains a failure. */
    public static boolean isCausedByClose(Throwable failure) {
        return AFTER_CLOSE.contains(code(failure));
    }

    public static String code(Throwable failure) {
        return failure instanceof BalsaException known ? known.code() : "";
    }
}
