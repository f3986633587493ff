package io.balsa.client.internal.lease;

import io.balsa.client.Consistency;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Revokes closed leases in the background. Thread-safe. */
public final class LeaseRevoker {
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
     * @return a future that completes when the retries have ended
     */
    public CompletableFuture<?> release(
            long lease, Cluster grantor, Duration ttl, @Nullable String lock, @Nullable ReleaseReason reason) {
        CompletableFuture<?> done = revoke(lease, grantor, ttl, reason);
        if (lock != null) {
            track(lock, done);
        }
        return done;
    }

    private CompletableFuture<?> revoke(long lease, Cluster grantor, Duration ttl, @Nullable ReleaseReason reason) {
        CallOptions options =
                reason == null ? calls.defaults() : calls.defaults().withIdempotencyKey(reason.toIdempotencyKey());
        Cleanup<Long> revocation =
                new Cleanup<>(LeaseCalls.release(lease, options).onlyIn(grantor), ttl, (keys, failure) -> {
                    boolean proxyMayObjectToText =
                            reason != null && failure != null && FailureCodes.isFromProxy(failure);
                    return proxyMayObjectToText ? revoke(lease, grantor, ttl, null) : null;
                });
        revocation.send();
        return revocation.done;
    }

    private void track(String lock, CompletableFuture<?> done) {
        CompletableFuture<?> all = byLock.merge(lock, done, (a, b) -> CompletableFuture.allOf(a, b));
        var _ = all.whenComplete((result, failure) -> byLock.remove(lock, all));
    }

    /**
     * Removes the queue entry or permit that a request with an unknown outcome may have created. Only a repetition of that
     * request reveals the entry, and its idempotency key keeps a delayed copy from creating another.
     *
     * <p>Each repetition that arrives renews the entry. If their responses are lost, the repetitions therefore end after
     * one TTL, and the entry expires after another.
     *
     * @param lock the name of the lock, or null if its next acquisition must not wait for this; see {@link #pending}
     */
    public <R> void undo(
            @Nullable String lock,
            Call<R> request,
            Function<R, LeaseCalls.@Nullable Granted> granted,
            Cluster cluster,
            Duration ttl) {
        Cleanup<R> repetition = new Cleanup<>(request.onlyIn(cluster), ttl, (response, _) -> {
            LeaseCalls.Granted lease = response == null ? null : granted.apply(response);
            return lease == null ? null : revoke(lease.id(), cluster, ttl, ReleaseReason.UNUSED);
        });
        if (lock != null) {
            track(lock, repetition.done);
        }
        repetition.sendLater();
    }

    /** Revokes a lease unless it has keys. */
    public void releaseIfUnused(long lease, Cluster grantor, Duration ttl) {
        CallOptions options = calls.defaults().withConsistency(Consistency.LINEARIZABLE);
        lifecycle.track(calls.startInternal(LeaseCalls.info(lease, options).onlyIn(grantor))
                .thenAccept(info -> {
                    if (info.keys() == 0) {
                        var _ = release(lease, grantor, ttl, null, null);
                    }
                }));
    }

    /**
     * Returns a future that completes when this client's releases of the lock have finished, or after the client's
     * deadline. An attempt to acquire the lock without queuing awaits this future first. Otherwise it could fail because
     * the servers still see this client as the holder. During a backoff, waiting would only delay the caller's failure.
     */
    public CompletableFuture<Boolean> pending(String lock) {
        CompletableFuture<?> all = byLock.get(lock);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        if (all == null || calls.pacer().isBackingOff()) {
            ended.complete(true);
        } else {
            Runnable disarm = timer.arm(calls.defaults().deadline(), () -> ended.complete(false));
            var _ = all.whenComplete((result, failure) -> {
                disarm.run();
                ended.complete(true);
            });
        }
        return ended;
    }

    /** Returns a future that completes when the releases of the lock that have begun have ended, however long that takes. */
    public CompletableFuture<?> ofLock(String lock) {
        return byLock.getOrDefault(lock, CompletableFuture.completedFuture(true));
    }

    /** Returns whether a release of the lock waits for the end of a backoff, so that a new request can overtake it. */
    public boolean isDelayed(String lock) {
        return calls.pacer().isBackingOff() && byLock.containsKey(lock);
    }

    /** A call that is repeated until a server responds. A closing client waits for it. */
    private final class Cleanup<T> {
        private final Call<T> call;
        /** Ends the retries after responses that may or may not mean an outage, such as a proxy's. */
        private final TimeLimit limit;

        private final Duration ttl;
        /** Receives the result of each call, and may continue with another cleanup instead of a retry. */
        private final BiFunction<@Nullable T, @Nullable Throwable, @Nullable CompletableFuture<?>> next;

        private final RetryPacer.Job job = calls.pacer().new Job();
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        /** Whether a repeated lock request may have renewed its entry without revealing it. */
        private volatile boolean mayHaveRenewed;

        Cleanup(
                Call<T> call,
                Duration ttl,
                BiFunction<@Nullable T, @Nullable Throwable, @Nullable CompletableFuture<?>> next) {
            this.call = call;
            this.ttl = ttl;
            this.limit = new TimeLimit(ttl, timer::nanoTime);
            this.next = next;
            lifecycle.track(done);
        }

        void send() {
            Duration left = limit.left();
            if (mayHaveRenewed && left.isZero()) {
                done.complete(true);
                return;
            }
            boolean renews = call.operation().grantsLease();
            Call<T> attempt = renews ? call.within(left.isZero() ? ttl.dividedBy(2) : left) : call;
            var _ = calls.startInternal(attempt.pacedInBackoff(job)).whenComplete((result, failure) -> {
                if (renews && failure instanceof UnknownOutcomeException) {
                    mayHaveRenewed = true;
                }
                CompletableFuture<?> successor = next.apply(result, failure);
                if (successor != null) {
                    var unusedToo = successor.thenRun(() -> done.complete(true));
                } else if (failure != null && isRetryable(failure)) {
                    sendLater();
                } else {
                    done.complete(true);
                }
            });
        }

        void sendLater() {
            job.retry(TimeLimit.FOREVER, this::send);
        }

        private boolean isRetryable(Throwable failure) {
            return FailureCodes.isTransient(failure)
                    || (failure instanceof UnknownOutcomeException && !limit.isExpired());
        }
    }
}
