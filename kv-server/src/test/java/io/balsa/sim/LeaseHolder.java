package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that renews a lease with attached keys for a while, and then revokes or abandons it. Checks that, despite
 * faults, a lease lasts for its TTL after the last successful renewal was sent.
 */
final class LeaseHolder {
    static final long TTL_MILLIS_MAX = 2 * LeaseCommand.TTL_MILLIS_MIN;

    private static final int HOLDERS = 2;
    private static final int RENEWALS_MAX = 16;
    private static final int KEYS = 2;

    private static final class Grant {
        final long lease;
        final long ttlMicros;
        /** The time at which the last successful grant or renewal was sent. */
        long renewedMicros;
        /** Whether the lease was created by a put with a TTL. It then ends when its key gets another lease. */
        final boolean isKeyTtl;
        /** Whether the client has sent a request that may end the lease before its TTL. */
        boolean mayEndEarly;

        Grant(long lease, boolean isKeyTtl, long ttlMicros, long renewedMicros) {
            this.isKeyTtl = isKeyTtl;
            this.lease = lease;
            this.ttlMicros = ttlMicros;
            this.renewedMicros = renewedMicros;
        }
    }

    private final Simulation simulation;
    private final int number;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private final List<Grant> grants = new ArrayList<>();
    private @Nullable Grant current;
    private int renewals;
    /** The key of the last request, or null if that was not a put. */
    private @Nullable Key pendingKey;
    /** Keys with an unacknowledged put, which may still be applied after later ones. */
    private final Set<Key> uncertainKeys = new HashSet<>();

    private int puts;

    static List<LeaseHolder> of(Simulation simulation, long seed) {
        return IntStream.range(0, HOLDERS)
                .mapToObj(number -> new LeaseHolder(simulation, number, new SplittableRandom(47 * seed + number)))
                .toList();
    }

    private LeaseHolder(Simulation simulation, int number, SplittableRandom random) {
        this.simulation = simulation;
        this.number = number;
        this.random = random;
        this.caller = new SimulatedCaller(simulation, "lease holder " + number, random);
    }

    void start() {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 2), this::act);
    }

    private void act() {
        if (simulation.healed()) {
            return; // Abandon all leases; Recovery checks that they expire.
        }
        long sentMicros = simulation.scheduler.nowMicros();
        Grant held = current;
        if (held == null) {
            long ttlMillis = random.nextLong(LeaseCommand.TTL_MILLIS_MIN, TTL_MILLIS_MAX + 1);
            if (random.nextInt(3) > 0) {
                send(
                        new LeaseCommand.Grant(ttlMillis),
                        outcome -> onGranted(((Outcome.Granted) outcome).lease(), false, ttlMillis, sentMicros));
            } else {
                send(
                        new Command.WithLease(0, ttlMillis, put(null)),
                        outcome -> onGranted(((Outcome.Written) outcome).modRevision(), true, ttlMillis, sentMicros));
            }
        } else if (renewals > 0 && simulation.allows(Feature.COMBINED_RENEWALS) && random.nextInt(3) == 0) {
            renewals--;
            renewWithOthers(held, sentMicros);
        } else if (renewals-- > 0) {
            send(renewal(held), outcome -> {
                if (outcome instanceof Outcome.Granted) { // A put does not renew the lease.
                    held.renewedMicros = sentMicros;
                } else if (outcome instanceof Outcome.LeaseNotFound) {
                    current = null;
                }
            });
        } else {
            current = null;
            if (random.nextBoolean()) {
                held.mayEndEarly = true;
                send(new LeaseCommand.Revoke(held.lease), outcome -> {});
            } else {
                start();
            }
        }
    }

    /** Renews the lease between two that do not exist, and an abandoned one if there is any. */
    private void renewWithOthers(Grant held, long sentMicros) {
        List<Grant> renewed = grants.isEmpty() ? List.of(held) : List.of(grants.get(0), held);
        List<Long> leases = new ArrayList<>(List.of(Long.MAX_VALUE));
        renewed.forEach(grant -> leases.add(grant.lease));
        leases.add(Long.MAX_VALUE - 1);
        send(new LeaseCommand.KeepAliveAll(leases), outcome -> {
            for (int i = 0; outcome instanceof Outcome.Renewed result && i < renewed.size(); i++) {
                if (result.ttlMillis().get(i + 1) > 0) {
                    renewed.get(i).renewedMicros = sentMicros;
                    simulation.count("lease renewed with others");
                }
            }
        });
    }

    private void onGranted(long lease, boolean isKeyTtl, long ttlMillis, long sentMicros) {
        Grant grant = new Grant(lease, isKeyTtl, ttlMillis * 1_000, sentMicros);
        grant.mayEndEarly = isKeyTtl && pendingKey != null && uncertainKeys.contains(pendingKey);
        grants.add(grant);
        current = grant;
        renewals = random.nextInt(RENEWALS_MAX);
        simulation.count("lease granted");
    }

    private Command renewal(Grant held) {
        return random.nextInt(4) > 0
                ? new LeaseCommand.KeepAlive(held.lease, 0)
                : new Command.WithLease(held.lease, 0, put(held));
    }

    /** @param held the lease to attach the key to, or null for a new lease */
    private Command.Put put(@Nullable Grant held) {
        grants.forEach(other -> other.mayEndEarly |= other.isKeyTtl && other != held);
        int which = random.nextInt(KEYS);
        Key key = simulation.registerKey(simulation.padded("e/" + number + "." + which, which));
        return new Command.Put(key, ByteBuffer.wrap(new byte[] {(byte) puts++}), Precondition.NONE, false);
    }

    /** Sends a command, and schedules the next action when it succeeds or fails. */
    private void send(Command command, Consumer<Outcome> then) {
        pendingKey = command instanceof Command.WithLease attached ? ((Command.Put) attached.command()).key() : null;
        caller.write(
                command,
                outcome -> {
                    then.accept(outcome);
                    actLater();
                },
                () -> {
                    if (pendingKey != null) {
                        uncertainKeys.add(pendingKey);
                    }
                    actLater();
                });
    }

    private void actLater() {
        simulation.scheduler.in(1 + random.nextLong(LeaseCommand.TTL_MILLIS_MIN * 1_000 / 3), this::act);
    }

    /** Called after each commit. */
    void checkNoEarlyExpiry() {
        long now = simulation.scheduler.nowMicros();
        grants.removeIf(grant -> {
            if (simulation.committed.hasLease(grant.lease)) {
                return false;
            }
            long lifetimeMin = grant.ttlMicros * (100 - simulation.faults.clockDriftPercent) / 100;
            require(
                    grant.mayEndEarly || now - grant.renewedMicros >= lifetimeMin,
                    "LeasesLastTheirTtl",
                    "lease %d expired %d us after its renewal, but its TTL is %d us",
                    grant.lease,
                    now - grant.renewedMicros,
                    grant.ttlMicros);
            simulation.count(grant.mayEndEarly ? "lease released" : "lease expired");
            return true;
        });
    }
}
