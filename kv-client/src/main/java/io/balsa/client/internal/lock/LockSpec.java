package io.balsa.client.internal.lock;

import io.balsa.client.Key;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.lease.LeaseRequest;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.routing.Cluster;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a client requests when it acquires a lock.
 *
 * @param ttl how long the lock remains held after its last renewal
 * @param value what other clients see while the lock is held
 * @param isShared whether an acquisition may also succeed once all earlier entries have the same value. Its entry then
 *     does not hold the lock, and fences nothing
 * @param watchedPrefix a prefix of the name whose locks the client follows anyway, or null
 * @param permits the limit of a <i>claim</i>, which leaves the queue with a permit instead of holding the lock. With
 *     0, the claim holds the lock once no permit exists. Null for an ordinary entry
 */
public record LockSpec(
        String name,
        Duration ttl,
        String value,
        boolean isShared,
        @Nullable String watchedPrefix,
        @Nullable Integer permits) {
    /** The limit of a reader's claim. */
    public static final int UNLIMITED = -1;

    private static final int PERMIT_DIGITS = 20;

    /** Creates a request with the default TTL and no value. */
    public LockSpec(String name) {
        this(name, Leases.DEFAULT_TTL, "", false, null, null);
    }

    /** Throws IllegalArgumentException if the TTL is out of range. */
    public LockSpec withTtl(Duration newTtl) {
        var _ = Lifetime.text(newTtl);
        return new LockSpec(name, newTtl, value, isShared, watchedPrefix, permits);
    }

    public LockSpec withValue(String newValue) {
        return new LockSpec(name, ttl, newValue, isShared, watchedPrefix, permits);
    }

    public LockSpec shared() {
        return new LockSpec(name, ttl, value, true, watchedPrefix, permits);
    }

    public LockSpec claiming(int limit) {
        return new LockSpec(name, ttl, value, isShared, watchedPrefix, limit);
    }

    boolean isClaim() {
        return permits != null;
    }

    /** Returns whether the entry's turn may come while an earlier one with the same value is first. */
    boolean passesSharers() {
        return isShared || (permits != null && permits == UNLIMITED);
    }

    boolean takesPermit() {
        return permits != null && permits != 0;
    }

    /** Returns the key of the permit that a claim with this lease receives. */
    public Key permitKey(long lease) {
        String digits = Long.toString(lease);
        return Key.of(name + "/" + "0".repeat(PERMIT_DIGITS - digits.length()) + digits);
    }

    /** Builds the request for this lock. If it {@code queues}, a lock that is held yields a queue entry. */
    LeaseRequest<LockCalls.LockResponse> request(boolean queues, CallOptions options, Leases leases) {
        Cluster cluster = leases.calls().cluster();
        Call<LockCalls.LockResponse> call = LockCalls.acquire(name, ttl, value, queues, permits, options, lease -> {
            var _ = leases.releases().release(lease.id(), cluster, lease.ttl(), null, null);
        });
        boolean mayBatch = !isClaim() || cluster.features().hasAcceptedClaim();
        return new LeaseRequest<>(
                leases, mayBatch ? call : call.batchedAs(null), LockCalls.LockResponse::lease, name, ttl);
    }

    @Override
    public String toString() {
        return "lock " + name;
    }
}
