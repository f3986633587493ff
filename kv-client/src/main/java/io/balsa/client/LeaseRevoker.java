package io.balsa.client;

import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

    // Guarded by this. Of the revocations that have failed for their TTL, only the probe is retried.
    private final List<Revocation> parked = new ArrayList<>();
    private @Nullable Revocation probe;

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
        CompletableFuture<?> first = new Revocation(lease, grantor, ttl, reason).send();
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

    /** Returns whether the revocation is the one that probes. Otherwise it is parked. */
    private synchronized boolean probeOrPark(Revocation overdue) {
        if (probe != null && probe != overdue) {
            parked.add(overdue);
            return false;
        }
        probe = overdue;
        return true;
    }

    /** Returns the parked revocations, which may succeed now that one has ended. */
    private synchronized List<Revocation> unpark(Revocation ended) {
        if (probe == ended) {
            probe = null;
        }
        List<Revocation> all = List.copyOf(parked);
        parked.clear();
        return all;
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

    /** The revocation of one lease, which has at most one call in flight. */
    private final class Revocation {
        private final long lease;
        private final Cluster grantor;
        /** Also ends the retries after responses that may or may not mean an outage, such as a proxy's. */
        private final TimeLimit ttl;

        private final Backoff backoff = new Backoff();
        private volatile @Nullable ReleaseReason reason;

        Revocation(long lease, Cluster grantor, Duration ttl, @Nullable ReleaseReason reason) {
            this.lease = lease;
            this.grantor = grantor;
            this.ttl = new TimeLimit(ttl, timer::nanoTime);
            this.reason = reason;
        }

        CompletableFuture<?> send() {
            ReleaseReason why = reason;
            CallOptions options =
                    why == null ? calls.options() : calls.options(CallOption.idempotencyKey(why.toIdempotencyKey()));
            CompletableFuture<?> call = calls.startInternal(
                            LeaseCalls.revoke(lease, options).onlyIn(grantor))
                    .whenComplete((keys, failure) -> ended(failure));
            lifecycle.track(call);
            return call;
        }

        private void resend() {
            var unused = send();
        }

        private void ended(@Nullable Throwable failure) {
            if (failure != null
                    && reason != null
                    && RecipeFailures.code(failure).startsWith("http_")) {
                reason = null; // The proxy may object to the text.
                resend();
            } else if (failure == null || !isRetryable(failure)) {
                unpark(this).forEach(Revocation::resend);
            } else if (!ttl.isExpired() || probeOrPark(this)) {
                timer.arm(Duration.ofNanos(backoff.nextNanos(Duration.ZERO)), this::resend);
            }
        }

        private boolean isRetryable(Throwable failure) {
            return RecipeFailures.isTransient(failure)
                    || (failure instanceof UnknownOutcomeException && !ttl.isExpired());
        }
    }
}
