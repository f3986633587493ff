package io.balsa.client;

import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock asynchronously. It takes a place in the queue, which is a lease and is kept alive like any other, and then waits for it to
 * be the first. One call is under way at a time, each begun by the one before it. Whoever gives up ends the lease, and with it the place.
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
    /** Set by the first of success and failure, so that a closing client never releases a lock that a caller has received. */
    private final AtomicBoolean isDecided = new AtomicBoolean();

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
    }

    CompletableFuture<Held> start() {
        // Whoever waits for the result may hear of it, and close the client, before this has run.
        CompletableFuture<Held> settled = result.whenComplete((held, failure) -> {
            if (failure != null) {
                leave(); // Cancelled, or out of time.
                cancelPoll();
            }
        });
        home.lifecycle().track(settled, this::clientClosed);
        if (limit.isOver()) {
            var unused = home.releases().pending(lock.name()).whenComplete((done, failure) -> askFirst());
        } else {
            askFirst();
        }
        return result;
    }

    private void askFirst() {
        askedAtNanos = home.nowNanos();
        ask();
    }

    private void clientClosed() {
        fail(Lifecycle.closed("lock " + OneLine.of(lock.name())));
    }

    private boolean isOver() {
        return isDecided.get() || result.isDone() || home.lifecycle().isClosed();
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
        home.lifecycle()
                .track(home.start(LockCalls.acquire(
                                lock.name(), lock.ttl(), lock.value(), true, once.with(CallOption.deadline(deadline))))
                        .whenComplete((placed, failure) -> {
                            if (failure == null) {
                                hasPlace(placed);
                            } else {
                                failed(failure, this::ask);
                            }
                        }));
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
            var unused = taken.lost().thenRun(this::cancelPoll);
            await(taken);
        }
    }

    /** The place is gone. */
    private void askAnew() {
        leave();
        place = null;
        once = home.newOnce();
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
        CompletableFuture<Holder> next =
                home.startLongPoll(LockCalls.await(lock.name(), taken.id(), TimeLimit.min(left, WAIT_MAX), once));
        poll = next;
        // The poll's own deadline is more than twice its wait, which in an outage is far beyond the caller's limit.
        Runnable disarm = home.later(left.plus(once.deadline()), () -> next.cancel(false));
        if (isOver() || !taken.isAlive()) {
            next.cancel(false);
        }
        var unused = next.whenComplete((holder, failure) -> {
            disarm.run();
            polled(taken, failure);
        });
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
            home.later(TimeLimit.min(limit.left(), Duration.ofNanos(backoff.nextNanos(Duration.ZERO))), again);
        }
    }

    private void giveUp(String code, String last) {
        String message = "lock " + OneLine.of(lock.name()) + ": not acquired within " + limit
                + (last.isEmpty() ? "" : ": " + OneLine.of(last));
        fail(new NotAppliedException(code, message));
    }

    private void fail(Throwable failure) {
        if (isDecided.compareAndSet(false, true)) {
            leave(); // Before the caller can try again.
            home.tell(() -> result.completeExceptionally(failure));
        }
    }

    private void hold(RenewingLease taken) {
        if (!isDecided.compareAndSet(false, true)) {
            return;
        }
        HeldLock held = new HeldLock(lock.name(), home.observed(kind, lock.name(), taken));
        home.tell(() -> {
            if (!result.complete(held)) {
                held.close(); // Nobody has it who could.
            }
        });
    }
}
