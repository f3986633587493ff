package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed in the background. Either one call or one timer is under way, each begun by the one before it.
 *
 * <pre>
 *   sent       1/4          2/4                2/3              whole ttl
 *    |──────────|────────────|──────────────────|─────────────────────|
 *    renewed    next renewal, and again         lost for good         the servers may end it
 *               with back-off while it fails
 * </pre>
 *
 * <p>The servers count from when they applied the renewal, this client from when it was sent, which is earlier. So the lease is lost here
 * before it is over there, though the clocks may run a tenth apart.
 */
final class RenewingLease implements Lease {
    /** What a call achieves counts from its begin, so it is given up for the next one before long. */
    private static final long CALL_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final long id;
    private final long quarterNanos;
    /** How long it is alive after a renewal. */
    private final long aliveNanos;

    private final Leases home;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private volatile Consumer<String> beforeLost = why -> {};
    private volatile @Nullable String lock;
    private volatile boolean isLeadership;

    // Guarded by this.
    /** When the last successful renewal was sent. */
    private long renewedAtNanos;

    private Backoff backoff;
    private String lastFailure = "";
    private Runnable disarm = () -> {};
    /** Why it is not alive; null: it is. */
    private @Nullable String over;

    private boolean isRenewing;
    private boolean isClosed;
    /** The servers have said so. */
    private boolean isGone;

    /** @param grantedAtNanos when it was asked for */
    RenewingLease(LeaseCalls.Granted granted, long grantedAtNanos, Leases home) {
        this.id = granted.id();
        this.quarterNanos = granted.ttl().toNanos() / 4;
        this.aliveNanos = granted.ttl().toNanos() / 3 * 2;
        this.home = home;
        this.renewedAtNanos = grantedAtNanos;
        this.backoff = newBackoff();
    }

    private Backoff newBackoff() {
        return new Backoff(Math.min(PAUSE_NANOS_MAX, quarterNanos / 2));
    }

    /** Begins to keep it alive. */
    synchronized void keep() {
        renewIn(quarterNanos - (home.nowNanos() - renewedAtNanos));
    }

    /** Sets the timer again after the clock has jumped, or reports the loss. */
    synchronized void reschedule() {
        if (isAlive() && !isRenewing) {
            keep();
        }
    }

    /** Leaves it to expire, without reporting a loss. It can still be closed. */
    void stopRenewing() {
        synchronized (this) {
            over = over == null ? "it was closed" : over;
            disarm.run();
        }
        home.ended(this);
    }

    /** Associates it with a lock, for {@link LeaseRevoker#pending}. */
    RenewingLease forLock(String name) {
        lock = name;
        return this;
    }

    /** Marks it as the lease of an election, which closes it when the leader's task has returned. */
    void forLeadership() {
        isLeadership = true;
    }

    boolean isOfLockOrPermit() {
        return lock != null && !isLeadership;
    }

    private synchronized boolean beginRenewal() {
        boolean wasIdle = !isRenewing;
        isRenewing = true;
        return wasIdle;
    }

    private synchronized void renewIn(long nanos) {
        isRenewing = false;
        disarm.run();
        if (over == null) {
            disarm = home.later(Duration.ofNanos(Math.max(0, nanos)), this::renew);
        }
    }

    private void renew() {
        long left = remaining().toNanos();
        if (left > 0 && beginRenewal()) {
            long sentAtNanos = home.nowNanos();
            Duration deadline = Duration.ofNanos(Math.min(left, CALL_NANOS_MAX));
            var unused = home.renew(id, deadline).whenComplete((granted, failure) -> {
                if (failure == null) {
                    renewed(sentAtNanos);
                } else {
                    failed(failure);
                }
            });
        }
    }

    private synchronized void renewed(long sentAtNanos) {
        // One that comes too late changes nothing: somebody may have been told that the lease is lost.
        if (isAlive()) {
            renewedAtNanos = sentAtNanos;
            backoff = newBackoff();
            lastFailure = "";
            keep();
        }
    }

    private void failed(Throwable failure) {
        String why = OneLine.of(String.valueOf(failure.getMessage()));
        if (failure instanceof BalsaException refused && refused.code().equals("lease_not_found")) {
            synchronized (this) {
                isGone = true;
            }
            lose(why);
            return;
        }
        if (failure instanceof BalsaException refused && Problem.isDenial(refused.code())) {
            lose("the lease renewal was denied: " + why);
            return;
        }
        synchronized (this) {
            if (lastFailure.isEmpty()
                    || !(failure instanceof BalsaException ended)
                    || !ended.attempts().isEmpty()) {
                lastFailure = "; last error: " + why; // The final call may time out before any attempt.
            }
            // Not beyond the moment when it is lost, which is to be told in time.
            renewIn(Math.min(backoff.nextNanos(Duration.ZERO), leftNanos()));
        }
    }

    private synchronized long leftNanos() {
        return over == null ? aliveNanos - (home.nowNanos() - renewedAtNanos) : 0;
    }

    /** From now on it is not alive, whatever comes. */
    void lose(String why) {
        synchronized (this) {
            if (over != null) {
                return;
            }
            over = why;
            disarm.run();
        }
        home.ended(this);
        home.tell(() -> {
            beforeLost.accept(why);
            lost.complete(why);
        });
    }

    /** Is told of the loss before anybody else, who may block. */
    void beforeLost(Consumer<String> told) {
        beforeLost = told;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public boolean isAlive() {
        return !remaining().isZero();
    }

    @Override
    public Duration remaining() {
        synchronized (this) {
            long left = leftNanos();
            if (left > 0) {
                return Duration.ofNanos(left);
            }
            if (over == null) {
                lose("the lease was not renewed within "
                        + Duration.ofNanos(aliveNanos).toMillis() + " ms" + lastFailure);
            }
        }
        return Duration.ZERO;
    }

    @Override
    public CompletableFuture<String> lost() {
        return lost;
    }

    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        stopRenewing();
        if (!isGone()) {
            home.releases().release(id, Duration.ofNanos(4 * quarterNanos), lock);
        }
    }

    private synchronized boolean isGone() {
        return isGone;
    }

    /** For people, not for programs. */
    @Override
    public String toString() {
        String why;
        synchronized (this) {
            why = over;
        }
        return "lease " + id + (why == null ? "" : " is no longer valid: " + why);
    }
}
