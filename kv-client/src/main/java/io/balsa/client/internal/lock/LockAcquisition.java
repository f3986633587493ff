package io.balsa.client.internal.lock;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.LeaseLoss;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.StepChain;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.SharedWatches;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock asynchronously. It creates a queue entry, which is a lease that the client renews, and waits until
 * that entry is at the head of the queue. One call is in flight at a time, and each starts the next. A timeout or
 * cancellation revokes the lease, which removes the entry. After an internal error, {@link #recover} continues with the
 * same entry.
 *
 * <pre>
 *   start ─▶ begin ─▶ requestEntry ─▶ onEntryCreated ─▶ await ─▶ polled ─▶ hold
 *              ▲       REQUESTING           │           QUEUED      │        ▲
 *              │                            └─── the lock was free ─│────────┘
 *              └──────── replaceEntry ◀───── the entry was lost ────┘
 * </pre>
 *
 * <p>The entry is {@linkplain RenewingLease#makeResumable resumable} until it holds the lock, so it keeps its position
 * through an outage. A long poll cannot tell a hung server from a busy lock, so it follows the entry's renewals.
 *
 * <p>Each long poll takes a connection. A client with many waits therefore replaces them with {@link SharedWait}s.
 */
public final class LockAcquisition {
    /** The longest wait of one long poll. A longer wait is split into several polls. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);

    /** A client with this many long polls in flight shares a watch for its further waits. */
    private static final int POLLS_MAX = 4;

    /** A shorter wait always polls, because a watch might not even start in that time. */
    private static final Duration SHARED_WAIT_MIN = Duration.ofSeconds(2);

    /** Receives the state of a wait. The methods must not block. */
    public interface Progress {
        Progress IGNORED = new Progress() {};

        /** Like {@link #IGNORED}, if no application callback depends on the result, so that any thread may complete it. */
        Progress BLOCKING = new Progress() {};

        /** Reports that the servers have confirmed the queue entry. */
        default void queued() {}

        /** Reports a failed call, which the acquisition retries. */
        default void retrying(BalsaException error) {}
    }

    /** The state of the queue entry. In every state, the acquisition can end with an {@link #outcome}. */
    private enum State {
        /** There is no entry yet. Its request is in flight, or waits for a retry or for this client's own release. */
        REQUESTING,
        /**
         * Like {@link #REQUESTING}, but the caller does not wait, and the request may overtake this client's own release
         * of the lock. An entry that does not hold the lock is therefore replaced.
         */
        REQUESTING_EARLY,
        /** The entry exists, and long polls wait until it is at the head of the queue. */
        QUEUED,
        /** The entry holds the lock, but cannot use it because no renewal succeeds. It is replaced after one TTL. */
        UNRENEWED
    }

    private final LockSpec lock;
    private final Calls calls;
    private final Leases leases;
    private final SharedWatches watches;
    private final TimeLimit limit;
    private final LeaseLoss.Kind kind;
    private final Progress progress;
    private final CompletableFuture<Held> result = new CompletableFuture<>();
    /**
     * The action that reports the success or failure of the acquisition to the caller. It may run twice. Only the first
     * outcome sets it, so closing the client cannot fail the acquisition and release the lock after the caller has
     * received it.
     */
    private final AtomicReference<@Nullable Runnable> outcome = new AtomicReference<>();

    private final StepChain steps;

    private final RetryPacer.Job job;
    /** Removes the entry that a request with an unknown outcome may have created, or is null if there is none. */
    private final AtomicReference<@Nullable Runnable> undoRequest = new AtomicReference<>();

    // No lock is needed: the asynchronous steps that use these fields run one after another.
    private volatile State state = State.REQUESTING;
    /** Holds the idempotency key, which retries reuse so that they cannot create a second queue entry. */
    private CallOptions options;

    private long requestedAtNanos;
    /** The cluster that responded to the last request for a queue entry. */
    private volatile @Nullable Cluster grantor;

    /** Null in the two requesting states. */
    private volatile @Nullable RenewingLease queueEntry;

    /** Completes when the response to the last request for a queue entry has been handled. */
    private volatile CompletableFuture<?> lastRequest = CompletableFuture.completedFuture(true);

    /** Null unless the current queue entry has shared a watch. */
    private volatile @Nullable SharedWait sharedWait;

    private boolean hasOutlastedPoll;
    private volatile @Nullable CompletableFuture<?> poll;
    private volatile BooleanSupplier isPollOutdated = () -> false;
    /** The last step that had to wait for a retry. It runs at most once. */
    private volatile Runnable delayedStep = () -> {};

    /** Ends the state {@link State#UNRENEWED}, and is valid only in it. */
    private volatile @Nullable TimeLimit unrenewedLimit;

    private String lastError = "";

    /** {@code kind} tells observers whether a loss concerns a lock or a leadership. */
    LockAcquisition(
            LockSpec lock,
            Calls calls,
            Leases leases,
            SharedWatches watches,
            Duration wait,
            LeaseLoss.Kind kind,
            Progress progress) {
        this.lock = lock;
        this.calls = calls;
        this.leases = leases;
        this.watches = watches;
        this.job = leases.newJob();
        this.limit = leases.limit(wait);
        this.kind = kind;
        this.progress = progress;
        this.options = calls.defaults().withIdempotencyKey();
        this.requestedAtNanos = leases.nowNanos();
        this.steps = new StepChain(leases.supervisor(), this::recover);
    }

    /** Returns the held lock. Cancelling it leaves the queue. */
    public CompletableFuture<Held> result() {
        return result;
    }

    /** Returns a future that completes when the queue entry of a cancelled acquisition, or its closed lock, is released. */
    public CompletableFuture<?> released() {
        return lastRequest
                .handle((response, failure) -> true)
                .thenCompose(handled -> leases.releases().ofLock(lock.name()));
    }

    LockAcquisition start() {
        // The caller may see the result and close the client before the cleanup below has run, so make close() wait for
        // that cleanup.
        CompletableFuture<Held> settled = result.whenComplete((held, failure) -> {
            if (failure != null) {
                leaveQueue(); // Cancelled, or out of time.
                cancelPoll();
                job.reset();
                steps.end();
            }
        });
        leases.lifecycle().track(settled, this::clientClosed);
        steps.start(this::begin);
        return this;
    }

    /** Starts a request. A caller that does not wait first lets this client's own release of the lock finish. */
    private void begin() {
        if (limit.isExpired()) {
            state = leases.releases().isDelayed(lock.name()) ? State.REQUESTING_EARLY : State.REQUESTING;
            CompletableFuture<Boolean> released = leases.releases().pending(lock.name());
            var _ = released.whenComplete(
                    steps.after(released, options.deadline(), (done, failure) -> requestFirstEntry()));
        } else {
            requestFirstEntry();
        }
    }

    private void requestFirstEntry() {
        requestedAtNanos = leases.nowNanos();
        requestEntry();
    }

    private void requestEntry() {
        if (isFinished()) {
            return;
        }
        // Wait at most half of the TTL, because a lease that arrived later would be close to expiry.
        Duration inTime = lock.ttl().dividedBy(2);
        Duration deadline = options.deadline().compareTo(inTime) > 0 ? inTime : options.deadline();
        Cluster target = calls.cluster();
        Call<LockCalls.LockResponse> request =
                lock.request(true, options.withDeadline(deadline), target, leases.releases());
        CompletableFuture<LockCalls.LockResponse> response =
                calls.startInternal(request.pacedInBackoff(job).reportingCluster(cluster -> grantor = cluster));
        lastRequest = response.whenComplete(steps.after(response, deadline, (lockResponse, failure) -> {
            if (failure instanceof UnknownOutcomeException) {
                undoRequest.set(() -> leases.releases()
                        .undo(lock.name(), request, LockCalls.LockResponse::lease, target, lock.ttl()));
            }
            if (failure == null) {
                onEntryCreated(lockResponse);
            } else if (isFinished()) {
                leaveQueue();
            } else if (kind == LeaseLoss.Kind.LOCK && lastError.isEmpty() && FailureCodes.isMisconfiguration(failure)) {
                fail(failure);
            } else {
                failed(failure, this::requestEntry);
            }
        }));
        leases.lifecycle().track(lastRequest);
    }

    private void onEntryCreated(LockCalls.LockResponse lockResponse) {
        RenewingLease entry =
                new RenewingLease(lockResponse.lease(), Objects.requireNonNull(grantor), requestedAtNanos, leases);
        queueEntry = leases.startRenewing(entry.forLock(lock.name()).makeResumable(this::renewalEnded));
        boolean mayBeEarly = state == State.REQUESTING_EARLY;
        state = State.QUEUED;
        job.reset();
        progress.queued();
        if (isFinished()) {
            leaveQueue(); // The acquisition ended before this queue entry arrived, so remove it here.
        } else if (lockResponse.holds() && entry.beginActing()) {
            hold(entry);
        } else if (mayBeEarly && !lockResponse.holds()) {
            replaceEntry();
        } else {
            resume(entry);
        }
    }

    private void resume(RenewingLease entry) {
        if (entry.hasEnded()) {
            replaceEntry();
        } else {
            waitInQueue(entry);
        }
    }

    private void waitInQueue(RenewingLease entry) {
        var _ = entry.lost().thenRun(this::cancelPoll);
        await(entry);
    }

    /** Waits until the entry holds the lock, on a shared watch or with one long poll. */
    private void await(RenewingLease entry) {
        if (isFinished()) {
            return;
        }
        Duration left = limit.left();
        if (left.isZero()) {
            failWithTimeout("lock_held", lastError);
            return;
        }
        SharedWait shared = sharedWait(entry, left);
        if (shared != null && shared.isAvailable()) {
            isPollOutdated = () -> false;
            follow(entry, shared.await(left), left.plus(options.deadline()), () -> {});
            return;
        }
        Duration wait = TimeLimit.min(left, WAIT_MAX);
        Call<Holder> call = LockCalls.await(
                        lock.name(), entry.id(), wait, lock.isShared(), calls.pacer()::isBackingOff, options)
                .onlyIn(entry.grantor());
        isPollOutdated = calls.isRouteOutdated();
        CompletableFuture<Holder> next = calls.startLockPoll(call.pacedBy(job));
        poll = next;
        // Cancel the long poll once the caller's wait, plus one call deadline, has passed. During an outage, the poll
        // would otherwise keep retrying until its own, much later deadline.
        Runnable disarm = leases.schedule(left.plus(options.deadline()), () -> next.cancel(false));
        follow(entry, next, call.options().deadline(), disarm);
    }

    /**
     * Returns the entry's shared wait, or null if it polls. A long poll passes a lock on fastest, so the first few waits use
     * one. After it has timed out, they move to a stream that the client has open anyway.
     */
    private @Nullable SharedWait sharedWait(RenewingLease entry, Duration left) {
        if (sharedWait == null
                && left.compareTo(SHARED_WAIT_MIN) >= 0
                && (calls.hasLockPolls(POLLS_MAX) || (hasOutlastedPoll && watches.isInUse()))) {
            sharedWait = new SharedWait(watches, calls, lock.name(), entry);
            if (isFinished()) {
                endSharedWait();
            }
        }
        return sharedWait;
    }

    private void endSharedWait() {
        SharedWait shared = sharedWait;
        if (shared != null) {
            shared.close();
            sharedWait = null;
        }
    }

    private <T> void follow(RenewingLease entry, CompletableFuture<T> next, Duration timeMax, Runnable ended) {
        poll = next;
        calls.countLockWait(next);
        if (isFinished() || entry.hasEnded()) {
            next.cancel(false);
        }
        var _ = next.whenComplete(steps.after(next, timeMax, (holder, failure) -> {
            ended.run();
            polled(entry, failure);
        }));
    }

    private void polled(RenewingLease entry, @Nullable Throwable failure) {
        if (isFinished()) {
            return;
        }
        if (entry.hasEnded()) {
            retry("its queue entry was lost: " + entry, this::replaceEntry);
        } else if (failure == null && entry.beginActing()) {
            progress.queued();
            hold(entry);
        } else if (failure == null) {
            awaitRenewal(entry);
        } else if (failure instanceof CancellationException && limit.isExpired()) {
            failWithTimeout("deadline", "no server responded" + entry.lastFailure());
        } else if (failure instanceof CancellationException) {
            job.reset();
            await(entry);
        } else if (FailureCodes.code(failure).equals("lock_held")) {
            job.reset();
            progress.queued();
            hasOutlastedPoll = true;
            lastError = String.valueOf(failure.getMessage());
            await(entry);
        } else {
            failed(failure, () -> await(entry));
        }
    }

    /** Hands the lock to the caller, unless the acquisition has already failed. */
    private void hold(RenewingLease entry) {
        endSharedWait();
        HeldLock held = new HeldLock(lock.name(), leases.observed(kind, lock.name(), entry));
        Runnable report = () -> {
            result.complete(held);
            if (result.isCompletedExceptionally()) {
                held.close(); // The caller cancelled, and so cannot release the lock.
            }
            steps.end();
        };
        if (!outcome.compareAndSet(null, report)) {
            return;
        }
        if (progress.equals(Progress.BLOCKING)) {
            report.run();
        } else {
            leases.runCallback(report);
        }
    }

    /** Renewals whose responses always come too late keep the lock from every client, so they must end. */
    private void awaitRenewal(RenewingLease entry) {
        if (state == State.QUEUED) {
            unrenewedLimit = leases.limit(lock.ttl());
            state = State.UNRENEWED;
        }
        retry(
                "its queue entry is not renewed" + entry.lastFailure(),
                Objects.requireNonNull(unrenewedLimit).isExpired() ? this::replaceEntry : () -> await(entry));
    }

    private void renewalEnded(@Nullable Throwable failure) {
        if (failure == null) {
            progress.queued();
            if (isPollOutdated.getAsBoolean()) {
                cancelPoll(); // Its server may hang, or be out of reach.
            }
            delayedStep.run();
        } else if (failure instanceof BalsaException error) {
            progress.retrying(error);
        }
    }

    /** Requests a new queue entry after the previous one was lost, or came too early. */
    private void replaceEntry() {
        leaveQueue();
        options = calls.defaults().withIdempotencyKey();
        queueEntry = null;
        state = State.REQUESTING;
        begin();
    }

    private void failed(Throwable failure, Runnable again) {
        if (FailureCodes.isEntryLost(failure)) {
            retry(String.valueOf(failure.getMessage()), this::replaceEntry);
        } else if (FailureCodes.isTransient(failure)) {
            if (failure instanceof BalsaException error && !isFinished()) {
                progress.retrying(error);
            }
            retry(String.valueOf(failure.getMessage()), again);
        } else {
            fail(failure);
        }
    }

    private void retry(String reason, Runnable again) {
        lastError = reason;
        if (limit.isExpired()) {
            failWithTimeout("deadline", lastError);
        } else {
            delayedStep = steps.next(limit.left(), again);
            job.retry(limit.left(), delayedStep);
        }
    }

    /** Continues after an internal error has dropped a step. */
    private void recover() {
        Runnable decided = outcome.get();
        RenewingLease entry = queueEntry;
        cancelPoll();
        if (decided != null) {
            decided.run();
        } else if (isFinished()) {
            leaveQueue();
            steps.end();
        } else {
            retry("the client failed internally", entry == null ? this::requestEntry : () -> resume(entry));
        }
    }

    private void clientClosed() {
        fail(Lifecycle.closed("lock " + OneLine.of(lock.name())));
    }

    private void failWithTimeout(String code, String last) {
        String message = "lock " + OneLine.of(lock.name()) + ": not acquired within " + limit
                + (last.isEmpty() ? "" : ": " + OneLine.of(last));
        fail(new NotAppliedException(code, message));
    }

    private void fail(Throwable failure) {
        Runnable report = () -> {
            result.completeExceptionally(failure);
            leaveQueue();
            steps.end();
        };
        if (outcome.compareAndSet(null, report)) {
            leaveQueue(); // Release the queue entry before the caller can retry.
            leases.runCallback(report);
        }
    }

    private boolean isFinished() {
        return outcome.get() != null || result.isDone() || leases.lifecycle().isClosed();
    }

    private void leaveQueue() {
        endSharedWait();
        RenewingLease left = queueEntry;
        Runnable undo = undoRequest.getAndSet(null);
        if (left != null) {
            left.close();
        } else if (undo != null) {
            undo.run();
        }
    }

    private void cancelPoll() {
        CompletableFuture<?> running = poll;
        if (running != null) {
            running.cancel(false);
        }
    }
}
