package io.balsa.client.internal.lease;

import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Cluster;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that yields a lease. Its user sends it, waits for the response and claims the lease. Closing the request
 * revokes a lease that was not claimed. That never aborts the call, because only its response has the lease ID.
 */
public final class LeaseRequest<R> implements AutoCloseable {
    private final Leases leases;
    private final Call<R> call;
    private final Function<R, LeaseCalls.@Nullable Granted> granted;
    private final @Nullable String lock;
    private final @Nullable Duration undoTtl;
    /** The lease counts from here, also if only a repetition of the request gets a response. */
    private final long requestedAtNanos;

    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();
    /** The cluster that has responded to the last call, or that was expected to. */
    private volatile Cluster cluster;

    /** The response to the last call, or null if none was sent, or if its lease is claimed. */
    private @Nullable CompletableFuture<R> response;
    /** The last unknown outcome of the calls before that one. */
    private @Nullable Throwable unknown;

    /**
     * Creates a request that has not been sent.
     *
     * @param granted returns the lease in a response, if it has one
     * @param lock the lock whose next acquisition waits for the release of the lease, or null
     * @param undoTtl the TTL of the lease if an unknown outcome is undone, or null if that lease is left to expire
     */
    public LeaseRequest(
            Leases leases,
            Call<R> call,
            Function<R, LeaseCalls.@Nullable Granted> granted,
            @Nullable String lock,
            @Nullable Duration undoTtl) {
        this.leases = leases;
        this.call = call;
        this.granted = granted;
        this.lock = lock;
        this.undoTtl = undoTtl;
        this.requestedAtNanos = leases.nowNanos();
        this.cluster = leases.calls().cluster();
    }

    /** Creates a grant or a renewal, which is not undone. */
    static LeaseRequest<LeaseCalls.Granted> of(Leases leases, Call<LeaseCalls.Granted> call) {
        return new LeaseRequest<>(leases, call, granted -> granted, null, null);
    }

    /** Sends the request, or repeats it with its idempotency key after a failure. The result must not be cancelled. */
    public CompletableFuture<R> send(Function<Call<R>, CompletableFuture<R>> sender) {
        if (response != null && response.exceptionNow() instanceof UnknownOutcomeException failure) {
            unknown = failure;
        }
        cluster = leases.calls().cluster();
        response = sender.apply(call.reportingCluster(grantor -> cluster = grantor));
        return response;
    }

    /** Returns the lease in the response. The caller must pass it to {@link Leases#startRenewing}. */
    public RenewingLease claim() {
        LeaseCalls.Granted found =
                granted.apply(Objects.requireNonNull(response).resultNow());
        RenewingLease lease = new RenewingLease(Objects.requireNonNull(found), cluster, requestedAtNanos, leases);
        response = null;
        return lock == null ? lease : lease.forLock(lock);
    }

    /** Returns a future that completes once the request is closed, and any revocation has begun. */
    public CompletableFuture<?> settled() {
        return settled;
    }

    @Override
    public void close() {
        CompletableFuture<R> unclaimed = response;
        response = null;
        if (unclaimed == null || call.operation().isRenewal()) { // An adopted lease belongs to another client.
            settled.complete(true);
        } else {
            leases.lifecycle().track(unclaimed.whenComplete(this::discard));
        }
    }

    private void discard(@Nullable R result, @Nullable Throwable failure) {
        LeaseCalls.Granted lease = result == null ? null : granted.apply(result);
        Throwable doubt = failure instanceof UnknownOutcomeException ? failure : unknown;
        if (lease != null) {
            var _ = leases.releases().release(lease.id(), cluster, lease.ttl(), lock, null);
        } else if (failure != null && doubt != null && undoTtl != null) {
            // A proxy may always reject this route, which the recipes can do without.
            boolean mayBeBlocked = call.operation().takesPermit() && FailureCodes.isFromProxy(doubt);
            leases.releases().undo(mayBeBlocked ? null : lock, call, granted, cluster, undoTtl);
        }
        settled.complete(true);
    }
}
