package io.balsa.client.internal.call;

import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An operation with its options.
 *
 * @param leases the leases that must be alive for the call to start
 * @param pin the only cluster that may serve the call, or null for any
 * @param onServed receives the cluster that has served the call, before the result is delivered
 * @param usesSession whether the call gets a write ID if the cluster offers write sessions
 * @param job the background work that times the call's retries, or null to retry as fast as an application's call
 */
public record Call<T>(
        Operation<T> operation,
        CallOptions options,
        List<Lease> leases,
        @Nullable Pin pin,
        Consumer<Cluster> onServed,
        boolean usesSession,
        RetryPacer.@Nullable Job job) {
    public static final String CLUSTER_REPLACED = "the cluster that granted the lease was replaced";

    /** Ties a call to a cluster. Once that is replaced, the call fails with {@code code} and {@code reason}. */
    record Pin(Cluster cluster, String code, String reason) {}

    public Call(Operation<T> operation, CallOptions options) {
        this(operation, options, List.of(), null, cluster -> {}, false, null);
    }

    public Call<T> requiring(List<Lease> needed) {
        return new Call<>(operation, options, needed, pin, onServed, usesSession, job);
    }

    /** Returns a copy that fails with {@code lease_not_found} once {@code cluster} is replaced. */
    public Call<T> onlyIn(Cluster cluster) {
        return pinned(new Pin(cluster, "lease_not_found", CLUSTER_REPLACED));
    }

    public Call<T> usingSession(boolean uses) {
        return new Call<>(operation, options, leases, pin, onServed, uses, job);
    }

    Call<T> pinned(Pin to) {
        return new Call<>(operation, options, leases, to, onServed, usesSession, job);
    }

    public Call<T> reportingCluster(Consumer<Cluster> listener) {
        return new Call<>(operation, options, leases, pin, listener, usesSession, job);
    }

    public Call<T> with(Operation<T> changed) {
        return new Call<>(changed, options, leases, pin, onServed, usesSession, job);
    }

    /** Returns a copy that can travel in a batch as {@code entry}, unless that is null. */
    public Call<T> batchedAs(@Nullable BatchEntry entry) {
        return with(operation.batchedAs(entry));
    }

    /** Returns a copy whose deadline is at most {@code limit}, which must be positive. */
    public Call<T> within(Duration limit) {
        CallOptions limited = options.withDeadline(TimeLimit.min(options.deadline(), limit));
        return new Call<>(operation, limited, leases, pin, onServed, usesSession, job);
    }

    public Call<T> pacedBy(RetryPacer.Job work) {
        return new Call<>(operation, options, leases, pin, onServed, usesSession, work);
    }

    /** Paces the call only if it starts during a backoff. Otherwise it fails over as fast as an application's call. */
    public Call<T> pacedInBackoff(RetryPacer.Job work) {
        return work.isBackingOff() ? pacedBy(work) : this;
    }

    /** Throws if the cluster or a lease that the call needs is lost. */
    void checkLeases() {
        if (pin != null && pin.cluster().isReplaced()) {
            throw new NotAppliedException(pin.code(), operation.name() + ": not applied: " + pin.reason());
        }
        for (Lease lease : leases) {
            // A resigning leader may still write, because its lease holds the lock until its task has ended.
            Lease backing = lease instanceof LeaseView view ? view.lease() : lease;
            if (!backing.isAlive()) {
                String why = operation.name() + ": not applied: " + lease;
                throw lease instanceof Held ? new FenceLostException(why) : new NotAppliedException("lease_lost", why);
            }
        }
    }
}
