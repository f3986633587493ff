package io.balsa.client;

import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.Objects;

/**
 * Makes a number of parties wait for each other: all of them pass, or none. Immutable and thread-safe.
 *
 * <p>A barrier opens once and stays open for a day, during which any later caller passes immediately. Use a new name for each round.
 *
 * <p>Each party is a key below {@code barriers/NAME/} that expires with its lease, so a party that has died stops counting after 15 s.
 */
public final class Barrier {
    private static final int PARTIES_MAX = 100;

    private final Calls calls;
    private final String name;
    private final int parties;

    Barrier(Calls calls, String name, int parties) {
        if (parties < 1 || parties > PARTIES_MAX) {
            throw new IllegalArgumentException("a barrier has 1 to " + PARTIES_MAX + " parties; got " + parties);
        }
        this.calls = calls;
        this.name = Objects.requireNonNull(name, "name is null");
        this.parties = parties;
    }

    /**
     * Waits until all parties have arrived, through any outage. A party that times out or is interrupted withdraws; if the barrier has opened
     * by then, it passes with the others.
     *
     * @throws NotAppliedException with {@code barrier_closed} if they did not arrive in time, {@code count_mismatch} if earlier parties use
     *     another number, {@code deadline} if the servers were unavailable, {@code interrupted} or {@code closed}
     * @throws UnknownOutcomeException with the same codes if no server confirmed the withdrawal, so that the others may still pass
     */
    public void await(Duration wait) {
        String prefix = "barriers/" + name + "/";
        Participants all = new Participants(toString(), prefix + "party/", parties, "parties");
        try (Waiter waiter = new Waiter(calls, toString(), wait)) {
            while (!new BarrierParty(calls, waiter, prefix, all).pass()) {
                waiter.checkMayRejoin();
            }
        }
    }

    /** For people, not for programs. */
    @Override
    public String toString() {
        return "barrier " + OneLine.of(name);
    }
}
