package io.balsa.client.internal.lease;

import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.StepChain;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that yields a lease. Cancelling the result does not abort the request, because the response has the lease
 * ID that is needed to revoke the lease. The lease is renewed only if the caller receives it.
 */
public final class LeaseRequest<R, T> {
    private final Leases leases;
    private final Call<R> call;
    private final Function<R, LeaseCalls.@Nullable Granted> granted;
    private final BiFunction<R, RenewingLease, T> wrap;
    private final Consumer<RenewingLease> discard;
    private final long requestedAtNanos;
    private final StepChain steps;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();
    private volatile @Nullable RenewingLease lease;
    private volatile @Nullable Cluster grantor;

    /**
     * Creates a request that has not started.
     *
     * @param granted returns the lease in a response. If it has none, the request fails with {@code lock_held}
     * @param discard disposes of a lease that arrives after a cancellation, or while the client is closing
     */
    public LeaseRequest(
            Leases leases,
            Call<R> call,
            Function<R, LeaseCalls.@Nullable Granted> granted,
            BiFunction<R, RenewingLease, T> wrap,
            Consumer<RenewingLease> discard) {
        this.leases = leases;
        this.call = call;
        this.granted = granted;
        this.wrap = wrap;
        this.discard = discard;
        this.requestedAtNanos = leases.nowNanos();
        this.steps = new StepChain(leases.supervisor(), this::recover);
    }

    /** Sends the request with {@code sender}, which determines the thread that completes the result. */
    public CompletableFuture<T> start(Function<Call<R>, CompletableFuture<R>> sender) {
        if (leases.lifecycle().isClosed()) {
            return CompletableFuture.failedFuture(closed());
        }
        leases.lifecycle().track(settled, () -> leases.runCallback(() -> result.completeExceptionally(closed())));
        steps.start(() -> {
            CompletableFuture<R> response = sender.apply(call.reportingCluster(cluster -> grantor = cluster));
            var _ = response.whenComplete(steps.after(response, call.options().deadline(), this::responded));
        });
        return result;
    }

    /** Like {@link #start}, for a lease that blocks other clients, and is therefore undone if the outcome is unknown. */
    public CompletableFuture<T> startFor(
            String lock, Cluster cluster, Duration ttl, Function<Call<R>, CompletableFuture<R>> sender) {
        return start(request -> {
            CompletableFuture<R> response = sender.apply(request);
            var _ = response.whenComplete((_, failure) -> {
                if (failure instanceof UnknownOutcomeException) {
                    // A proxy may always reject this route, which the recipes can do without.
                    boolean mayBeBlocked = call.operation().takesPermit() && FailureCodes.isFromProxy(failure);
                    leases.releases().undo(mayBeBlocked ? null : lock, call, granted, cluster, ttl);
                }
            });
            return response;
        });
    }

    private NotAppliedException closed() {
        return Lifecycle.closed(call.operation().name());
    }

    private void responded(R response, @Nullable Throwable failure) {
        LeaseCalls.Granted found = failure == null ? granted.apply(response) : null;
        if (found == null) {
            settled.complete(true);
            result.completeExceptionally(
                    failure != null
                            ? failure
                            : new NotAppliedException(
                                    "lock_held", call.operation().name() + ": not free"));
        } else {
            RenewingLease kept = leases.startRenewing(found, Objects.requireNonNull(grantor), requestedAtNanos);
            lease = kept;
            T wrapped = wrap.apply(response, kept);
            if (leases.lifecycle().isClosed() || !result.complete(wrapped)) {
                discard.accept(kept);
                result.completeExceptionally(closed());
            }
        }
        settle();
    }

    private void recover() {
        String message = call.operation().name() + ": outcome unknown: the client failed internally";
        result.completeExceptionally(new UnknownOutcomeException("no_answer", message));
        RenewingLease kept = lease;
        if (kept != null && result.isCompletedExceptionally()) {
            discard.accept(kept);
        }
        settle();
    }

    private void settle() {
        settled.complete(true);
        steps.end();
    }
}
