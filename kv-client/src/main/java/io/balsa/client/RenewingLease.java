package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Supervisor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed in the background. Each renewal sets a timer for the next. Independently of that, the {@link Supervisor}
 * restarts overdue renewals, detects the loss, and retries reporting it until that has succeeded.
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
final class RenewingLease extends Supervisor.Task implements Lease {
    /** What a call achieves counts from its begin, so it is given up for the next one before long. */
    private static final long CALL_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    /** Stands for the full reason, which cannot be built while the heap is full. */
    private static final String NOT_RENEWED = "the lease was not renewed";

    private static final String CLOSED = "it was closed";

    /** How long the supervisor leaves a renewal to the timer, or a report to its thread, before it tries again. */
    private static final long RETRY_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final long id;
    private final long quarterNanos;
    /** How long it is alive after a renewal. */
    private final long aliveNanos;

    private final Leases home;
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private volatile Consumer<String> beforeLost = why -> {};
    private volatile @Nullable String lock;
    private volatile boolean isLeadership;
    private volatile boolean areObserversTold;

    // Guarded by this.
    /** When the last successful renewal was sent. */
    private long renewedAtNanos;

    private Backoff backoff;
    private String lastFailure = "";
    private Runnable disarm = () -> {};
    /** Why it is not alive; null: it is. */
    private @Nullable String over;

    /** When the next renewal is due; while one is in flight, its deadline. */
    private long renewAtNanos;
    /** The supervisor does not intervene before this time. */
    private long repairAtNanos;

    private boolean isLost;
    /** The supervisor has seen the loss before. */
    private boolean isLossOverdue;

    private boolean isReporting;
    private @Nullable Thread worker;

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
        this.renewAtNanos = grantedAtNanos + quarterNanos;
        this.repairAtNanos = grantedAtNanos;
        this.backoff = newBackoff();
    }

    private Backoff newBackoff() {
        return new Backoff(Math.min(PAUSE_NANOS_MAX, quarterNanos / 2));
    }

    /** Begins to keep it alive. */
    synchronized void keep() {
        renewIn(quarterNanos - (home.nowNanos() - renewedAtNanos));
    }

    /** Leaves it to expire, without reporting a loss. It can still be closed. Does not need free memory to take effect. */
    void stopRenewing() {
        synchronized (this) {
            if (over != null) {
                return;
            }
            over = CLOSED;
            home.supervisor().remove(this);
            disarm.run();
        }
        home.ended(this);
    }

    /** Interrupts the thread once when the lease is lost, or now if it already is. Null cancels that. */
    synchronized void interruptOnLoss(@Nullable Thread thread) {
        worker = thread;
        if (isLost) {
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

    /** The worker normally sees {@link #lost} complete first. It is not left waiting for a slow listener, or for memory. */
    @Override
    protected synchronized void enforce(long nowNanos) {
        if (isLossOverdue) {
            interruptWorker();
        }
        if (over == null && nowNanos - renewedAtNanos >= aliveNanos) {
            markLost(NOT_RENEWED);
        }
        isLossOverdue = isLost;
    }

    /** Also covers a suspended machine, whose timers have stopped meanwhile. */
    @Override
    protected synchronized void repair(long nowNanos) {
        if (nowNanos - repairAtNanos < 0) {
            return;
        }
        if (isLost && !isReporting) {
            home.supervisor().execute(this::reportLoss);
            repairAtNanos = nowNanos + RETRY_NANOS_MAX;
        } else if (over == null && nowNanos - renewAtNanos > Supervisor.TICK_NANOS) {
            home.later(Duration.ZERO, this::renew);
            repairAtNanos = nowNanos + Math.min(quarterNanos / 4, RETRY_NANOS_MAX);
        }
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

    /** Returns false if no renewal is due: the timer and the supervisor may both have asked for the same one. */
    private synchronized boolean beginRenewal(long nowNanos, long deadlineNanos) {
        if (nowNanos - renewAtNanos < 0) {
            return false;
        }
        renewAtNanos = nowNanos + deadlineNanos;
        return true;
    }

    private synchronized void renewIn(long nanos) {
        renewAtNanos = home.nowNanos() + nanos;
        disarm.run();
        if (over == null) {
            disarm = home.later(Duration.ofNanos(Math.max(0, nanos)), this::renew);
        }
    }

    private void renew() {
        try {
            long left = remaining().toNanos();
            long sentAtNanos = home.nowNanos();
            long deadlineNanos = Math.min(left, CALL_NANOS_MAX);
            if (left > 0 && beginRenewal(sentAtNanos, deadlineNanos)) {
                var unused = home.renew(id, Duration.ofNanos(deadlineNanos))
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
            } else {
                failed(failure);
            }
        } catch (Throwable internal) {
            leaveToSupervisor(internal);
        }
    }

    private synchronized void leaveToSupervisor(Throwable internal) {
        renewAtNanos = home.nowNanos();
        home.supervisor().report(internal);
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

    /** From now on it is not alive, whatever comes. Never throws. */
    void lose(String why) {
        synchronized (this) {
            if (over != null) {
                return;
            }
            markLost(why);
            repairAtNanos += RETRY_NANOS_MAX;
        }
        try {
            home.tell(this::reportLoss);
        } catch (Throwable internal) {
            home.supervisor().report(internal);
        }
    }

    private synchronized void markLost(String why) {
        over = why;
        isLost = true;
        repairAtNanos = home.nowNanos() - Supervisor.TICK_NANOS;
    }

    /** Completing the future again runs the callbacks that an error kept from running the first time. */
    private void reportLoss() {
        synchronized (this) {
            if (isReporting) {
                return;
            }
            isReporting = true;
        }
        try {
            String why = reason();
            synchronized (this) {
                disarm.run();
            }
            home.ended(this);
            if (!areObserversTold) {
                beforeLost.accept(why);
                areObserversTold = true;
            }
            lost.complete(why);
            interruptWorker();
            home.supervisor().remove(this);
        } catch (Throwable internal) {
            home.supervisor().report(internal);
            synchronized (this) {
                isReporting = false;
            }
        }
    }

    /** Returns why it is not alive, or an empty string. */
    private synchronized String reason() {
        if (NOT_RENEWED.equals(over)) {
            over = NOT_RENEWED + " within " + Duration.ofNanos(aliveNanos).toMillis() + " ms" + lastFailure;
        }
        return over == null ? "" : over;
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
        return remainingNanos() > 0;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    private synchronized long remainingNanos() {
        long left = leftNanos();
        if (left <= 0) {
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
        String why = reason();
        return "lease " + id + (why.isEmpty() ? "" : " is no longer valid: " + why);
    }
}
