package io.balsa.client.internal.lock;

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
 */
public record LockSpec(
        String name,
        Duration ttl,
        String value,
        boolean isShared,
        @Nullable String watchedPrefix) {
    /** Creates a request with the default TTL and no value. */
    public LockSpec(String name) {
        this(name, Leases.DEFAULT_TTL, "", false, null);
    }

    /** Throws IllegalArgumentException if the TTL is out of range. */
    public LockSpec withTtl(Duration newTtl) {
        var _ = Lifetime.text(newTtl);
        return new LockSpec(name, newTtl, value, isShared, watchedPrefix);
    }

    public LockSpec withValue(String newValue) {
        return new LockSpec(name, ttl, newValue, isShared, watchedPrefix);
    }

    public LockSpec shared() {
        return new LockSpec(name, ttl, value, true, watchedPrefix);
    }

    /** Builds the request for this lock. If it {@code queues}, a lock that is held yields a queue entry. */
    LeaseRequest<LockCalls.LockResponse> request(boolean queues, CallOptions options, Leases leases) {
        Cluster cluster = leases.calls().cluster();
        Call<LockCalls.LockResponse> call = LockCalls.acquire(name, ttl, value, queues, options, lease -> {
            var _ = leases.releases().release(lease.id(), cluster, lease.ttl(), null, null);
        });
        return new LeaseRequest<>(leases, call, LockCalls.LockResponse::lease, name, ttl);
    }

    @Override
    public String toString() {
        return "lock " + name;
    }
}
