package io.balsa.client;

import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.StepChain;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock asynchronously. It takes a place in the queue, which is a lease and is kept alive like any other, and then waits for it to
 * be the first. One call is under way at a time, each begun by the one before it. Whoever gives up ends the lease, and with it the place.
 * After an internal error, {@link #recover} continues with the same place.
 */
final class LockAcquisition {
    /** A server holds a request so long at most; it costs one question more. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);

    private final DistributedLock lock;
    private final Leases home;
    private final TimeLimit limit;
    private final LeaseLoss.Kind kind;
    private final Runnable queued;
    private final CompletableFuture<Held> result = new CompletableFuture<>();
    /**
     * Completes the result, and may run twice. Set by the first of success and failure, so that a closing client never releases a
     * lock that a caller has received.
     */
    private final AtomicReference<@Nullable Runnable> outcome = new AtomicReference<>();

    private final StepChain steps;

    private final Backoff backoff = RecipeFailures.backoff();

    // Of the call under way: read by the next one.
    /** The same until it has brought a place: else one might wait behind oneself. */
    private CallOptions once;

    private long askedAtNanos;
    private volatile @Nullable RenewingLease place;
    private volatile @Nullable CompletableFuture<Holder> poll;
    private String why = "";

    /** @param kind what it would be to lose it */
    LockAcquisition(DistributedLock lock, Leases home, Duration wait, LeaseLoss.Kind kind, Runnable queued) {
        this.lock = lock;
        this.home = home;
        this.limit = new TimeLimit(wait);
        this.kind = kind;
        this.queued = queued;
        this.once = home.newOnce();
        this.askedAtNanos = home.nowNanos();
        this.steps = new StepChain(home.supervisor(), this::recover);
    }

    CompletableFuture<Held> start() {
        // Whoever waits for the result may hear of it, and close the client, before this has run.
        CompletableFuture<Held> settled = result.whenComplete((held, failure) -> {
            if (failure != null) {
                leave(); // Cancelled, or out of time.
                cancelPoll();
                steps.end();
            }
        });
        home.lifecycle().track(settled, this::clientClosed);
        steps.start(this::begin);
        return result;
    }

    private void begin() {
        if (limit.isOver()) {
            CompletableFuture<Boolean> released = home.releases().pending(lock.name());
            var unused = released.whenComplete(steps.after(released, once.deadline(), (done, failure) -> askFirst()));
        } else {
            askFirst();
        }
    }

    private void recover() {
        Runnable decided = outcome.get();
        RenewingLease taken = place;
        cancelPoll();
        if (decided != null) {
            decided.run();
        } else if (isOver()) {
            leave();
            steps.end();
        } else {
            retry("the client failed internally", taken == null ? this::ask : () -> resume(taken));
        }
    }

    private void resume(RenewingLease taken) {
        if (taken.isAlive()) {
            waitInQueue(taken);
        } else {
            askAnew();
        }
    }

    private void askFirst() {
        askedAtNanos = home.nowNanos();
        ask();
    }

    private void clientClosed() {
        fail(Lifecycle.closed("lock " + OneLine.of(lock.name())));
    }

    private boolean isOver() {
        return outcome.get() != null || result.isDone() || home.lifecycle().isClosed();
    }

    private void leave() {
        RenewingLease left = place;
        if (left != null) {
            left.close();
        }
    }

    private void cancelPoll() {
        CompletableFuture<Holder> running = poll;
        if (running != null) {
            running.cancel(false);
        }
    }

    private void ask() {
        if (isOver()) {
            return;
        }
        // What comes after half of the ttl would be about to be lost.
        Duration inTime = lock.ttl().dividedBy(2);
        Duration deadline = once.deadline().compareTo(inTime) > 0 ? inTime : once.deadline();
        CompletableFuture<LockCalls.Placed> response = home.start(LockCalls.acquire(
                lock.name(), lock.ttl(), lock.value(), true, once.with(CallOption.deadline(deadline))));
        home.lifecycle().track(response.whenComplete(steps.after(response, deadline, (placed, failure) -> {
            if (failure == null) {
                hasPlace(placed);
            } else {
                failed(failure, this::ask);
            }
        })));
    }

    private void hasPlace(LockCalls.Placed placed) {
        RenewingLease taken = home.keep(placed.lease(), askedAtNanos).forLock(lock.name());
        place = taken;
        queued.run();
        if (isOver()) {
            leave(); // It was cancelled meanwhile, and nobody else knows this place.
        } else if (!taken.isAlive()) {
            askAnew();
        } else if (placed.holds()) {
            hold(taken);
        } else {
            waitInQueue(taken);
        }
    }

    private void waitInQueue(RenewingLease taken) {
        var unused = taken.lost().thenRun(this::cancelPoll);
        await(taken);
    }

    /** The place is gone. */
    private void askAnew() {
        leave();
        once = home.newOnce();
        place = null;
        askFirst();
    }

    private void await(RenewingLease taken) {
        if (isOver()) {
            return;
        }
        Duration left = limit.left();
        if (left.isZero()) {
            giveUp("lock_held", why);
            return;
        }
        Calls.Call<Holder> call = LockCalls.await(lock.name(), taken.id(), TimeLimit.min(left, WAIT_MAX), once);
        CompletableFuture<Holder> next = home.startLongPoll(call);
        poll = next;
        // The poll's own deadline is more than twice its wait, which in an outage is far beyond the caller's limit.
        Runnable disarm = home.later(left.plus(once.deadline()), () -> next.cancel(false));
        if (isOver() || !taken.isAlive()) {
            next.cancel(false);
        }
        var unused = next.whenComplete(steps.after(next, call.options().deadline(), (holder, failure) -> {
            disarm.run();
            polled(taken, failure);
        }));
    }

    private void polled(RenewingLease taken, @Nullable Throwable failure) {
        if (isOver()) {
            return;
        }
        if (!taken.isAlive()) {
            retry("its queue entry was lost: " + taken, this::askAnew);
        } else if (failure == null) {
            hold(taken);
        } else if (failure instanceof CancellationException) {
            retry("no server responded", () -> await(taken));
        } else if (RecipeFailures.code(failure).equals("lock_held")) {
            why = String.valueOf(failure.getMessage());
            await(taken);
        } else {
            failed(failure, () -> await(taken));
        }
    }

    private void failed(Throwable failure, Runnable again) {
        if (RecipeFailures.isEntryLost(failure)) {
            retry(String.valueOf(failure.getMessage()), this::askAnew);
        } else if (RecipeFailures.isTransient(failure)) {
            retry(String.valueOf(failure.getMessage()), again);
        } else {
            fail(failure);
        }
    }

    private void retry(String reason, Runnable again) {
        why = reason;
        if (limit.isOver()) {
            giveUp("deadline", why);
        } else {
            Duration pause = TimeLimit.min(limit.left(), Duration.ofNanos(backoff.nextNanos(Duration.ZERO)));
            home.later(pause, steps.next(pause, again));
        }
    }

    private void giveUp(String code, String last) {
        String message = "lock " + OneLine.of(lock.name()) + ": not acquired within " + limit
                + (last.isEmpty() ? "" : ": " + OneLine.of(last));
        fail(new NotAppliedException(code, message));
    }

    private void fail(Throwable failure) {
        Runnable report = () -> {
            result.completeExceptionally(failure);
            leave();
            steps.end();
        };
        if (outcome.compareAndSet(null, report)) {
            leave(); // Before the caller can try again.
            home.tell(report);
        }
    }

    private void hold(RenewingLease taken) {
        HeldLock held = new HeldLock(lock.name(), home.observed(kind, lock.name(), taken));
        Runnable report = () -> {
            result.complete(held);
            if (result.isCompletedExceptionally()) {
                held.close(); // Nobody has it who could.
            }
            steps.end();
        };
        if (outcome.compareAndSet(null, report)) {
            home.tell(report);
        }
    }
}
