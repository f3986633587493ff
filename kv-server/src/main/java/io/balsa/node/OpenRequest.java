package io.balsa.node;

import io.balsa.raft.NodeId;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callback of a request that depends on the Raft thread. Either that thread or the {@link StallGuard} completes it,
 * whichever comes first. Thread-safe.
 */
public class OpenRequest<R> implements Consumer<R> {
    private static final int QUEUED = 0;
    private static final int STARTED = 1;
    private static final int COMPLETED = 2;

    @SuppressWarnings("rawtypes") // A class literal has no type arguments.
    private static final AtomicIntegerFieldUpdater<OpenRequest> STATE =
            AtomicIntegerFieldUpdater.newUpdater(OpenRequest.class, "state");

    /** Creates the results of a kind of request that the Raft thread did not complete. */
    public interface Failures<R> {
        R notApplied(Refusal reason, @Nullable NodeId leader, long term);

        /** Returns the result of a request that may still take effect, or null if this kind has no effect. */
        default @Nullable R unknown(Uncertainty reason, @Nullable NodeId leader, long term) {
            return null;
        }
    }

    protected final long deadlineNanos;

    /** The link in the guard's list. */
    @Nullable
    OpenRequest<?> next;

    private volatile int state;

    // Cleared on completion, because the guard and the inbox keep this object for longer.
    private @Nullable Failures<R> failures;
    private @Nullable Consumer<R> reply;

    public OpenRequest(long timeoutMillis, Failures<R> failures, Consumer<R> reply) {
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.failures = failures;
        this.reply = reply;
    }

    /** Records that the request may take effect from now on. Returns false if it has ended and must not be executed. */
    public final boolean start() {
        return STATE.compareAndSet(this, QUEUED, STARTED) || state == STARTED;
    }

    public final boolean isCompleted() {
        return state == COMPLETED;
    }

    @Override
    public final void accept(R result) {
        if (STATE.getAndSet(this, COMPLETED) != COMPLETED) {
            deliver(result);
        }
    }

    /** Ends the request without the Raft thread. One that may still take effect ends only if it {@code isOverdue}. */
    public final void fail(Refusal reason, boolean isOverdue, NodeStatus status) {
        Failures<R> results = failures;
        if (results == null) {
            return;
        }
        R unknown = results.unknown(Uncertainty.COMMIT_TIMEOUT, status.leader(), status.term());
        if (STATE.compareAndSet(this, QUEUED, COMPLETED)) {
            // TIMEOUT describes a read, so any other request that was never started is rejected as busy.
            boolean isBusy = reason == Refusal.TIMEOUT && unknown != null;
            deliver(results.notApplied(isBusy ? Refusal.BUSY : reason, status.leader(), status.term()));
        } else if (unknown == null) {
            accept(results.notApplied(reason, status.leader(), status.term()));
        } else if (isOverdue) {
            accept(unknown);
        }
    }

    private void deliver(R result) {
        Consumer<R> receiver = Objects.requireNonNull(reply);
        reply = null;
        failures = null;
        release();
        receiver.accept(result);
    }

    /** Drops the references to the request's data. */
    protected void release() {}
}
