package io.balsa.node;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.raft.Envelope;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTransferId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link RaftLoop} on the only thread that may access Raft and the state machine. An iteration (turn) runs at
 * each tick and whenever inputs arrive. Other threads submit inputs through a bounded inbox.
 *
 * <p>After a violated invariant or a disk failure, the loop's state cannot be trusted. The loop stops, and
 * {@code onFailure} is called to halt the server.
 */
public final class RaftThread implements Node, Snapshots.Outcomes {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Timeouts.TICK_MILLIS);

    private final RaftLoop loop;
    private final ScheduledExecutorService thread;
    private final Inbox inbox;
    private final Consumer<Throwable> onFailure;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile NodeStatus status;
    private volatile long lastTurnNanos = System.nanoTime();
    private volatile boolean halted;

    // The following fields are used only by the Raft thread.
    private long nextTick;

    /**
     * When the next tick should start: one tick interval after the start of the last one. Missed ticks are counted from
     * this time, because unlike {@link #nextTick} it is not postponed by a long loop iteration.
     */
    private long dueNanos = System.nanoTime();

    private boolean hasMoreWork;
    private boolean continuationScheduled;
    private boolean finished;

    /**
     * Creates the runner, which stays idle until {@link #start}.
     *
     * @param thread a single-threaded executor, which may also run other non-blocking tasks
     * @param requestsMax the maximum number of queued client requests; further ones are rejected as busy
     * @param messagesMax the maximum number of queued batches of peer messages; further ones are dropped
     */
    public RaftThread(
            RaftLoop loop,
            ScheduledExecutorService thread,
            int requestsMax,
            int messagesMax,
            Consumer<Throwable> onFailure) {
        this.loop = loop;
        this.thread = thread;
        this.inbox = new Inbox(requestsMax, messagesMax, () -> thread.execute(this::turnIfNeeded));
        this.onFailure = onFailure;
        this.status = loop.status();
    }

    public void start() {
        thread.execute(() -> {
            Thread.currentThread().setName("raft");
            nextTick = System.nanoTime() + TICK_NANOS;
            scheduleTick();
        });
    }

    private void scheduleTick() {
        ScheduledFuture<?> unused =
                thread.schedule(this::tickOrFail, nextTick - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Runs a tick, and halts the server on an Error, which would otherwise stop the ticks unnoticed. */
    private void tickOrFail() {
        try {
            tick();
        } catch (Error failure) {
            fail(failure);
        }
    }

    private void tick() {
        if (finished) { // Leave the queued requests for close(), which rejects them.
            return;
        }
        List<Input> inputs = new ArrayList<>(inbox.take());
        // A leader whose backlog makes loop iterations long makes up for missed ticks, to keep its heartbeats on time.
        long due = hasMoreWork && status.isLeader() ? 1 + (System.nanoTime() - dueNanos) / TICK_NANOS : 1;
        dueNanos = System.nanoTime() + TICK_NANOS;
        inputs.addAll(Collections.nCopies((int) Math.max(1, Math.min(due, loop.heartbeatTicks)), RaftLoop::tick));
        turn(inputs, true);
        if (!finished) {
            // After a pause, run a single late tick instead of all the missed ones.
            nextTick = Math.max(nextTick + TICK_NANOS, System.nanoTime());
            scheduleTick();
        }
    }

    private void continueTurning() {
        continuationScheduled = false;
        turnIfNeeded();
    }

    private void turnIfNeeded() {
        if (finished) {
            return;
        }
        List<Input> inputs = inbox.take();
        if (hasMoreWork || !inputs.isEmpty()) {
            turn(inputs, false);
        } else { // A tick has already processed the inputs.
            inbox.turnFinished(loop.settledIndex());
        }
    }

    /** Runs one iteration of the Raft loop and reports any failure, because the executor would only log it. */
    private void turn(List<Input> inputs, boolean tick) {
        if (halted) {
            return;
        }
        try {
            hasMoreWork = loop.turn(inputs);
            lastTurnNanos = System.nanoTime();
            if (tick) {
                status = loop.status();
            }
            if (!hasMoreWork) {
                inbox.turnFinished(loop.settledIndex());
            } else if (!continuationScheduled) {
                // Use schedule() instead of execute(), so that the event loop polls its sockets and timers between
                // iterations. Only one continuation is scheduled at a time, and it also takes any new inputs.
                continuationScheduled = true;
                ScheduledFuture<?> unused = thread.schedule(this::continueTurning, 0, TimeUnit.NANOSECONDS);
            }
        } catch (CorruptStoreException corruption) {
            try {
                loop.stop(); // The server may restart in this process, so complete all pending requests.
            } finally {
                end();
            }
            onFailure.accept(corruption);
        } catch (Throwable failure) { // A violated invariant is an Error, and must also halt the server.
            fail(failure);
        }
    }

    private void fail(Throwable failure) {
        halted = true;
        end();
        onFailure.accept(failure);
    }

    /** Stops the Raft loop without completing pending requests. Thread-safe. {@link #close} must follow. */
    public void halt() {
        halted = true;
    }

    private void end() {
        finished = true;
        ended.countDown();
    }

    /** Stops the loop and completes all pending requests. Blocks until the current iteration has finished. */
    public void close() throws InterruptedException {
        inbox.close();
        thread.execute(() -> {
            if (!finished) {
                try {
                    if (!halted) {
                        loop.stop();
                        status = loop.status();
                    }
                } finally {
                    end();
                }
            }
        });
        ended.await();
        if (halted) {
            return;
        }
        for (Input left : inbox.take()) {
            left.accept(loop); // The stopped loop rejects the request.
        }
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        int ticks = ticks(request.timeoutMillis());
        Refusal refusal = inbox.request(loop -> loop.write(request.command(), request.since(), ticks, reply));
        if (refusal != null) {
            NodeStatus now = status;
            reply.accept(new WriteResult.NotApplied(refusal, now.leader(), now.term()));
        }
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        int ticks = ticks(timeoutMillis);
        rejectRead(inbox.request(loop -> loop.read(query, consistency, ticks, reply)), reply);
    }

    @Override
    public void awaitLock(long lease, boolean keepsQueueEntry, long timeoutMillis, Consumer<ReadResult> reply) {
        int ticks = ticks(timeoutMillis);
        rejectRead(inbox.request(loop -> loop.awaitLock(lease, keepsQueueEntry, ticks, reply)), reply);
    }

    private void rejectRead(@Nullable Refusal refusal, Consumer<ReadResult> reply) {
        if (refusal != null) {
            NodeStatus now = status;
            reply.accept(new ReadResult.Refused(refusal, now.leader(), now.term()));
        }
    }

    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        Refusal refusal = inbox.request(loop -> reply.accept(loop.transferLeadership(target)));
        if (refusal != null) {
            reply.accept(false);
        }
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        int ticks = ticks(timeoutMillis);
        Refusal refusal = inbox.request(loop -> loop.change(change, expectedRevision, ticks, reply));
        if (refusal != null) {
            NodeStatus now = status;
            reply.accept(new ChangeResult.NotApplied(refusal, now.leader(), now.term()));
        }
    }

    /** Sets the initial membership on a server that is waiting for its cluster to be bootstrapped. */
    public void initializeMembership(Membership first) {
        inbox.message(loop -> loop.initializeMembership(first));
    }

    /** Queues messages from other servers. Returns false and drops them if the inbox is full or closed. */
    public boolean receive(List<Envelope> envelopes) {
        Input input = loop -> loop.receive(envelopes);
        if (envelopes.size() == 1
                && envelopes.get(0).message() instanceof Message.AppendEntriesReply reply
                && reply.success()) {
            return inbox.acknowledgement(input, reply.matchIndex());
        }
        return inbox.message(input);
    }

    public void connectionClosed(NodeId peer) {
        inbox.message(loop -> loop.connectionClosed(peer));
    }

    @Override
    public void read(SnapshotChunk chunk) {
        inbox.report(loop -> loop.snapshotResults().read(chunk));
    }

    @Override
    public void readFailed(SnapshotTransferId transfer) {
        inbox.report(loop -> loop.snapshotResults().readFailed(transfer));
    }

    @Override
    public void stored(SnapshotTransferId transfer, long offset, boolean complete) {
        inbox.report(loop -> loop.snapshotResults().stored(transfer, offset, complete));
    }

    @Override
    public void rejected(SnapshotTransferId transfer) {
        inbox.report(loop -> loop.snapshotResults().rejected(transfer));
    }

    @Override
    public Access access() {
        return loop.stateMachine.access();
    }

    @Override
    public NodeStatus status() {
        return status;
    }

    /** Returns the current status, not that of the last tick. Call only on the Raft thread, between loop iterations. */
    public NodeStatus statusNow() {
        return loop.status();
    }

    /**
     * Returns the time since the Raft loop last finished an iteration, which keeps growing while the disk is stalled.
     */
    public long lastTurnAgeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastTurnNanos);
    }

    private static int ticks(long millis) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(1, millis / Timeouts.TICK_MILLIS));
    }
}
