package io.balsa.client;

import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Revokes closed leases in the background. Thread-safe. */
final class LeaseRevoker {
    private final Calls calls;
    private final Scheduler timer;
    private final Lifecycle lifecycle;
    private final Map<String, CompletableFuture<?>> byLock = new ConcurrentHashMap<>();

    LeaseRevoker(Calls calls, Scheduler timer, Lifecycle lifecycle) {
        this.calls = calls;
        this.timer = timer;
        this.lifecycle = lifecycle;
    }

    /**
     * Revokes a lease, retrying until a server responds or the client closes. A lease does not age during an outage, so
     * it would afterwards block other clients, and this one.
     *
     * @param lock the name of the lock that the lease holds or waits for, or null; see {@link #pending}
     */
    void release(long lease, Cluster grantor, Duration ttl, @Nullable String lock, @Nullable ReleaseReason reason) {
        CompletableFuture<?> first = send(lease, grantor, reason, new TimeLimit(ttl, timer::nanoTime), new Backoff());
        if (lock != null) {
            CompletableFuture<?> all = byLock.merge(lock, first, (a, b) -> CompletableFuture.allOf(a, b));
            var unused = all.whenComplete((result, failure) -> byLock.remove(lock, all));
        }
    }

    /** Revokes a lease unless it has keys. */
    void releaseIfUnused(long lease, Cluster grantor, Duration ttl) {
        CallOptions options = calls.options(CallOption.consistency(Consistency.LINEARIZABLE));
        lifecycle.track(calls.startInternal(LeaseCalls.info(lease, options).onlyIn(grantor))
                .thenAccept(info -> {
                    if (info.keys() == 0) {
                        release(lease, grantor, ttl, null, null);
                    }
                }));
    }

    /** {@code unclearLimit} ends the retries after responses that may or may not mean an outage, such as a proxy's. */
    private CompletableFuture<?> send(
            long lease, Cluster grantor, @Nullable ReleaseReason reason, TimeLimit unclearLimit, Backoff backoff) {
        CallOptions options =
                reason == null ? calls.options() : calls.options(CallOption.idempotencyKey(reason.toIdempotencyKey()));
        CompletableFuture<?> call = calls.startInternal(
                        LeaseCalls.revoke(lease, options).onlyIn(grantor))
                .whenComplete((keys, failure) -> {
                    if (failure == null) {
                        return;
                    }
                    boolean isFromProxy = RecipeFailures.code(failure).startsWith("http_");
                    if (isFromProxy && reason != null) {
                        var unused = send(lease, grantor, null, unclearLimit, backoff); // It may object to the text.
                    } else if (RecipeFailures.isTransient(failure)
                            || (failure instanceof UnknownOutcomeException && !unclearLimit.isExpired())) {
                        timer.arm(Duration.ofNanos(backoff.nextNanos(Duration.ZERO)), () -> {
                            var unused = send(lease, grantor, reason, unclearLimit, backoff);
                        });
                    }
                });
        lifecycle.track(call);
        return call;
    }

    /**
     * Returns a future that completes when this client's in-flight releases of the lock have finished. An attempt to
     * acquire the lock without queuing awaits this future first. Otherwise it could fail because the servers still see
     * this client as the holder.
     */
    CompletableFuture<Boolean> pending(String lock) {
        CompletableFuture<?> all = byLock.get(lock);
        return all == null ? CompletableFuture.completedFuture(true) : all.handle((result, failure) -> true);
    }
}
