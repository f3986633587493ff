package io.balsa.client.internal.lease;

import io.balsa.client.BalsaException;
import io.balsa.client.Lease;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.Tenure;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed in the background. Each renewal sets a timer for the next, which also starts the client's other
 * renewals that are due soon. Independently, the
 * {@link Supervisor} restarts overdue renewals, detects the loss, and retries reporting it until that succeeds.
 *
 * <pre>
 *   sent       1/4          2/4                2/3              full TTL
 *    |──────────|────────────|──────────────────|─────────────────────|
 *    renewed    next renewal, retried           considered lost       the servers may expire it
 *               with backoff while it fails
 * </pre>
 *
 * <p>The servers count the TTL from when the leader logged the renewal, and the client from when it sent it, which is
 * earlier. The client therefore considers the lease lost before the servers expire it, even if the clock rates differ
 * by 10%.
 *
 * <p>That loss is final, because it makes the lease's user stop acting. A waiter or a registration does not act, so its
 * lease is {@linkplain #makeResumable resumable}: it is merely not alive until a renewal succeeds again.
 */
public final class RenewingLease extends Supervisor.Task implements Lease {
    /**
     * The maximum timeout of one renewal request. A slow response is worth waiting for, because a new request would take
     * as long.
     */
    private static final long CALL_NANOS_MAX = Duration.ofSeconds(20).toNanos();

    /** A holder retries at least this often, however soon its loss is due. */
    private static final long HOLDER_PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    /** The longest time between a waiter's renewals, which also show whether its wait is at a server that responds. */
    private static final long WAITER_PERIOD_NANOS_MAX = Duration.ofMillis(3_750).toNanos();

    /** A preallocated loss reason, usable when the heap is full. {@link #reason} adds the details later. */
    private static final String NOT_RENEWED = "the lease was not renewed";

    private static final String CLOSED = "it was closed";

    /**
     * The client's supervisor thread restarts a renewal or a lease-loss notification that is overdue. This is the
     * longest that it waits before trying again.
     */
    private static final long RETRY_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    /**
     * Whether the lease is renewed. It alternates between the first two states, and leaves them for good.
     *
     * <pre>
     *   ACTING ◀──▶ RESUMABLE             makeResumable, beginActing
     *   either ───▶ STOPPED               stopRenewing, close
     *   either ───▶ LOST ◀──▶ REPORTED    lose, enforce; reportLoss, and back after an error
     * </pre>
     */
    private enum State {
        /** Renewed, and lost once its time runs out, because its user relies on it. */
        ACTING,
        /** Renewed for as long as the servers have it, even after its time has run out. */
        RESUMABLE,
        /** Closed, or left to expire. That is not reported as a loss. */
        STOPPED,
        /** Lost, and no thread is reporting that. */
        LOST,
        /** Lost, and a thread is reporting that or has done so. */
        REPORTED
    }

    /** What {@link #close} has to do at the servers, in any {@link State}. */
    private enum Revocation {
        NEEDED,
        /** The servers have reported that the lease no longer exists. */
        NEEDLESS,
        /** The lease was closed, so closing it again does nothing. */
        SETTLED
    }

    private final long id;
    private final Cluster grantor;
    private final long quarterNanos;
    /** How long the client trusts the lease after a renewal: two thirds of the TTL. */
    private final long aliveNanos;

    private final Leases leases;
    private final RetryPacer.Job job;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stepDownRequest = new CompletableFuture<>();
    private final CompletableFuture<Boolean> revoked = new CompletableFuture<>();
    private volatile Consumer<String> beforeLost = why -> {};
    private volatile @Nullable String lock;
    private volatile boolean isLeadership;
    private volatile boolean wasHeld;
    private volatile boolean areObserversNotified;

    // Guarded by this.
    private State state = State.ACTING;
    private Revocation revocation = Revocation.NEEDED;

    /** When the last successful renewal was sent. */
    private long renewedAtNanos;

    /** Receives the result of each renewal. Valid in {@link State#RESUMABLE}, and null in {@link State#ACTING}. */
    private @Nullable RenewalListener resumer;

    private String lastFailure = "";
    private Runnable disarm = () -> {};
    /** The reason why the lease is lost or closed, or empty while it is renewed. */
    private String endReason = "";

    /** When the next renewal is due; while one is in flight, its deadline. */
    private long renewAtNanos;
    /** Whether the next renewal is a regular one, rather than in flight or a retry. */
    private boolean isOnSchedule;
    /** The earliest time at which the supervisor may restart an overdue renewal or loss report. */
    private long repairAtNanos;

    /** Whether the lease was already lost at the supervisor's previous tick. */
    private boolean isLossOverdue;

    private boolean isGivenUp;

    private @Nullable Thread worker;

    private @Nullable ReleaseReason releaseReason;

    /** Follows the renewals of a resumable lease. */
    public interface RenewalListener {
        /** Reports a renewal if {@code failure} is null, and otherwise why the lease is not alive. Must not block. */
        void renewalEnded(@Nullable Throwable failure);
    }

    /** Creates a lease whose TTL counts from {@code grantedAtNanos}, the time at which it was requested. */
    public RenewingLease(LeaseCalls.Granted granted, Cluster grantor, long grantedAtNanos, Leases leases) {
        this.grantor = grantor;
        this.id = granted.id();
        this.quarterNanos = granted.ttl().toNanos() / 4;
        this.aliveNanos = granted.ttl().toNanos() / 3 * 2;
        this.leases = leases;
        this.renewedAtNanos = grantedAtNanos;
        this.renewAtNanos = grantedAtNanos + quarterNanos;
        this.repairAtNanos = grantedAtNanos;
        this.job = leases.newJob();
    }

    /** Keeps renewing this lease after its time has run out, for as long as the servers have it. */
    public synchronized RenewingLease makeResumable(RenewalListener listener) {
        if (isRenewed()) {
            state = State.RESUMABLE;
            resumer = listener;
        }
        return this;
    }

    /** Makes any later loss final, so that the lease's user may act. Returns false, and does nothing, unless it is alive. */
    public synchronized boolean beginActing() {
        boolean isAlive = isAlive();
        if (isAlive) {
            endResumability();
        }
        return isAlive;
    }

    private synchronized void endResumability() {
        if (state == State.RESUMABLE) {
            state = State.ACTING;
            resumer = null;
            job.mayWait = false;
        }
    }

    // Guarded by this.
    private boolean isRenewed() {
        return state == State.ACTING || state == State.RESUMABLE;
    }

    // Guarded by this.
    private boolean isLost() {
        return state == State.LOST || state == State.REPORTED;
    }

    /** Returns whether the lease is lost or closed. Until then, a resumable lease can become alive again. */
    public synchronized boolean hasEnded() {
        return !isAlive() && !isRenewed();
    }

    synchronized void scheduleRenewal() {
        renewIn(periodNanos() - (leases.nowNanos() - renewedAtNanos));
        isOnSchedule = true;
    }

    // Guarded by this.
    private long periodNanos() {
        return state == State.RESUMABLE && lock != null
                ? Math.min(quarterNanos, WAITER_PERIOD_NANOS_MAX)
                : quarterNanos;
    }

    /** Lets the lease expire without reporting a loss. It can still be closed. Takes effect even with a full heap. */
    public void stopRenewing() {
        synchronized (this) {
            if (!isRenewed()) {
                return;
            }
            state = State.STOPPED;
            endReason = CLOSED;
            leases.supervisor().remove(this);
            disarm.run();
        }
        leases.ended(this);
    }

    /**
     * Sets the thread to interrupt when the lease is lost or another thread closes it, or null for none. Interrupts it
     * now if the lease is already lost.
     */
    public synchronized void interruptOnLoss(@Nullable Thread thread) {
        worker = thread;
        if (isLost()) {
            interruptWorker();
        }
    }

    private synchronized void interruptWorker() {
        Thread thread = worker;
        if (thread != null) {
            thread.interrupt();
            worker = null;
        }
    }

    /**
     * Marks an expired lease as lost, without allocating. The next call, one supervisor tick later, interrupts the
     * thread that uses the lease. The interrupt does not wait for {@link #lost} to complete, which a slow listener or a
     * full heap can delay.
     */
    @Override
    protected synchronized void enforce(long nowNanos) {
        if (isLossOverdue) {
            interruptWorker();
        }
        if (state == State.ACTING && nowNanos - renewedAtNanos >= aliveNanos) {
            markLost(NOT_RENEWED);
        }
        isLossOverdue = isLost();
    }

    /** Restarts an overdue renewal or loss report, including after a machine suspend, during which timers stop. */
    @Override
    protected synchronized void repair(long nowNanos) {
        if (nowNanos - repairAtNanos < 0) {
            return;
        }
        if (state == State.LOST) {
            leases.supervisor().execute(this::reportLoss);
            repairAtNanos = nowNanos + RETRY_NANOS_MAX;

        } else if (isRenewed() && nowNanos - renewAtNanos > Supervisor.TICK_NANOS) {
            leases.schedule(Duration.ZERO, this::renew);
            repairAtNanos = nowNanos + Math.min(quarterNanos / 4, RETRY_NANOS_MAX);
        }
    }

    /** Associates this lease with a lock, for {@link LeaseRevoker#pending}. */
    public RenewingLease forLock(String name) {
        lock = name;
        return this;
    }

    /**
     * Marks this lease as belonging to a leader election. Closing the client does not release such a lease; the
     * election releases it once the leader's task has returned.
     */
    void forLeadership() {
        isLeadership = true;
    }

    /** Notes that the client has learned that this lease holds its lock. */
    public void markHeld() {
        wasHeld = true;
    }

    boolean isOfLockOrPermit() {
        return lock != null && !isLeadership;
    }

    /**
     * Marks the due renewal as started, and returns its deadline. Returns 0 if none is due, for example because the
     * timer and the supervisor both triggered the same renewal and one of them has already started it.
     */
    private synchronized long beginRenewal(long nowNanos, boolean mayBeEarly) {
        // With half a period, any two leases of one TTL are renewed together from their second renewal on.
        long earlyNanos = mayBeEarly ? periodNanos() / 2 : 0;
        if (hasEnded() || nowNanos + earlyNanos - renewAtNanos < 0 || (mayBeEarly && !isOnSchedule)) {
            return 0;
        }
        isOnSchedule = false;
        disarm.run();
        // A holder must retry before its loss, and other leases before the servers expire them after an outage.
        long holderPauseNanos = Math.min(quarterNanos / 4, Math.max(leftNanos() / 10, HOLDER_PAUSE_NANOS));
        job.pauseAtMost(state == State.ACTING ? holderPauseNanos : quarterNanos);
        job.mayWait = state == State.RESUMABLE;
        long deadlineNanos = Math.min(CALL_NANOS_MAX, state == State.ACTING ? leftNanos() : aliveNanos);
        renewAtNanos = nowNanos + deadlineNanos;
        return deadlineNanos;
    }

    private synchronized void renewIn(long nanos) {
        renewAtNanos = leases.nowNanos() + nanos;
        disarm.run();
        if (isRenewed()) {
            disarm = leases.schedule(Duration.ofNanos(Math.max(0, nanos)), this::renew);
        }
    }

    private synchronized boolean isRegularRenewalDue() {
        return isOnSchedule && leases.nowNanos() - renewAtNanos >= 0;
    }

    private void renew() {
        try {
            if (isRegularRenewalDue()) {
                leases.renewAllThatAreDueSoon();
            }
        } catch (Throwable internal) {
            leases.supervisor().report(internal);
        }
        renewIfDue(false);
    }

    /** Starts the renewal that is due. If it {@code mayBeEarly}, it starts only a regular one. Never throws. */
    void renewIfDue(boolean mayBeEarly) {
        try {
            long sentAtNanos = leases.nowNanos();
            long deadlineNanos = beginRenewal(sentAtNanos, mayBeEarly);
            if (deadlineNanos > 0) {
                var _ = leases.renew(id, grantor, Duration.ofNanos(deadlineNanos), job)
                        .whenComplete((granted, failure) -> renewalEnded(sentAtNanos, failure));
            }
        } catch (Throwable internal) {
            leaveToSupervisor(internal);
        }
    }

    private void renewalEnded(long sentAtNanos, @Nullable Throwable failure) {
        try {
            if (failure == null) {
                renewed(sentAtNanos);
                tellResumer(null);
            } else {
                failed(failure);
                if (isResumable()) {
                    leases.schedule(remaining(), () -> tellResumer(failure));
                }
            }
        } catch (Throwable internal) {
            leaveToSupervisor(internal);
        }
    }

    private synchronized boolean isResumable() {
        return state == State.RESUMABLE;
    }

    private void tellResumer(@Nullable Throwable failure) {
        RenewalListener listener;
        synchronized (this) {
            listener = hasEnded() || isAlive() != (failure == null) ? null : resumer;
        }
        if (listener != null) {
            listener.renewalEnded(failure);
        }
    }

    private synchronized void leaveToSupervisor(Throwable internal) {
        renewAtNanos = leases.nowNanos();
        leases.supervisor().report(internal);
    }

    private synchronized void renewed(long sentAtNanos) {
        // Ignore a renewal that succeeds too late, because the loss may already have been reported.
        if (!hasEnded()) {
            renewedAtNanos = sentAtNanos;
            job.reset();
            lastFailure = "";

            scheduleRenewal();
        }
    }

    private void failed(Throwable failure) {
        String why = OneLine.of(String.valueOf(failure.getMessage()));
        if (failure instanceof BalsaException refused && refused.code().equals("lease_not_found")) {
            markGone();
            lose(why);
            return;
        }
        if (FailureCodes.code(failure).equals(Cluster.REPLACED)) {
            lose(Call.CLUSTER_REPLACED);
            return;
        }
        if (failure instanceof BalsaException refused && Problem.isDenial(refused.code())) {
            explain(Tenure.Cause.NOT_RENEWED, "the lease renewal was denied");
            lose("the lease renewal was denied: " + why);
            return;
        }
        if (FailureCodes.code(failure).equals("stepping_down")) {
            stepDownRequest.complete(true);
            synchronized (this) {
                endResumability();
                renewIn(leftNanos()); // No renewal can succeed, so this only reports the loss.
            }
            return;
        }
        synchronized (this) {
            if (lastFailure.isEmpty()
                    || !(failure instanceof BalsaException ended)
                    || !ended.attempts().isEmpty()) {
                // A timeout before any attempt does not replace a more informative error.
                lastFailure = "; last error: " + why;
            }
            if (!hasEnded()) {
                // Retry no later than the expiry, so that the loss is reported on time.
                Duration waitMax = state == State.ACTING ? remaining() : TimeLimit.FOREVER;
                renewAtNanos = leases.nowNanos() + waitMax.toNanos();
                disarm = job.retry(waitMax, () -> renewIn(0));
            }
        }
    }

    private synchronized long leftNanos() {
        return isRenewed() ? aliveNanos - (leases.nowNanos() - renewedAtNanos) : 0;
    }

    /** Marks the lease as permanently lost and reports that asynchronously. Never throws. */
    public void lose(String why) {
        synchronized (this) {
            if (!isRenewed()) {
                return;
            }
            markLost(why);
            repairAtNanos += RETRY_NANOS_MAX;
        }
        try {
            leases.runCallback(this::reportLoss);
        } catch (Throwable internal) {
            leases.supervisor().report(internal);
        }
    }

    /** Like {@link #lose}, for a loss that the lease's user has chosen, and that is therefore not logged. */
    public void giveUp(String why) {
        synchronized (this) {
            isGivenUp |= isRenewed();
        }
        lose(why);
    }

    /** Notes that a request of this client may end the lease, so that a renewal which notices that first logs no loss. */
    public synchronized void expectEnd() {
        isGivenUp = true;
    }

    synchronized boolean isGivenUp() {
        return isGivenUp;
    }

    /** Returns whether this is the lease with which the client has acquired a lock. */
    boolean hasHeld(Fence fence) {
        return wasHeld && id == fence.number() && fence.lock().equals(lock);
    }

    private synchronized void markLost(String why) {
        state = State.LOST;
        endReason = why;
        repairAtNanos = leases.nowNanos() - Supervisor.TICK_NANOS;
    }

    /**
     * Reports the loss to the observers, completes {@link #lost}, and interrupts the thread that uses the lease. After
     * an error, the supervisor calls this method again, which runs any callbacks that were skipped.
     */
    private void reportLoss() {
        synchronized (this) {
            if (state != State.LOST) {
                return;
            }
            state = State.REPORTED;
        }
        try {
            String why = reason();
            synchronized (this) {
                disarm.run();
            }
            leases.ended(this);
            if (!areObserversNotified) {
                beforeLost.accept(why);
                areObserversNotified = true;
            }
            lost.complete(why);
            interruptWorker();
            leases.supervisor().remove(this);
        } catch (Throwable internal) {
            leases.supervisor().report(internal);
            synchronized (this) {
                state = State.LOST;
            }
        }
    }

    /** Returns the reason why the lease is lost or closed, or an empty string while it is alive. */
    private synchronized String reason() {
        if (NOT_RENEWED.equals(endReason)) {
            endReason = stepDownRequest.isDone()
                    ? Tenure.ASKED
                    : NOT_RENEWED + " within " + Duration.ofNanos(aliveNanos).toMillis() + " ms" + lastFailure;
        }
        return endReason;
    }

    /** Returns a suffix for messages with the reason why renewals fail, or an empty string if they do not. */
    public synchronized String lastFailure() {
        return lastFailure;
    }

    /** Completes on the I/O thread once the servers refuse renewals. The lease stays alive for its remaining time. */
    public CompletableFuture<Boolean> stepDownRequest() {
        return stepDownRequest;
    }

    /** See {@link Tenure#explain}. */
    public synchronized void explain(Tenure.Cause cause, String text) {
        if (releaseReason == null && remainingNanos() > 0) {
            releaseReason = new ReleaseReason(cause, text);
        }
    }

    /** Returns what the release of a lock reports, or null for nothing. */
    private synchronized @Nullable ReleaseReason releaseReason(boolean wasOverdue) {
        if (lock == null || (wasHeld && releaseReason != null)) {
            return releaseReason;
        }
        if (!wasHeld) {
            return isLost() || wasOverdue || isLeadership ? ReleaseReason.UNUSED : null;
        }
        if (stepDownRequest.isDone()) {
            return wasOverdue || reason().equals(Tenure.ASKED)
                    ? new ReleaseReason(Tenure.Cause.NOT_RENEWED, "it kept the lock until its time ran out")
                    : new ReleaseReason(Tenure.Cause.RESIGNED, "");
        }
        if (wasOverdue || reason().startsWith(NOT_RENEWED)) {
            return new ReleaseReason(
                    Tenure.Cause.NOT_RENEWED,
                    "no renewal succeeded within " + TimeUnit.NANOSECONDS.toMillis(aliveNanos) + " ms");
        }
        return isLeadership ? new ReleaseReason(Tenure.Cause.RESIGNED, isLost() ? reason() : "") : null;
    }

    /** Sets a listener that is notified of the loss before the callbacks of {@link #lost}, which may block. */
    void beforeLost(Consumer<String> listener) {
        beforeLost = listener;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public boolean isAlive() {
        return remainingNanos() > 0;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    public Cluster grantor() {
        return grantor;
    }

    void loseIfClusterReplaced() {
        if (grantor.isReplaced()) {
            lose(Call.CLUSTER_REPLACED);
        }
    }

    private synchronized long remainingNanos() {
        loseIfClusterReplaced();
        long left = leftNanos();
        if (left <= 0 && state == State.ACTING) {
            lose(NOT_RENEWED);
        }
        return Math.max(0, left);
    }

    @Override
    public CompletableFuture<String> lost() {
        return lost;
    }

    @Override
    public void close() {
        boolean mustRevoke;
        boolean wasOverdue;
        synchronized (this) {
            if (revocation == Revocation.SETTLED) {
                return;
            }
            mustRevoke = revocation == Revocation.NEEDED;
            revocation = Revocation.SETTLED;
            wasOverdue = isRenewed() && leftNanos() <= 0;
        }
        stopRenewing();
        synchronized (this) {
            if (worker != Thread.currentThread()) {
                interruptWorker();
            }
        }
        if (mustRevoke) {
            var _ = leases.releases()
                    .release(id, grantor, Duration.ofNanos(4 * quarterNanos), lock, releaseReason(wasOverdue))
                    .thenRun(() -> revoked.complete(true));
        } else {
            revoked.complete(true);
        }
    }

    /** Returns a future that completes once the revocation that {@link #close} starts has ended. */
    public CompletableFuture<Boolean> revoked() {
        return revoked;
    }

    /** Notes that the servers no longer have the lease, so that closing it sends no request. */
    public synchronized void markGone() {
        if (revocation == Revocation.NEEDED) {
            revocation = Revocation.NEEDLESS;
        }
    }

    @Override
    public String toString() {
        String why = reason();
        return "lease " + id + (why.isEmpty() ? "" : " is no longer valid: " + why);
    }
}
