package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.recipe.BarrierParty;
import io.balsa.client.internal.recipe.Participants;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.Objects;

/**
 * A distributed barrier that blocks a fixed number of parties until all have arrived. Either all parties pass or none
 * does. This class is immutable and thread-safe.
 *
 * <p>A barrier opens once and stays open for a day, during which later callers pass immediately. Use a new name for
 * each round.
 *
 * <p>A party counts only if it is alive after the last one has arrived, so a crashed party and its restarted process do
 * not count twice.
 *
 * <p>Each party is stored as keys with a lease under {@code barriers/NAME/}.
 */
public final class Barrier {
    private static final int PARTIES_MAX = 100;

    private final ClientParts parts;
    private final String name;
    private final int parties;

    Barrier(ClientParts parts, String name, int parties) {
        if (parties < 1 || parties > PARTIES_MAX) {
            throw new IllegalArgumentException("a barrier must have 1 to " + PARTIES_MAX + " parties; got " + parties);
        }
        this.parts = parts;
        this.name = Objects.requireNonNull(name, "name is null");
        this.parties = parties;
    }

    /**
     * Waits until all parties have arrived, and keeps waiting during server outages. A party that times out or is
     * interrupted withdraws. If the barrier has already opened by then, the party passes with the others.
     *
     * @param wait the maximum time to wait for the other parties. If all have arrived by then, they get another 1 to 5
     *     seconds, a fifth of the client's deadline, to confirm that they are alive
     * @throws NotAppliedException with the code {@code barrier_closed} on timeout, {@code count_mismatch} if earlier
     *     callers specified a different number of parties, {@code deadline} if the servers were unavailable,
     *     {@code interrupted} or {@code closed}
     * @throws UnknownOutcomeException if no server confirmed the withdrawal, so the other parties may still pass
     * @throws ForbiddenException if the permission is missing. A party whose permission or token is revoked while it
     *     waits cannot withdraw, so the other parties may count it for up to 15 more seconds
     */
    public void await(Duration wait) {
        String prefix = "barriers/" + name + "/";
        Participants all = new Participants(toString(), prefix + "party/", parties, "parties");
        try (Waiter waiter = Waiter.blocking(parts.leases(), Waiter.Kind.RECIPE, toString(), wait)) {
            while (!new BarrierParty(parts, waiter, prefix, all).pass()) {
                waiter.checkMayRejoin();
            }
        }
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return "barrier " + OneLine.of(name);
    }
}
