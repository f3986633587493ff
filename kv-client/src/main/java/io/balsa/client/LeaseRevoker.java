package io.balsa.client;

import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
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
        CallOptions options =
                reason == null ? calls.options() : calls.options(CallOption.idempotencyKey(reason.toIdempotencyKey()));
        CompletableFuture<?> first = new Cleanup<>(
                        LeaseCalls.revoke(lease, options).onlyIn(grantor), ttl, (keys, failure) -> {
                            boolean isDeniedByProxy = reason != null
                                    && failure != null
                                    && RecipeFailures.code(failure).startsWith("http_");
                            if (isDeniedByProxy) {
                                release(lease, grantor, ttl, null, null); // The proxy may object to the text.
                            }
                            return isDeniedByProxy;
                        })
                .send();
        if (lock != null) {
            CompletableFuture<?> all = byLock.merge(lock, first, (a, b) -> CompletableFuture.allOf(a, b));
            var unused = all.whenComplete((result, failure) -> byLock.remove(lock, all));
        }
    }

    /**
     * Removes the queue entry that a lock request with an unknown outcome may have created. Only a repetition of that
     * request reveals the entry, and its idempotency key keeps a delayed copy from creating another.
     */
    void undo(Calls.Call<LockCalls.LockResponse> request, Cluster cluster, Duration ttl) {
        new Cleanup<>(request.onlyIn(cluster), ttl, (entry, failure) -> {
                    if (entry != null) {
                        release(entry.lease().id(), cluster, ttl, entry.name(), ReleaseReason.UNUSED);
                    }
                    return false;
                })
                .sendLater();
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

    /**
     * Returns a future that completes when this client's in-flight releases of the lock have finished. An attempt to
     * acquire the lock without queuing awaits this future first. Otherwise it could fail because the servers still see
     * this client as the holder.
     */
    CompletableFuture<Boolean> pending(String lock) {
        CompletableFuture<?> all = byLock.get(lock);
        return all == null ? CompletableFuture.completedFuture(true) : all.handle((result, failure) -> true);
    }

    /** A call that is repeated until a server responds. A closing client waits for it. */
    private final class Cleanup<T> {
        private final Calls.Call<T> call;
        /** Ends the retries after responses that may or may not mean an outage, such as a proxy's. */
        private final TimeLimit ttl;
        /** Receives the result of each call, and returns true if that needs no retry even after a transient failure. */
        private final BiPredicate<@Nullable T, @Nullable Throwable> isHandled;

        private final RetryPacer.Job job = calls.pacer().new Job();
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();

        Cleanup(Calls.Call<T> call, Duration ttl, BiPredicate<@Nullable T, @Nullable Throwable> isHandled) {
            this.call = call;
            this.ttl = new TimeLimit(ttl, timer::nanoTime);
            this.isHandled = isHandled;
            lifecycle.track(done);
        }

        CompletableFuture<?> send() {
            return calls.startInternal(call.pacedInBackoff(job)).whenComplete((result, failure) -> {
                if (!isHandled.test(result, failure) && failure != null && isRetryable(failure)) {
                    sendLater();
                } else {
                    done.complete(true);
                }
            });
        }

        void sendLater() {
            job.retry(TimeLimit.FOREVER, () -> {
                var unused = send();
            });
        }

        private boolean isRetryable(Throwable failure) {
            return RecipeFailures.isTransient(failure)
                    || (failure instanceof UnknownOutcomeException && !ttl.isExpired());
        }
    }
}
