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
import java.nio.ByteBuffer;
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
 * The only thread that touches Raft and the state: turns its {@link RaftLoop} whenever something came in, and at each
 * tick. Everything else reaches it through its bounded inbox. When the loop fails, by a broken invariant or a failed
 * disk, nothing it holds may be trusted any more: no turn follows, and {@code onFailure} is told, which halts the server.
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

    // Of the thread.
    private long nextTick;

    /** One tick after the last one began; unlike {@link #nextTick}, a long turn does not move it. */
    private long dueNanos = System.nanoTime();

    private boolean more;
    private boolean continuationScheduled;
    private boolean over;

    /**
     * Not started yet.
     *
     * @param thread a single one, which may have other work that never blocks
     * @param requestsMax clients' requests that wait for a turn; more are refused as busy
     * @param messagesMax batches of messages from other servers that wait for a turn; more are dropped
     */
    public RaftThread(
            RaftLoop loop,
            ScheduledExecutorService thread,
            int requestsMax,
            int messagesMax,
            Consumer<Throwable> onFailure) {
        this.loop = loop;
        this.thread = thread;
        this.inbox = new Inbox(requestsMax, messagesMax, () -> thread.execute(this::turnIfAnything));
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

    /** An OutOfMemoryError outside a turn would otherwise stop the ticks unnoticed. */
    private void tickOrFail() {
        try {
            tick();
        } catch (Error failure) {
            fail(failure);
        }
    }

    private void tick() {
        List<Input> inputs = new ArrayList<>(inbox.take());
        // A leader that works off a backlog in long turns makes up for the missed ticks, or its heartbeats would be
        // late.
        long due = more && status.isLeader() ? 1 + (System.nanoTime() - dueNanos) / TICK_NANOS : 1;
        dueNanos = System.nanoTime() + TICK_NANOS;
        inputs.addAll(Collections.nCopies((int) Math.max(1, Math.min(due, loop.heartbeatTicks)), RaftLoop::tick));
        turn(inputs, true);
        if (!over) {
            // One late tick after a pause, not a hundred.
            nextTick = Math.max(nextTick + TICK_NANOS, System.nanoTime());
            scheduleTick();
        }
    }

    private void continueTurning() {
        continuationScheduled = false;
        turnIfAnything();
    }

    private void turnIfAnything() {
        List<Input> inputs = inbox.take();
        if (more || !inputs.isEmpty()) {
            turn(inputs, false);
        } else { // A tick has taken them.
            inbox.turned(loop.settledIndex());
        }
    }

    /** The executor would only log what this throws. */
    private void turn(List<Input> inputs, boolean tick) {
        if (over || halted) {
            return;
        }
        try {
            more = loop.turn(inputs);
            lastTurnNanos = System.nanoTime();
            if (tick) {
                status = loop.status();
            }
            if (!more) {
                inbox.turned(loop.settledIndex());
            } else if (!continuationScheduled) {
                // Scheduled, and only once, so that the thread looks at its sockets and timers between any two turns.
                // New inputs wait for it.
                continuationScheduled = true;
                ScheduledFuture<?> unused = thread.schedule(this::continueTurning, 0, TimeUnit.NANOSECONDS);
            }
        } catch (CorruptStoreException damaged) {
            end();
            loop.stop(); // The process goes on: nobody shall wait for an answer.
            onFailure.accept(damaged);
        } catch (Throwable failure) { // A broken invariant is an Error, and must halt the server too.
            fail(failure);
        }
    }

    private void fail(Throwable failure) {
        halted = true;
        end();
        onFailure.accept(failure);
    }

    /** Starts no further turn, and leaves waiting requests without a response. Any thread; {@link #close} must follow. */
    public void halt() {
        halted = true;
    }

    private void end() {
        over = true;
        ended.countDown();
    }

    /** Answers everything that waits as stopped, and ends. Waits for the end, bounded by the turn under way. */
    public void close() throws InterruptedException {
        inbox.close();
        thread.execute(() -> {
            if (!over) {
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
            left.giveTo(loop); // Which refuses.
        }
    }

    @Override
    public void write(ByteBuffer command, long timeoutMillis, Consumer<WriteResult> reply) {
        int ticks = ticks(timeoutMillis);
        request(loop -> loop.write(command, ticks, reply), reply);
    }

    @Override
    public void writeOnce(ByteBuffer command, long since, long timeoutMillis, Consumer<WriteResult> reply) {
        int ticks = ticks(timeoutMillis);
        request(loop -> loop.writeOnce(command, since, ticks, reply), reply);
    }

    private void request(Input write, Consumer<WriteResult> reply) {
        Refusal refusal = inbox.request(write);
        if (refusal != null) {
            NodeStatus now = status;
            reply.accept(new WriteResult.NotApplied(refusal, now.leader(), now.term()));
        }
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        int ticks = ticks(timeoutMillis);
        refuse(inbox.request(loop -> loop.read(query, consistency, ticks, reply)), reply);
    }

    @Override
    public void awaitLock(long lease, boolean keepsPlace, long timeoutMillis, Consumer<ReadResult> reply) {
        int ticks = ticks(timeoutMillis);
        refuse(inbox.request(loop -> loop.awaitLock(lease, keepsPlace, ticks, reply)), reply);
    }

    private void refuse(@Nullable Refusal refusal, Consumer<ReadResult> reply) {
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

    /** The cluster's first membership, for a server that waits for it. */
    public void form(Membership first) {
        inbox.message(loop -> loop.form(first));
    }

    /** Messages of other servers; dropped when too many wait. */
    public boolean receive(List<Envelope> envelopes) {
        Input input = loop -> loop.receive(envelopes);
        if (envelopes.size() == 1
                && envelopes.get(0).message() instanceof Message.AppendEntriesReply reply
                && reply.success()) {
            return inbox.acknowledgement(input, reply.matchIndex());
        }
        return inbox.message(input);
    }

    /** A peer's process closed its connection. */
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
    public void stored(SnapshotTransferId transfer, long offset, boolean whole) {
        inbox.report(loop -> loop.snapshotResults().stored(transfer, offset, whole));
    }

    @Override
    public void refused(SnapshotTransferId transfer) {
        inbox.report(loop -> loop.snapshotResults().refused(transfer));
    }

    @Override
    public Access access() {
        return loop.stateMachine.access();
    }

    @Override
    public NodeStatus status() {
        return status;
    }

    /** The status as of this moment, not of the last tick. On Raft's thread, between two turns, alone. */
    public NodeStatus statusNow() {
        return loop.status();
    }

    /** How long ago the last turn ended; grows when the disk hangs. */
    public long lastTurnAgeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastTurnNanos);
    }

    private static int ticks(long millis) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(1, millis / Timeouts.TICK_MILLIS));
    }
}
