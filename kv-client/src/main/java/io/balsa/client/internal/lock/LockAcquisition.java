package io.balsa.client.internal.lock;

import io.balsa.client.BalsaException;
import io.balsa.client.Holder;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseLoss;
import io.balsa.client.LockInfo;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.FailureCodes;
import io.balsa.client.internal.lease.LeaseRequest;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock on one thread. It creates a queue entry, which is a lease that the client renews, and waits until that
 * entry is at the head of the queue. Closing it leaves the queue, unless it has returned the lock.
 *
 * <p>The entry is {@linkplain RenewingLease#makeResumable resumable} until it holds the lock, so it keeps its position
 * through an outage. A long poll cannot tell a hung server from a busy lock, so it follows the entry's renewals.
 */
public final class LockAcquisition implements AutoCloseable {
    /** How many waiters after the holder the servers examine when they admit the sharer of a lock. */
    private static final int SHARERS_MAX = 63;

    /** Receives the state of a wait. The methods must not block. */
    public interface Progress {
        Progress IGNORED = new Progress() {};

        /** Reports that the servers have confirmed the queue entry. */
        default void queued() {}

        /** Reports a failed call, which the acquisition retries. */
        default void retrying(BalsaException error) {}
    }

    private final Locks locks;
    private final Calls calls;
    private final Leases leases;
    private final LockSpec lock;
    private final Waiter waiter;
    private final Progress progress;
    /** Whether a renewal of the entry has succeeded since the thread last looked. */
    private final AtomicBoolean hasRenewed = new AtomicBoolean();

    /** The request for the current entry. Its retries share an idempotency key, so they cannot create a second one. */
    private @Nullable LeaseRequest<LockCalls.LockResponse> request;
    /** The response to a call that has been sent and not awaited yet. */
    private @Nullable CompletableFuture<LockCalls.LockResponse> response;
    /** Also read by {@link #cancel}. */
    private volatile @Nullable RenewingLease entry;

    private @Nullable SharedWait wait;
    /** A shared lock cannot be acquired until its holder's fencing token is greater than this. */
    private long blocker;

    private boolean isFirst;
    private boolean isHeld;
    private String lastError = "";

    LockAcquisition(Locks locks, LockSpec lock, Waiter waiter, Progress progress) {
        this.locks = locks;
        this.calls = locks.calls;
        this.leases = locks.leases;
        this.lock = lock;
        this.waiter = waiter;
        this.progress = progress;
    }

    /** Returns the lock, or throws if the waiter's time limit passes first. */
    public HeldLock acquire() {
        HeldLock held = awaitTurn(waiter.limit());
        if (held == null) {
            throw timeout("lock_held");
        }
        return held;
    }

    /** Returns the lock, or null if another entry still precedes this one after that time. The caller may then wait again. */
    public @Nullable HeldLock awaitTurn(TimeLimit time) {
        while (true) {
            try {
                RenewingLease queued = Objects.requireNonNullElseGet(entry, this::join);
                while (!isFirst && !time.isExpired()) {
                    isFirst = awaitChange(queued, time);
                }
                return isFirst ? hold(queued) : null;
            } catch (BalsaException failure) {
                prepareRetry(failure);
            }
        }
    }

    /** Creates the queue entry. A caller that does not wait first lets this client's own release of the lock finish. */
    private RenewingLease join() {
        while (true) {
            // A request that overtakes that release finds the lock held, and must be replaced.
            boolean mayBeEarly = false;
            if (request == null && waiter.limit().isExpired()) {
                mayBeEarly = leases.releases().isDelayed(lock.name());
                waiter.get(leases.releases().pending(lock.name()));
            }
            if (response == null) {
                waiter.check();
                send();
            }
            CompletableFuture<LockCalls.LockResponse> sent = Objects.requireNonNull(response);
            response = null;
            isFirst = waiter.join(sent).holds();
            RenewingLease created = Objects.requireNonNull(request).claim().makeResumable(this::renewalEnded);
            entry = created;
            waiter.wakeOn(leases.startRenewing(created).lost());
            confirmed();
            if (isFirst || !mayBeEarly) {
                return created;
            }
            leaveQueue();
        }
    }

    /** Sends the request for an entry without blocking. Another thread may call it before the acquisition starts. */
    void send() {
        if (request == null) {
            // Wait at most half of the TTL, because a lease that arrived later would be close to expiry.
            CallOptions options = calls.defaults()
                    .withIdempotencyKey()
                    .withDeadline(TimeLimit.min(
                            calls.defaults().deadline(), lock.ttl().dividedBy(2)));
            request = lock.request(true, options, leases);
        }
        response = request.send(call -> calls.startInternal(waiter.paced(call)));
    }

    /** Waits for the next news of the lock, and returns whether the entry's turn has come. */
    private boolean awaitChange(RenewingLease queued, TimeLimit time) {
        if (wait == null) {
            wait = locks.newWait(lock, queued.id(), waiter);
        }
        boolean isTurn = wait.mustPoll() ? poll(wait, queued, time) : watch(wait, queued, time);
        checkNotLost(queued);
        return isTurn;
    }

    private boolean watch(SharedWait shared, RenewingLease queued, TimeLimit time) {
        shared.watch(() -> holder(shared) == queued.id() || mayShare(shared) || queued.hasEnded(), time.left());
        if (holder(shared) == queued.id()) {
            return true;
        }
        // At the end, ask the servers, because the stream may be behind, or may not have noticed an outage yet.
        return (mayShare(shared) || time.isExpired()) && !queued.hasEnded() && readTurn(queued, holder(shared));
    }

    private static long holder(SharedWait shared) {
        KeyValue holder = lastHolder(shared);
        return holder == null ? 0 : holder.lease();
    }

    /** Returns null if the stream has shown nothing yet, or a free lock. */
    private static @Nullable KeyValue lastHolder(SharedWait shared) {
        Subscription.Sighting seen = shared.last();
        return seen == null ? null : seen.entry();
    }

    private boolean mayShare(SharedWait shared) {
        KeyValue holder = lastHolder(shared);
        return lock.isShared()
                && holder != null
                && holder.lease() > blocker
                && holder.valueText().equals(lock.value());
    }

    /** Reads whether it is the entry's turn. {@code seen} is the holder that the stream has shown. */
    private boolean readTurn(RenewingLease queued, long seen) {
        Call<LockInfo> read = LockCalls.info(lock.name(), lock.isShared(), waiter.linearizable());
        LockInfo info;
        try {
            info = waiter.get(calls.startInternal(read.onlyIn(queued.grantor())));
        } catch (NotAppliedException failure) {
            throw failure.code().equals("not_held") ? entryLost("its queue entry was lost") : failure;
        }
        confirmed();
        lastError = "the lock is held with fencing token " + info.holder().fence();
        blocker = Math.max(seen, info.holder().fence());
        boolean isAlike = lock.isShared() && info.holder().value().equals(lock.value());
        return info.holder().fence() == queued.id() || (isAlike && isAmongSharers(queued, info.queue()));
    }

    /** Returns whether only a few entries precede this one, all with its value. Otherwise notes which must go first. */
    private boolean isAmongSharers(RenewingLease queued, List<LockInfo.QueueEntry> queue) {
        for (int i = 0; i < queue.size(); i++) {
            LockInfo.QueueEntry next = queue.get(i);
            if (!next.value().equals(lock.value())) {
                blocker = next.lease();
                return false;
            }
            if (i >= SHARERS_MAX) {
                blocker = queue.get(i - SHARERS_MAX).lease() - 1;
            }
            if (next.lease() == queued.id()) {
                return i < SHARERS_MAX;
            }
        }
        return false;
    }

    private boolean poll(SharedWait shared, RenewingLease queued, TimeLimit time) {
        Duration duration = TimeLimit.min(time.left(), SharedWait.POLL_MAX);
        Call<Holder> call = LockCalls.await(
                lock.name(), queued.id(), duration, lock.isShared(), calls.pacer()::isBackingOff, calls.defaults());
        BooleanSupplier isRouteOutdated = calls.isRouteOutdated(); // Its server may then hang, or be out of reach.
        BooleanSupplier isObsolete =
                () -> queued.hasEnded() || (hasRenewed.getAndSet(false) && isRouteOutdated.getAsBoolean());
        CompletableFuture<Holder> poll =
                calls.startLockPoll(call.onlyIn(queued.grantor()).pacedBy(waiter.job()));
        // During an outage, the poll would keep retrying until its own, much later deadline.
        if (!shared.poll(poll, isObsolete, time.left().plus(calls.defaults().deadline()))) {
            if (time.isExpired()) {
                throw new NotAppliedException("deadline", "no server responded" + queued.lastFailure());
            }
            waiter.succeeded();
            return false;
        }
        try {
            calls.join(poll);
        } catch (NotAppliedException failure) {
            if (!failure.code().equals("lock_held")) {
                throw failure;
            }
            lastError = String.valueOf(failure.getMessage());
            if (duration.equals(SharedWait.POLL_MAX) && locks.watches.isInUse()) {
                shared.endHandoff(); // A long wait moves to a stream that the client has open anyway.
            }
        }
        confirmed();
        return !poll.isCompletedExceptionally();
    }

    /** Hands out the lock once its lease is alive. Renewals that always come too late would keep it from every client. */
    private HeldLock hold(RenewingLease queued) {
        endWait();
        if (!queued.beginActing()) {
            Duration timeMax = TimeLimit.min(lock.ttl(), waiter.limit().left());
            waiter.await(() -> queued.isAlive() || queued.hasEnded(), timeMax);
            checkNotLost(queued);
            if (!queued.beginActing()) {
                throw entryLost("its queue entry is not renewed" + queued.lastFailure());
            }
        }
        progress.queued();
        boolean isElection = waiter.kind() == Waiter.Kind.BACKGROUND;
        LeaseLoss.Kind kind = isElection ? LeaseLoss.Kind.LEADERSHIP : LeaseLoss.Kind.LOCK;
        HeldLock held = new HeldLock(lock.name(), leases.observed(kind, lock.name(), queued));
        isHeld = true;
        return held;
    }

    /** Waits until the next attempt may start, or throws if there must be none. */
    private void prepareRetry(BalsaException failure) {
        waiter.check();
        if (FailureCodes.isEntryLost(failure)) {
            leaveQueue();
        } else if (waiter.isTransient(failure)) {
            progress.retrying(failure);
        } else {
            throw failure;
        }
        lastError = String.valueOf(failure.getMessage());
        if (waiter.limit().isExpired()) {
            throw timeout("deadline");
        }
        hasRenewed.set(false);
        waiter.backOff(hasRenewed::get);
        if (entry != null && waiter.limit().isExpired()) {
            throw timeout("deadline");
        }
    }

    private void confirmed() {
        waiter.succeeded();
        progress.queued();
    }

    private void renewalEnded(@Nullable Throwable failure) {
        if (failure == null) {
            progress.queued();
            hasRenewed.set(true);
            waiter.wake();
        } else if (failure instanceof BalsaException error) {
            progress.retrying(error);
        }
    }

    private static void checkNotLost(RenewingLease queued) {
        if (queued.hasEnded()) {
            throw entryLost("its queue entry was lost: " + queued);
        }
    }

    private static NotAppliedException entryLost(String message) {
        return new NotAppliedException("lease_lost", message);
    }

    private NotAppliedException timeout(String code) {
        String last = lastError.isEmpty() ? "" : ": " + OneLine.of(lastError);
        return new NotAppliedException(
                code, "lock " + OneLine.of(lock.name()) + ": not acquired within " + waiter.limit() + last);
    }

    /** Aborts the acquisition from another thread, and releases its entry, even if that holds the lock. */
    public void cancel() {
        waiter.cancel();
        RenewingLease queued = entry;
        if (queued != null) {
            queued.close();
        }
    }

    /** Returns a future that completes when a closed acquisition's entry, or its closed lock, is released. */
    public CompletableFuture<Boolean> released() {
        CompletableFuture<?> settled = request == null ? CompletableFuture.completedFuture(true) : request.settled();
        return settled.thenCompose(_ -> leases.releases().ofLock(lock.name())).thenApply(_ -> true);
    }

    private void endWait() {
        if (wait != null) {
            wait.close();
            wait = null;
        }
    }

    private void leaveQueue() {
        close();
        entry = null;
        request = null;
        isFirst = false;
        blocker = 0;
    }

    @Override
    public void close() {
        RenewingLease queued = entry;
        if (queued != null && !isHeld) {
            queued.close();
        }
        if (request != null) {
            request.close();
        }
        endWait();
    }
}
