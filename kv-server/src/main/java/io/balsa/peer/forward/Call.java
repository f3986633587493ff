package io.balsa.peer.forward;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.OpenRequest;
import io.balsa.node.Refusal;
import io.balsa.node.StallGuard;
import io.balsa.node.Uncertainty;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request for the leader, through all of its attempts. Used by one thread at a time. */
abstract class Call<R> implements OpenRequest.Failures<R> {
    static final byte WRITE = 1;
    static final byte LOCK_WAIT = 2;
    static final byte CHANGE = 3;
    static final byte TRANSFER = 4;

    /** The memory to reserve for a result that contains no key's value. */
    static final int SMALL_RESULT_BYTES = 2 << 10;

    final byte kind;
    private final long deadlineNanos;
    private final Consumer<R> reply;

    /** Null while only the local node has had the call, because the node guards its requests itself. */
    private @Nullable OpenRequest<R> guarded;

    /** The number of attempts that did not reach a leader. */
    int retries;

    /** Whether an earlier attempt may have taken effect. Also read by the thread of the {@link StallGuard}. */
    volatile boolean isUncertain;

    Call(byte kind, long timeoutMillis, Consumer<R> reply) {
        this.kind = kind;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.reply = reply;
    }

    /** Returns the time until the deadline, which is negative once it has passed. */
    final long remainingMillis() {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    }

    /** Ensures that the call completes even if the Raft thread, which forwards it, is blocked. */
    final void trackWith(StallGuard guard) {
        if (guarded == null) {
            long graceMillis = kind == LOCK_WAIT ? Node.LOCK_WAIT_GRACE_MILLIS : 0;
            guarded = new OpenRequest<>(remainingMillis() + graceMillis, this, this::respond);
            guard.track(guarded);
        }
    }

    /** Returns whether the call may be executed; see {@link OpenRequest#start}. */
    final boolean start() {
        return guarded == null || guarded.start();
    }

    final boolean isCompleted() {
        return guarded != null && guarded.isCompleted();
    }

    final void complete(R result) {
        if (guarded == null) {
            respond(result);
        } else {
            guarded.accept(result);
        }
    }

    private void respond(R result) {
        reply.accept(isUncertain ? afterUncertainAttempt(result) : result);
    }

    /** Returns whether the request is retried after a change of leader although it may have taken effect. */
    boolean isRepeatable() {
        return false;
    }

    /** Returns whether the result's outcome is unknown because the leader has stepped down or stopped. */
    boolean isInterrupted(R result) {
        return false;
    }

    /** Returns the result to report if an earlier attempt may have taken effect. */
    R afterUncertainAttempt(R result) {
        return result;
    }

    final void reject(Refusal reason, NodeStatus status) {
        complete(notApplied(reason, reason == Refusal.NO_LEADER ? null : status.leader(), status.term()));
    }

    /** Returns the numeric field of the forwarded request's header, whose meaning depends on the kind of call. */
    abstract long argument();

    /** Returns the encoded body of the forwarded request. */
    abstract ByteBuffer body();

    /**
     * The traffic class of a request. Requests queue only behind those of the same class, so a flood of writes does not
     * delay lease renewals.
     */
    enum Traffic {
        URGENT,
        SMALL,
        LARGE
    }

    /** The traffic class of a request, and the memory to reserve for its result. */
    record Cost(Traffic traffic, int resultBytes) {}

    Cost cost() {
        return new Cost(Traffic.URGENT, SMALL_RESULT_BYTES);
    }

    abstract void runOn(Node node, long timeoutMillis, Consumer<R> then);

    /** Decodes the leader's result. Throws IllegalArgumentException if it is malformed. */
    abstract R decode(byte[] result);

    /** Returns why the request was certainly not executed; null for any other result. */
    abstract @Nullable Refusal refusal(R result);

    /** Completes the request with the leader's result. */
    void received(R result, Node local) {
        complete(result);
    }

    /** Completes a request that was sent and got no result. */
    final void lost(Uncertainty reason, NodeStatus status) {
        R unknown = unknown(reason, status.leader(), status.term());
        if (unknown == null) {
            reject(Refusal.NO_LEADER, status);
        } else {
            complete(unknown);
        }
    }
}
