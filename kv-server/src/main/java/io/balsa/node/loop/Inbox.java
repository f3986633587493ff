package io.balsa.node.loop;

import io.balsa.node.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Queues inputs for the next iteration (turn) of the Raft loop. Any thread may add inputs, and the Raft thread takes
 * them all at once. Client requests and peer messages have separate limits, so that a flood of requests cannot crowd
 * out messages. Lease renewals have a higher limit than other requests.
 */
final class Inbox {
    static final long NONE = -1;

    private final int requestsMax;
    private final int messagesMax;
    private final Runnable wake;
    private List<Input> inputs = new ArrayList<>();
    private int requests;
    private int messages;

    /** True from the Raft thread's wake-up until {@link #turnFinished}, which checks for inputs that arrived meanwhile. */
    private boolean awake;

    /**
     * A log index that needs no more acknowledgements from followers, or {@link #NONE}. An acknowledgement of this
     * index does not wake the Raft thread.
     */
    private long settledIndex = NONE;

    /** If all queued inputs are acknowledgements of the same log index, that index; otherwise {@link #NONE}. */
    private long acknowledgedIndex = NONE;

    private boolean closed;

    /**
     * @param wake called once when an input arrives while the Raft loop is idle; must not block
     */
    Inbox(int requestsMax, int messagesMax, Runnable wake) {
        this.requestsMax = requestsMax;
        this.messagesMax = messagesMax;
        this.wake = wake;
    }

    /**
     * Queues {@code count} client requests as one input, which may exceed the limit if that has not been reached yet.
     * Returns null on success, otherwise the reason for rejecting them.
     */
    @Nullable
    Refusal requests(Input input, int count) {
        return requests(input, count, requestsMax);
    }

    /** Like {@link #requests(Input, int)}, for a request that renews leases. */
    @Nullable
    Refusal renewal(Input input) {
        return requests(input, 1, 2L * requestsMax);
    }

    private @Nullable Refusal requests(Input input, int count, long limit) {
        boolean needsWakeUp;
        synchronized (this) {
            if (closed) {
                return Refusal.STOPPING;
            }
            if (requests >= limit) {
                return Refusal.BUSY;
            }
            requests += count;
            needsWakeUp = add(input, NONE);
        }
        wakeIf(needsWakeUp);
        return null;
    }

    /** Queues peer messages. Returns false and drops them if the inbox is full or closed, which Raft tolerates. */
    boolean message(Input input) {
        return message(input, NONE);
    }

    /**
     * Queues a follower's acknowledgement of the log up to {@code index}, like {@link #message(Input)}. If the leader
     * needs no more acknowledgements of that index, the Raft thread is not woken, and handles this one with the next
     * input.
     */
    boolean acknowledgement(Input input, long index) {
        return message(input, index);
    }

    private boolean message(Input input, long acknowledged) {
        boolean needsWakeUp;
        synchronized (this) {
            if (closed || messages >= messagesMax) {
                return false;
            }
            messages++;
            needsWakeUp = add(input, acknowledged);
        }
        wakeIf(needsWakeUp);
        return true;
    }

    /** Queues the result of a background task. It is exempt from the limits, because the loop bounds its tasks. */
    void report(Input input) {
        boolean needsWakeUp;
        synchronized (this) {
            needsWakeUp = !closed && add(input, NONE);
        }
        wakeIf(needsWakeUp);
    }

    private boolean add(Input input, long acknowledged) {
        acknowledgedIndex = inputs.isEmpty() || acknowledged == acknowledgedIndex ? acknowledged : NONE;
        inputs.add(input);
        return claimWakeUp();
    }

    private boolean claimWakeUp() {
        boolean claimed = !awake && needsTurn();
        awake |= claimed;
        return claimed;
    }

    /** Returns whether any queued input needs an iteration of the Raft loop. */
    synchronized boolean needsTurn() {
        return !inputs.isEmpty() && (acknowledgedIndex == NONE || acknowledgedIndex != settledIndex);
    }

    /** Wakes the Raft thread if needed. Called outside the lock, because waking a thread is a system call. */
    private void wakeIf(boolean needsWakeUp) {
        if (needsWakeUp) {
            wake.run();
        }
    }

    /** Removes and returns all inputs in arrival order. The caller must call {@link #turnFinished} afterwards. */
    synchronized List<Input> take() {
        List<Input> taken = inputs;
        inputs = new ArrayList<>(Math.max(16, taken.size()));
        requests = 0;
        messages = 0;
        awake = true;
        return taken;
    }

    /**
     * Marks the end of an iteration of the Raft loop, and requests another if inputs have arrived meanwhile.
     *
     * @param settled the log index whose acknowledgements are redundant and need not wake the loop, or -1 if there is
     *     none
     */
    void turnFinished(long settled) {
        boolean needsWakeUp;
        synchronized (this) {
            settledIndex = settled;
            awake = false;
            needsWakeUp = claimWakeUp();
        }
        wakeIf(needsWakeUp);
    }

    /** Rejects further inputs. Inputs that are already queued can still be taken. */
    synchronized void close() {
        closed = true;
    }
}
