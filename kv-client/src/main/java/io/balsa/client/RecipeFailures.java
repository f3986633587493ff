package io.balsa.client;

import io.balsa.client.internal.support.Backoff;
import java.time.Duration;
import java.util.Set;

/** Decides, for all recipes alike, which failures of a request end a wait and which do not. */
final class RecipeFailures {
    private static final Set<String> TRANSIENT =
            Set.of("deadline", "no_answer", "unreachable", "leader_changed", "tls_failed", "client_busy");
    private static final Set<String> ENTRY_LOST =
            Set.of("lease_not_found", "lease_lost", "fence_lost", "idempotency_key_forgotten");
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

    private RecipeFailures() {}

    /** The same request may succeed later. */
    static boolean isTransient(Throwable failure) {
        return TRANSIENT.contains(code(failure));
    }

    /** The waiter's entry on the servers is gone or untraceable, as after a long outage or a restore: it needs a new one. */
    static boolean isEntryLost(Throwable failure) {
        return ENTRY_LOST.contains(code(failure));
    }

    static String code(Throwable failure) {
        return failure instanceof BalsaException known ? known.code() : "";
    }

    static Backoff backoff() {
        return new Backoff(PAUSE_MAX.toNanos());
    }
}
